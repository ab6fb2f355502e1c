#include "crmd/services/node_work.h"

#include <algorithm>

#include "crmd/change/operations.h"
#include "crmd/machines/managed_units.h"
#include "crmd/services/group.h"
#include "lib/base/strings.h"
#include "lib/cib/group_mounts.h"
#include "lib/model/voter.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using base::Result;
using change::Preview;
using change::Review;
using machines::Starter;

bool is_unit(const ocf::AgentName& agent) {
  return agent.standard == "systemd" ||
         (agent.standard == "service" && ocf::resolved_standard(agent) == "systemd");
}

bool runs_on(const Member& member, const machines::Machine& node) {
  return member.nodes.empty() || std::ranges::count(member.nodes, node.name()) > 0;
}

void raise_timeout(const machines::Unit& unit, std::string_view operation,
                   ocf::Metadata& metadata) {
  for (ocf::ActionMetadata& action : metadata.actions) {
    if (action.name != operation) continue;
    action.timeout = std::max(action.timeout, unit.needed_timeout(action.name));
  }
}

/// A unit can have several names, such as mysql and mariadb.
Result<void> check_aliases(const std::string& name, const machines::Unit& unit,
                           const Preview& preview) {
  for (const std::string& alias : unit.related("Names")) {
    if (alias == name) continue;
    const auto free = check_unclaimed(preview.configuration.root(), {"", {"systemd", "", alias}});
    if (!free) return {free.error().code, cat(free.error().message, ", which is ", name)};
  }
  return {};
}

Result<void> validate_members(machines::Machine& node, const std::vector<Member>& members,
                              Preview& preview, Review& found) {
  using State = machines::AgentReport::State;
  for (const Member& member : members) {
    if (!runs_on(member, node)) continue;
    const auto report = node.check_agent({member.agent, member.id, member.parameters});
    if (!report) return report.error();
    const bool is_invalid = report->state == State::kInvalid;
    const bool is_sure =
        report->state == State::kIncomplete || (is_invalid && member.agent.provider == "systole");
    if (is_invalid && member.kind == Member::Kind::kNeeds) {
      preview.warnings.push_back(cat(node.name(), ": ", report->reason, "."));
    } else if (report->state == State::kMissing || (is_sure && member.can_be_validated)) {
      found.objections.push_back(
          cat(node.name(), " cannot run ", member.id, " (", report->reason, ")"));
    } else if (is_invalid && member.can_be_validated) {
      // Some agents of others refuse parameters with which they run well.
      preview.warnings.push_back(
          cat(member.id, " does not validate on ", node.name(), ": ", report->reason, "."));
    }
  }
  return {};
}

}  // namespace

bool only_votes(xml::Element configuration, const std::string& node) {
  const xml::Element entry = change::find_node(configuration, node);
  return entry &&
         base::parse_bool(
             change::value_of(entry, change::kInstance, model::kOnlyVotesAttribute).value_or(""))
             .value_or(false);
}

Result<machines::RunningCluster*> NodeWork::cluster() {
  if (cluster_) return &*cluster_;
  auto opened = machines::RunningCluster::open(
      call_, reach_ == Reach::kAllNodes ? machines::Prompts::kAllowed : machines::Prompts::kNever);
  if (!opened) return opened.error();
  return &cluster_.emplace(*std::move(opened));
}

Result<void> NodeWork::survey(xml::Element cib, std::vector<Member>& members) {
  const auto found = cluster();
  if (!found && reach_ == Reach::kAllNodes) return found.error();
  if (!found) {
    unreachable_.push_back(found.error().message);
    return {};
  }
  for (const xml::Element element : change::elements_in(cib)) {
    if (!element.is("primitive") && !element.is("template")) continue;
    const ocf::AgentName agent = change::agent_of(element);
    if (is_unit(agent)) managed_.insert(ocf::unit_name(agent.type));
  }
  for (const Member& member : members) {
    if (is_unit(member.agent)) managed_.insert(ocf::unit_name(member.agent.type));
  }
  machines::RunningCluster& opened = **found;
  for (const corosync_conf::Node& machine : opened.settings().nodes) {
    if (only_votes(cib, machine.name)) continue;
    const auto session = opened.session(machine.name);
    auto node = session ? survey_node(**session, members) : session.error();
    if (node) {
      nodes_.push_back(*std::move(node));
    } else {
      unreachable_.push_back(node.error().message);
    }
  }
  return {};
}

