#pragma once

#include <cstdint>
#include <optional>

#include "crmd/admin/change/application.h"
#include "crmd/admin/services/node_work.h"

namespace systole::crmd::services {

enum class Reach : std::uint8_t {
  kAllNodes,        ///< a node that cannot be asked is an objection
  kWherePossible,   ///< it is only a warning
  kOnlyValidation,  ///< the same, and no machine is changed
};

/// Gives any change of resources the checks and the work on machines that their kinds ask for.
class EditReview {
 public:
  EditReview(cli::Call& call, const facts::Source& source, Reach reach);

  /// `edit` with the review after its own, the steps, and their taking back. It refers to this
  /// object.
  change::Change around(change::Change edit);

  /// Also examines a primitive that stays as it is.
  void examine_again(const std::string& id) { again_.insert(id); }
  /// Runs as the last step before the commit.
  void end_with(machines::Step step) { last_steps_.push_back(std::move(step)); }

  Nodes& nodes() { return nodes_; }
  Work& work() { return work_; }
  /// REQUIRES: the reach is not kOnlyValidation.
  machines::Runner& runner();

 private:
  base::Result<void> examine(const change::Preview& preview);
  void report(change::Preview& preview, change::Review& found) const;
  machines::Steps steps() const;
  bool is_claimed_meanwhile() const;

  const cli::Call& call_;
  const facts::Source& source_;
  Reach reach_;
  Nodes nodes_;
  std::optional<machines::Runner> runner_;
  Work work_;
  machines::Steps last_steps_;
  std::set<std::string> again_;
  std::vector<Member> newcomers_;  ///< the candidates that the cluster did not manage
};

}  // namespace systole::crmd::services
