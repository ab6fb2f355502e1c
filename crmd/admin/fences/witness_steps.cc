#include "crmd/admin/fences/witness_steps.h"

#include <algorithm>
#include <map>

#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/facts/witness_reports.h"
#include "lib/base/strings.h"

namespace systole::crmd::fences {
namespace {

constexpr base::Milliseconds kFollowerPatience = std::chrono::seconds(30);
constexpr const char* kStillAlone = "it still goes on alone, or has data that the other node lacks";
constexpr const char* kSettingsUnread = "the guard has not accepted its new settings";

/// Goes on after a failure, so that a lost node does not keep the other from its part.
base::Result<void> on_each_node(const WitnessNodes& nodes,
                                const std::function<base::Result<void>(machines::Machine&)>& work) {
  base::Result<void> first;
  for (const WitnessNode& node : nodes) {
    if (auto done = work(*node.machine); first) first = std::move(done);
  }
  return first;
}

std::string lack_of_peer(const model::WitnessReport& report) {
  return report.hears_peer ? "" : "the guard does not hear the guard of the other node";
}

std::string lack_of_clearance(const model::WitnessReport& report) {
  return report.is_clear || !report.hears_peer ? lack_of_peer(report) : kStillAlone;
}

/// The id that a node uses now, or else that of its peer. A guard's promises belong to its id, so
/// the id must not change before the guard is clear.
std::string id_in_use(const WitnessNode& node, const WitnessNodes& nodes, std::string fallback) {
  for (const WitnessNode* each : {&node, &nodes.front(), &nodes.back()}) {
    if (each->has_guard() && !each->report.id.empty()) return each->report.id;
    if (!each->settings.id.empty()) return each->settings.id;
  }
  return fallback;
}

base::Result<void> await_unarmed(const WitnessNodes& nodes) {
  return await_guards(nodes, [&](const model::WitnessReport& report) {
    if (report.trouble != model::witness_trouble::kUnarmed) return kSettingsUnread;
    return report.is_sole && nodes.size() > 1 ? kStillAlone : "";
  });
}

/// Only a fencer of peer level 7 publishes the report, so this also finds a node whose packages
/// were upgraded without a restart.
base::Result<void> await_fencers(const WitnessNodes& nodes,
                                 const std::function<bool(const model::WitnessReport&)>& test) {
  return machines::retry(kFollowerPatience, [&]() -> base::Result<void> {
    const auto cib = machines::read_own_cib(*nodes.back().machine);
    if (!cib) return cib.error();
    auto reports = facts::read_witness_reports(cib->root());
    for (const WitnessNode& node : nodes) {
      const std::string& name = node.machine->name();
      if (const auto& report = reports[name]; report && test(*report)) continue;
      return {base::Errc::kTimeout,
              base::cat("the cluster on ", name,
                        " does not follow its guard. If it has been running since before an "
                        "upgrade, restart it there with systole cluster stop and start")};
    }
    return {};
  });
}

/// The question may have been open for a long time, and the steps depend on what the nodes had.
base::Result<void> expect_surveyed_settings(const WitnessNodes& nodes) {
  for (const WitnessNode& node : nodes) {
    const auto present = survey_witness({node.machine});
    if (!present) return present.error();
    if (present->front().settings != node.settings)
      return {base::Errc::kBusy, "another command has changed the witness meanwhile"};
  }
  return {};
}

machines::Steps preparation_steps(const WitnessPlan& plan) {
  const auto write = [&plan](machines::Machine& node) {
    return write_witness_folder(node, plan.settings, plan.tls);
  };
  const auto remove = [&plan](machines::Machine& node) {
    return remove_witness_folder(node, plan.settings.id);
  };
  machines::Steps steps = {
      {.description = "Writing the witness's credentials on both nodes.",
       .run = [&plan, write] { return on_each_node(plan.nodes, write); },
       .take_back = [&plan, remove] { return on_each_node(plan.nodes, remove); }}};
  if (plan.host != nullptr) {
    steps.push_back({.description = base::cat("Starting ", etcd_unit(plan.settings.id), " on ",
                                              plan.host->name(), "."),
                     .run = [&plan] { return install_etcd(*plan.host, plan.instance); },
                     .take_back = [&plan] { return remove_etcd(*plan.host, plan.settings.id); },
                     .protects_earlier_steps = true});
  }
  const auto test = [&plan](machines::Machine& node) {
    return use_record(node, "try", plan.settings.id);
  };
  steps.push_back({.description = base::cat("Testing ", base::join(plan.settings.urls, ","),
                                            " from both nodes."),
                   .run = [&plan, test] { return on_each_node(plan.nodes, test); },
                   .take_back = machines::nothing_to_take_back});
  return steps;
}

base::Result<void> start_guards(const WitnessPlan& plan) {
  for (const WitnessNode& node : plan.nodes) {
    base::Result<void> done;
    if (node.settings.id.empty())
      done = write_witness_settings(*node.machine, {id_in_use(node, plan.nodes, plan.settings.id)});
    if (done) done = start_guard(*node.machine);
    if (!done) return done;
  }
  if (auto heard = await_guards(plan.nodes, lack_of_peer); !heard) return heard;
  return await_fencers(plan.nodes, [](const auto& report) { return !report.id.empty(); });
}

base::Result<void> arm_guards(const WitnessPlan& plan, bool is_replacement) {
  for (const WitnessNode& node : plan.nodes) {
    if (auto done = write_witness_settings(*node.machine, plan.settings); !done) return done;
  }
  return await_guards(plan.nodes, [&](const model::WitnessReport& report) -> std::string {
    if (report.id != plan.settings.id || report.trouble == model::witness_trouble::kUnarmed)
      return kSettingsUnread;
    if (report.is_sole) return kStillAlone;
    return is_replacement ? lack_of_clearance(report) : lack_of_peer(report);
  });
}

/// Both guards use one record, and this node reaches it.
bool can_hand_over(const WitnessNodes& nodes) {
  const WitnessNode& own = nodes.back();
  return own.report.trouble.empty() && std::ranges::all_of(nodes, [&](const WitnessNode& node) {
           return node.settings.id == own.report.id && node.report.id == own.report.id;
         });
}

base::Result<void> await_record(const WitnessPlan& plan) {
  auto done = await_guards(plan.nodes, [](const model::WitnessReport& report) {
    return report.trouble.empty() ? lack_of_clearance(report) : trouble_clause(report);
  });
  if (!done) return done;
  return await_fencers(plan.nodes, [&](const model::WitnessReport& report) {
    return report.id == plan.settings.id && report.trouble.empty();
  });
}

base::Result<void> create_record(const WitnessPlan& plan) {
  const base::Result<void> done =
      use_record(*plan.nodes.back().machine, "create", plan.settings.id);
  return done ? await_record(plan) : done;
}

base::Result<void> take_arming_back(const WitnessPlan& plan) {
  base::Result<void> done = on_each_node(plan.nodes, [&](machines::Machine& node) {
    return write_witness_settings(node, {plan.settings.id});
  });
  if (done) done = await_unarmed(plan.nodes);
  // A record that stays does no harm, because its id is never used again.
  if (done) static_cast<void>(use_record(*plan.nodes.back().machine, "delete", plan.settings.id));
  return done;
}

base::Result<void> unarm_guards(const WitnessNodes& nodes) {
  for (const WitnessNode& node : nodes) {
    // A node that lacks the files needs a guard too, because its peer stays sole without one.
    auto done = write_witness_settings(*node.machine, {id_in_use(node, nodes, "unknown")});
    if (done) done = start_guard(*node.machine);
    if (!done) return done;
  }
  return await_unarmed(nodes);
}

void discard_record(machines::Machine& node, const witness::Settings& old,
                    machines::Connector& connector, machines::Runner& runner) {
  if (old.urls.empty()) return;
  if (old.host.empty()) {
    runner.say(base::cat("Deleting the old record from ", base::join(old.urls, ","), "."));
    if (!use_record(node, "delete", old.id))
      runner.say(base::cat("That has failed. The key /systole/witness/", old.id,
                           " is no longer used, and you can delete it."));
    return;
  }
  runner.say(base::cat("Removing ", etcd_unit(old.id), " from ", old.host, "."));
  const auto host = connect_to_witness_host(connector, old.host);
  if (!host || !remove_etcd(**host, old.id))
    runner.say("That has failed. If the machine returns, run there: systemctl disable --now " +
               etcd_unit(old.id));
}

}  // namespace

machines::Steps witness_setup_steps(const WitnessPlan& plan) {
  const bool is_replacement = std::ranges::any_of(plan.nodes, &WitnessNode::may_be_armed);
  machines::Step start{.description = "Starting the guards.",
                       .run = [&plan] { return start_guards(plan); },
                       .protects_earlier_steps = true};
  machines::Step arm{.description = "Telling the guards to use the new witness.",
                     .run = [&plan, is_replacement] { return arm_guards(plan, is_replacement); },
                     .protects_earlier_steps = true};
  machines::Steps steps = preparation_steps(plan);
  steps.push_back(machines::passive_step([&plan] { return expect_surveyed_settings(plan.nodes); }));
  if (is_replacement) {
    // A guard that has left a record never returns to it, so the arming is not taken back.
    start.is_done = [&plan] {
      return std::ranges::none_of(plan.nodes, [](const WitnessNode& node) {
        return node.settings.id.empty() || !node.has_guard();
      });
    };
    const auto await_clear = [&plan] { return await_guards(plan.nodes, lack_of_clearance); };
    machines::append(steps, {start, machines::passive_step(await_clear)});
    if (can_hand_over(plan.nodes)) {
      const auto follow = [&plan] {
        return use_record(*plan.nodes.back().machine, "follow", plan.settings.id);
      };
      machines::append(steps,
                       {{.description = "Moving the record to the new witness.", .run = follow},
                        arm,
                        machines::passive_step([&plan] { return await_record(plan); })});
      return steps;
    }
    steps.push_back(arm);
  } else {
    start.take_back = [&plan] { return end_guards(plan.nodes); };
    arm.take_back = [&plan] { return take_arming_back(plan); };
    machines::append(steps, {start, arm});
  }
  steps.push_back(
      {.description = "Creating the record.", .run = [&plan] { return create_record(plan); }});
  if (!is_replacement) steps.back().take_back = machines::nothing_to_take_back;
  return steps;
}

machines::Steps witness_removal_steps(const WitnessNodes& nodes) {
  if (std::ranges::none_of(nodes, &WitnessNode::has_settings)) return {};
  return {machines::passive_step([nodes] { return expect_surveyed_settings(nodes); }),
          {.description = "Telling the guards to stop using the witness.",
           .run = [nodes] { return unarm_guards(nodes); }},
          {.description = "Stopping the guards.", .run = [nodes] { return end_guards(nodes); }}};
}

void discard_witnesses(const WitnessNodes& nodes, const std::string& kept_id,
                       machines::Connector& connector, machines::Runner& runner) {
  std::map<std::string, std::pair<machines::Machine*, witness::Settings>> known;
  for (const WitnessNode& node : nodes) {
    for (const witness::Settings& each : list_witness_folders(*node.machine).value_or({})) {
      if (each.id != kept_id && known[each.id].second.urls.empty())
        known[each.id] = {node.machine, each};
    }
  }
  for (const WitnessNode& node : nodes) {
    // Another command may have set up a further witness by now.
    const auto present = survey_witness({node.machine});
    if (!present)
      return runner.say("The old witness is not cleaned up: " + present.error().message);
    known.erase(present->front().settings.id);
  }
  for (const auto& entry : known) {
    runner.note_change();
    discard_record(*entry.second.first, entry.second.second, connector, runner);
    const auto removed = on_each_node(
        nodes, [&](machines::Machine& node) { return remove_witness_folder(node, entry.first); });
    if (!removed) runner.say("The old credentials stay: " + removed.error().message);
  }
}

}  // namespace systole::crmd::fences
