#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/jobs/core/agreement.h"
#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::observer {

/// What the CIB says about the jobs and their services. A job must not start on the strength of
/// the observer's last round, so this is read again for each decision.
class Assignments {
 public:
  /// An answer that is less than a second old is kept.
  base::Result<void> update(std::uint32_t own_node);
  void expire() { valid_until_ = {}; }
  void read_configuration(xml::Element configuration);
  void read_state(xml::Element node_state, bool has_quorum);

  /// The service of each job. A timer that is a member counts as a job too.
  const std::map<std::string, std::string>& jobs() const { return jobs_; }
  /// Whether a resource has this unit, also in a clone.
  bool is_member(const std::string& unit) const { return units_.contains(unit); }
  ServicePlace place_of(const std::string& job) const;
  const std::string& node_name() const { return node_name_; }
  const std::string& accepted() const { return accepted_; }

 private:
  struct Need {
    bool is_stopped = false;
    std::vector<std::string> members{};  ///< those that must have started
  };

  std::map<std::string, std::string> jobs_;
  std::map<std::string, Need> services_;
  std::set<std::string> units_;
  std::string accepted_;
  std::string version_;  ///< of the configuration
  std::string node_name_;
  std::set<std::string> started_;  ///< the resources on this node
  bool has_quorum_ = false;
  std::chrono::milliseconds valid_until_{};
};

}  // namespace systole::observer
