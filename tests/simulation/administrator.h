#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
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
  /// Grants the ticket, if the blueprint has one, and waits until all nodes have it.
  void grant_ticket();
  /// Asks a random node for a random change.
  void edit();
  /// Asks a random node for a random change that belongs to the dimension.
  void change(Dimension dimension);
  void put_in_standby(Machine& node) { set_node_attribute(node, node, "standby", "on"); }
  /// What `crm_node --remove` does.
  void remove_node(Machine& machine, NodeNumber number);
  /// What `crm_resource --refresh` does for one primitive on one host.
  void refresh(const std::string& primitive, const std::string& host);
  /// All controllers must be running.
  void end_maintenance();
  /// Follows the status's advice for each resource that a failed stop has blocked: a cleanup on
  /// that node. Returns whether there was one.
  bool clean_up_blocked();
  /// Ends standby and maintenance, and removes the bans, the lack of capacity and the failures that
  /// keep resources from nodes. Returns whether there were any. All controllers must be running.
  bool lift_restrictions();

  std::uint64_t acknowledged() const { return acknowledged_.size(); }
  void replied(Machine& from, const crmd::effect::ReplyCib& reply);
  void note_plan(const Machine& from);
  void check_conflict(const Machine& from, const std::string& overridden);
  /// No acknowledged change is lost.
  void check_acknowledged();

 private:
  /// A request to the CIB.
  struct Call {
    std::string operation;
    std::string section{};
    std::uint32_t options = 0;
    std::string input;
  };

  /// The answer is dropped unless there is a token.
  void call(Machine& machine, Call call, std::uint64_t token = 0);
  /// Numbers a change. Returns the nvpair by which the checks can tell that a CIB has it.
  std::string next_mark(const Machine& machine, const std::string& description);
  /// Merges `content` into the configuration element.
  void submit(Machine& machine, const std::string& content, const std::string& description);
  std::pair<std::string, std::string> draw_edit(const Machine& machine);
  bool has_banning_failure(xml::Element cib) const;
  void set_node_attribute(Machine& machine, const Machine& node, std::string_view name,
                          std::string_view value);
  /// The content of a nodes section that turns off this attribute wherever it is on.
  static std::string turn_off(xml::Element cib, std::string_view name);
  static std::string set_meta(const Blueprint::Resource& resource, std::string_view name,
                              std::string_view value);

  // administrator_dimensions.cc
  void change_resource(Machine& machine);
  void rename(Machine& machine, std::size_t index);
  void regroup(Machine& machine, std::size_t index);
  void restore_foreign_ids(Machine& machine);
  void set_ticket(Machine& machine, bool granted);
  void change_maintenance(Machine& machine);
  static std::string set_maintenance_mode(std::string_view value);
  std::string end_of_maintenance(xml::Element cib) const;
  bool lift_dimensions(Machine& machine);

  // administrator_checks.cc
  void check_ticket(const Machine& from);

  Installation& at_;
  World& world_;
  std::uint64_t changes_ = 0;
  std::map<std::uint64_t, std::string> asked_;  ///< ids of changes by their tokens
  std::set<std::string> acknowledged_;  ///< must be in effect or in a reported conflict file
  std::set<std::string> on_majority_;   ///< must be in effect
  std::set<std::string> overruled_;  ///< were in `on_majority_` until a minority ran the services
  bool minority_has_worked_ = false;
  NodeNumber removed_;  ///< the node that remove_node() was called for; that change has no mark
  bool wants_ticket_ = false;  ///< the last request was to grant it
  /// Since when all nodes have had the ticket; absent once somebody has revoked it.
  std::optional<Microseconds> ticket_settled_;
};

}  // namespace systole::simulation