Result<NodeWork::Node> NodeWork::survey_node(machines::Machine& session,
                                             std::vector<Member>& members) {
  Node node{&session};
  machines::UnitSurvey units(session, managed_);
  for (Member& member : members) {
    if (!runs_on(member, session)) continue;
    const auto origin = units.find_boot_mount({member.agent, member.id, member.parameters});
    if (!origin) return origin.error();
    if (!origin->empty()) {
      risks_.insert(cat(*origin, " on ", session.name(), " also mounts the device or directory of ",
                        member.id, "; ", machines::advice_on_boot_mount(*origin)));
    }
    if (member.is_managed || (member.agent.standard == "service" && !is_unit(member.agent)))
      continue;
    for (const std::string& name : machines::units_of_agent(member.agent)) {
      auto report = units.report(name);
      if (!report) return report.error();
      if (is_unit(member.agent)) {
        raise_timeout(report->unit, "start", member.metadata);
        raise_timeout(report->unit, "stop", member.metadata);
        // The stop of a timer waits for that of its job.
        for (const std::string& job :
             report->unit.related(name.ends_with(".timer") ? "Triggers" : ""))
          raise_timeout(units.show(job), "stop", member.metadata);
        note_unit(session.name(), *report);
      } else {
        // The agent takes the place of this unit, so only the unit itself is disabled.
        report->starters.clear();
        note_exports(session);
      }
      node.units.emplace(name, *std::move(report));
    }
  }
  return node;
}

