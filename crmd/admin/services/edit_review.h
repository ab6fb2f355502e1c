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

  /// Asks the nodes about the resources that the plan adds or changes, and moves the remarks and
  /// steps of work() into it.
  base::Result<void> review(change::Plan& plan);
  /// Runs a plan that has been reviewed. An error says in which state the machines are.
  base::Result<bool> run(change::Application& application, change::Plan plan);
  /// review(), run() and Application::finish().
  base::Result<int> complete(change::Application& application, change::Plan plan);

  /// Also examines a primitive that stays as it is.
  void examine_again(const std::string& id) { again_.insert(id); }

  const cli::Call& call() const { return call_; }
  Nodes& nodes() { return nodes_; }
  Work& work() { return work_; }
  /// REQUIRES: the reach is not kOnlyValidation.
  machines::Runner& runner();

 private:
  base::Result<void> examine(const change::Preview& preview);
  void report(change::Plan& plan);
  bool is_claimed_meanwhile() const;

  const cli::Call& call_;
  const facts::Source& source_;
  Reach reach_;
  Nodes nodes_;
  std::optional<machines::Runner> runner_;
  Work work_;
  std::set<std::string> again_;
  std::vector<Member> newcomers_;  ///< the candidates that the cluster did not manage
};

}  // namespace systole::crmd::services
