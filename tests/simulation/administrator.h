#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Configures the cluster, and remembers which changes it has acknowledged.
class Administrator {
 public:
  explicit Administrator(Installation& installation)
      : at_(installation), world_(installation.world) {}

  /// Loads the blueprint's configuration.
  void configure();
  /// Asks a random node for a random change.
  void edit();
  /// What `crm_resource --refresh` does for one primitive on one host.
  void refresh(const std::string& primitive, const std::string& host);
  /// Ends standby, and removes bans and the failures that keep resources from nodes. Returns
  /// whether there were any. All controllers must be running.
  bool lift_restrictions();

  std::uint64_t acknowledged() const { return acknowledged_.size(); }
  void replied(Machine& from, const crmd::effect::ReplyCib& reply);
  void note_plan(const Machine& from);
  void check_conflict(const Machine& from, const std::string& overridden);
  /// No acknowledged change is lost.
  void check_acknowledged();

 private:
  /// Merges `content` into the configuration element.
  void submit(Machine& machine, const std::string& content, const std::string& description);
  std::pair<std::string, std::string> draw_edit();
  bool has_banning_failure(xml::Element cib) const;

  Installation& at_;
  World& world_;
  std::uint64_t changes_ = 0;
  std::map<std::uint64_t, std::string> asked_;  ///< ids of changes by their tokens
  std::set<std::string> acknowledged_;  ///< must be in effect or in a reported conflict file
  std::set<std::string> on_majority_;   ///< must be in effect
};

}  // namespace systole::simulation
