#pragma once

#include <optional>
#include <string>

#include "lib/cib_model/snapshot_reader.h"
#include "lib/cib_model/waits_reader.h"
#include "policy/view/build_view.h"
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {

/// A running cluster whose tests ask what `systole status` shows.
class WaitingCluster : public RunningCluster {
 protected:
  static std::string group_of(const std::string& members) {
    return base::cat("<group id='stack'>", members, "</group>");
  }
  static std::string colocate(const std::string& dependent, const std::string& primary) {
    return base::cat("<rsc_colocation id='", dependent, "-with-", primary, "' rsc='", dependent,
                     "' with-rsc='", primary, "' score='INFINITY'/>");
  }
  static std::string attribute_set(const std::string& tag, const std::string& owner,
                                   const std::string& name, const std::string& value) {
    return base::cat("<", tag, " id='", owner, "-", name, "'><nvpair id='", owner, "-", name,
                     "-value' name='", name, "' value='", value, "'/></", tag, ">");
  }
  static std::string disabled(const std::string& owner) {
    return attribute_set("meta_attributes", owner, "target-role", "Stopped");
  }

  /// Like configure(), with one cluster property, and with a `cpu` capacity of 4 on each node.
  void configure_with(const std::string& name, const std::string& value,
                      const std::string& resources, const std::string& constraints) {
    std::string nodes;
    for (const char* id : {"1", "2", "3"}) {
      nodes +=
          base::cat("<node id='", id, "' uname='node", id, "'>",
                    attribute_set("utilization", base::cat("node", id), "cpu", "4"), "</node>");
    }
    CibRequest request;
    request.operation = "cib_replace";
    request.section = "configuration";
    request.input = base::cat(
        "<configuration><crm_config>", attribute_set("cluster_property_set", "p", name, value),
        "</crm_config><nodes>", nodes,
        "</nodes><resources><primitive id='fencing' class='stonith' type='fence_test'/>", resources,
        "</resources><constraints>", constraints, "</constraints></configuration>");
    group_.ask(members_.front(), request);
    run();
  }

  void break_resource(const std::string& resource, std::uint32_t node) {
    event::ResourceCall call;
    call.request.task = ResourceRequest::Task::kFail;
    call.request.resource = resource;
    call.request.node = base::cat("node", node);
    group_.handle(node, call);
    run();
  }

  /// What the planned action of the resource waits for a second later; empty if nothing.
  std::string wait_of(const std::string& resource) {
    for (const std::uint32_t node : members_) {
      group_.handle(node, event::TimerFired{{TimerId::Kind::kWaits, 0}});
    }
    const xml::Element cib = group_[members_.back()].document().root();
    const auto snapshot = cib_model::read_snapshot(cib, {.now = 1795200000});
    const policy::view::View view =
        policy::view::build_view(policy::plan(*snapshot), {}, cib_model::read_waits(cib));
    for (const policy::view::PlannedAction& action : view.planned_actions) {
      if (action.resource == resource && action.wait) return model::describe(*action.wait);
    }
    return {};
  }

  bool shows_waits() { return group_.cib(members_.front()).find("<waits") != std::string::npos; }
};

}  // namespace systole::crmd