void NodeWork::note_exports(machines::Machine& node) {
  const auto lines =
      node.attempt({{"sh", "-c", R"(cat /etc/exports /etc/exports.d/*.exports | grep '^ *["/]')"}});
  if (!lines || lines->out.empty()) return;
  risks_.insert(cat(node.name(), " has exports of its own, which would end; see /etc/exports"));
}

void NodeWork::note_unit(const std::string& node, const machines::UnitReport& report) {
  const machines::Unit& unit = report.unit;
  if (!report.real_units.empty()) {
    risks_.insert(cat(unit.id(),
                      " only starts other units, so a crash would go unnoticed; use --unit ",
                      base::join(report.real_units, " --unit ")));
  } else if (unit.value("Type") == "oneshot" && unit.value("RemainAfterExit") == "no") {
    risks_.insert(cat(unit.id(), " ends by itself, which counts as a failure; give its timer ",
                      "to --unit, or set RemainAfterExit=yes"));
  }
  if (unit.has_unlimited("stop") || unit.value("SendSIGKILL") == "no") {
    warnings_.insert(
        cat("systemd never kills ", unit.id(), ". If its stop hangs, the node is fenced."));
  }
  for (const Starter& starter : report.starters) {
    if (starter.kind == Starter::Kind::kDependent) {
      risks_.insert(cat(starter.unit, " on ", node, " also starts ", unit.id(), "; ",
                        machines::advice_on_dependent(starter.unit)));
    } else if (starter.kind == Starter::Kind::kTrigger) {
      const machines::TriggerDropIn file = machines::trigger_drop_in(unit.id(), starter.unit);
      drop_ins_.emplace(file.path, file.content);
      warnings_.insert(
          cat(starter.unit, " will start and stop with ", unit.id(), ", through ", file.path, "."));
    }
  }
}

void NodeWork::plan_disablings(Node& node, Preview& preview, Review& found) {
  const bool is_new = !preview.changes.empty();
  const auto add = [&](const std::string& unit, bool stops) {
    node.disablings.push_back({unit, stops});
    preview.warnings.push_back(cat(unit, stops ? " is stopped and" : " is", " disabled on ",
                                   node.session->name(), " first."));
  };
  // The units of a service that exists are the cluster's, and must not be stopped.
  const auto may_stop = [&](const std::string& name) {
    return node.units.contains(name) && (is_new || !node.units.at(name).unit.is_active());
  };
  for (const auto& [name, report] : node.units) {
    const bool stops = is_new && report.unit.is_active();
    for (const Starter& starter : report.starters) {
      if (starter.kind == Starter::Kind::kDependent) continue;
      // An umbrella that stays active would start the service at the next upgrade of its package.
      add(starter.unit, may_stop(name) && std::ranges::all_of(starter.parts, may_stop));
    }
    if (stops || report.unit.is_enabled()) add(name, stops);
    found.interrupts = found.interrupts || stops;
  }
  found.has_work = found.has_work || (!is_new && !node.disablings.empty());
}

Result<void> NodeWork::plan_guards(Node& node, const Preview& preview, Review& found) {
  const machines::UnitNames before = machines::managed_units(preview.cib.root());
  machines::UnitNames names;
  for (const auto& [name, report] : node.units) {
    names.insert(name);
    if (!before.contains(name)) newcomers_.insert(name);
  }
  // A unit that is already guarded may pull in a new mount.
  if (cib::exclusive_mounts(preview.configuration.root()) !=
      cib::exclusive_mounts(preview.cib.root().first_child("configuration")))
    names.merge(machines::guarded_units(*node.session, preview.configuration.root()));
  auto guards = machines::missing_guards(*node.session, preview.configuration.root(), names);
  if (!guards) return guards.error();
  node.guards = *std::move(guards);
  if (!preview.changes.empty() || node.guards.empty()) return {};
  found.has_work = true;
  warnings_.insert(cat("The units get their guards on ", node.session->name(), "."));
  return {};
}

Result<void> NodeWork::review(const std::vector<Member>& members, Preview& preview, Review& found) {
  for (Node& node : nodes_) {
    for (const auto& [name, report] : node.units) {
      if (auto distinct = check_aliases(name, report.unit, preview); !distinct) return distinct;
    }
    Result<void> asked = validate_members(*node.session, members, preview, found);
    if (asked) asked = plan_guards(node, preview, found);
    if (asked) {
      plan_disablings(node, preview, found);
    } else {
      unreachable_.push_back(asked.error().message);
    }
  }
  for (const std::string& message : unreachable_) {
    if (reach_ == Reach::kAllNodes) {
      found.objections.push_back(cat("a node could not be checked: ", message));
    } else {
      preview.warnings.push_back(
          cat("The resources were not checked on ", message.substr(0, message.find(":\n")), "."));
    }
  }
  preview.warnings.insert(preview.warnings.end(), warnings_.begin(), warnings_.end());
  for (const std::string& clause : risks_) {
    if (preview.changes.empty()) {
      preview.warnings.push_back(clause + ".");
    } else {
      found.objections.push_back(clause);
    }
  }
  return {};
}

Result<void> NodeWork::disable_on(const Node& node) {
  machines::Machine& session = *node.session;
  for (const auto& [path, content] : drop_ins_) {
    runner_.change(cat("Writing ", path, " on ", session.name(), "."));
    if (const auto written = session.update({path}, content); !written) return written.error();
    if (const auto done = session.run({{"systemctl", "daemon-reload"}}); !done) return done.error();
  }
  for (const Disabling& each : node.disablings) {
    runner_.change(cat("Disabling ", each.unit, " on ", session.name(), "."));
    if (const auto done = session.run({{"systemctl", "disable", "--", each.unit}}); !done) {
      return done.error();
    }
  }
  return {};
}

/// `systemctl disable` removes only the links in /etc, and succeeds even if others remain.
Result<void> NodeWork::verify_on(const Node& node) const {
  if (node.disablings.empty() || !risks_.empty() || call_.has(change::kForce)) return {};
  machines::UnitSurvey units(*node.session, managed_);
  for (const Disabling& each : node.disablings) {
    if (!units.starts_at_boot(each.unit)) continue;
    return {base::Errc::kExists,
            cat(node.session->name(), " still starts ", each.unit, " at boot, although it is ",
                "disabled; see systemctl list-dependencies --reverse ", each.unit)};
  }
  return {};
}

Result<void> NodeWork::stop_on(const Node& node) {
  if (std::ranges::none_of(node.disablings, &Disabling::stops)) return {};
  machines::Job job{{"systemctl", "stop", "--"}};
  for (const Disabling& each : node.disablings) {
    if (each.stops) job.argv.push_back(each.unit);
  }
  for (const auto& [name, report] : node.units) {
    job.timeout = std::max(job.timeout, report.unit.needed_timeout("stop").value_or(job.timeout));
  }
  runner_.change(cat("Stopping the units on ", node.session->name(), "."));
  const auto done = node.session->run(job);
  return done ? Result<void>() : done.error();
}

Result<void> NodeWork::take_over_units() {
  for (const Node& node : nodes_) {
    if (auto done = disable_on(node); !done) return done;
    if (auto done = verify_on(node); !done) return done;
    if (auto done = machines::write_guards(*node.session, node.guards, newcomers_, runner_); !done)
      return done;
  }
  // The service is interrupted only after everything else has succeeded.
  for (const Node& node : nodes_) {
    if (auto done = stop_on(node); !done) return done;
  }
  return {};
}

}  // namespace systole::crmd::services
