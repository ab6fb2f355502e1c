// --unit: a unit of systemd.

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/machines/unit_containers.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/kinds/mount_cyrus.h"
#include "crmd/admin/services/unit_takeover.h"
#include "crmd/survey/conditions/unit_list.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/fails_alone.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

std::string short_unit_name(const std::string& text) {
  std::string unit = ocf::unit_name(text);
  if (unit.ends_with(ocf::kServiceSuffix)) unit.resize(unit.size() - ocf::kServiceSuffix.size());
  return unit;
}

std::string refusal_of_needed(const std::string& unit) {
  return base::cat(
      short_unit_name(unit),
      " is a part of the cluster or needed by it on every node, and cannot be one of its services",
      unit.starts_with("ssh") ? "; for SFTP, run a second sshd with a unit of its own" : "");
}

void raise_timeout(const machines::Unit& unit, std::string_view operation,
                   ocf::Metadata& metadata) {
  for (ocf::ActionMetadata& action : metadata.actions) {
    if (action.name != operation) continue;
    action.timeout = std::max(action.timeout, unit.needed_timeout(action.name));
  }
}

/// A unit fails alone if it has later units, and systemd knows of none that needs it. A choice of
/// the administrator stays, unless the service gets a unit that needs this one.
void decide_on_failing_alone(const Completion& completion, Member& member) {
  std::vector<std::string> later;
  bool has_new_unit = member.is_new;
  const std::vector<Member>& members = completion.after.members;
  for (const Member& each :
       std::span(&std::as_const(member) + 1, members.data() + members.size())) {
    if (each.agent.standard != "systemd") continue;
    later.push_back(ocf::unit_name(each.agent.type));
    has_new_unit = has_new_unit || each.is_new;
  }
  const std::string name = ocf::unit_name(member.agent.type);
  if (later.empty() || !has_new_unit || !name.ends_with(ocf::kServiceSuffix)) return;
  std::optional<bool> is_needed;
  completion.nodes.ask([&](machines::Machine& node) {
    machines::UnitSurvey survey(node, {});
    const auto names = survey.show(name).related("Id Names");
    // Such a unit may mount or prepare something.
    is_needed = is_needed.value_or(false) || survey.show(name).value("Type") == "oneshot";
    for (const std::string& each : later) {
      for (const std::string& required :
           survey.show(each).related("Requires Requisite BindsTo PartOf"))
        is_needed = *is_needed || names.contains(required);
    }
    return base::Result<void>();
  });
  const std::string key(model::kFailsAlone);
  if (is_needed == true) member.meta.erase(key);
  if (is_needed == false) member.meta.emplace(key, "true");
}

/// A unit can have several names, such as mysql and mariadb.
base::Result<void> check_aliases(const std::string& name, const machines::Unit& unit,
                                 const change::Preview& preview) {
  for (const std::string& alias : unit.related("Names")) {
    if (alias == name) continue;
    const auto free = check_unclaimed(preview.configuration.root(), {"", {"systemd", "", alias}});
    if (!free) return {free.error().code, base::cat(free.error().message, ", which is ", name)};
  }
  return {};
}

void object_to_unit(const machines::UnitReport& report, Work& work) {
  const machines::Unit& unit = report.unit;
  if (!report.real_units.empty()) {
    work.objections.insert(
        base::cat(unit.id(), " only starts other units, so a crash would go unnoticed; use --unit ",
                  base::join(report.real_units, " --unit ")));
  } else if (unit.value("Type") == "oneshot" && unit.value("RemainAfterExit") == "no") {
    work.objections.insert(base::cat(unit.id(),
                                     " ends by itself, which counts as a failure; give its timer "
                                     "to --job, or set RemainAfterExit=yes"));
  }
  if (unit.has_unlimited("stop") || unit.value("SendSIGKILL") == "no") {
    work.warnings.insert(
        base::cat("systemd never kills ", unit.id(), ". If its stop hangs, the node is fenced."));
  }
}

/// The units of one change on all nodes.
class UnitExamination {
 public:
  explicit UnitExamination(const Takeover& takeover)
      : takeover_(takeover),
        managed_(machines::managed_units(takeover.preview.configuration.root())) {}

  base::Result<void> examine(machines::Machine& node, const Candidate& candidate) {
    const std::string name = ocf::unit_name(candidate.member.agent.type);
    auto report = machines::UnitSurvey(node, managed_).report(name);
    const auto links = report ? machines::links_of_unit(node, name) : report.error();
    if (!links) return links.error();
    if (!links->empty() && !report->unit.id().empty() && report->unit.id() != name) {
      takeover_.work.objections.insert(
          base::cat(name, " is an alias that exists only while the unit is enabled; use --unit ",
                    report->unit.id()));
    }
    object_to_unit(*report, takeover_.work);
    // A file of XML or crmsh, or an alias, has come past UnitKind::complete().
    if (observer::is_needed_by_cluster(report->unit.id()) && !candidate.is_managed &&
        !cib::has_instances(candidate.primitive))
      takeover_.work.objections.insert(refusal_of_needed(report->unit.id()));
    if (machines::leaves_containers_to_docker(node, report->unit)) {
      takeover_.work.objections.insert(
          base::cat(name,
                    " starts containers that Docker can restart without the cluster, so they could "
                    "run on two nodes; disable the unit, and use --compose FILE"));
    }
    note_starters(node.name(), *report);
    reports_[node.name()].emplace(name, *std::move(report));
    return {};
  }

  base::Result<void> check_names() const {
    for (const auto& entry : reports_) {
      for (const auto& [name, report] : entry.second) {
        if (auto distinct = check_aliases(name, report.unit, takeover_.preview); !distinct)
          return distinct;
      }
    }
    return {};
  }

  /// A trigger that one node uses must follow the service to all nodes.
  base::Result<void> plan_steps(machines::Machine& node) {
    for (const auto& [path, content] : drop_ins_) {
      takeover_.work.steps[Phase::kPreparation].push_back(
          machines::write_step(base::cat("Writing ", path, " on ", node.name(), "."), node, {path},
                               content, {{"systemctl", "daemon-reload"}}));
    }
    plan_disabling(takeover_, node, reports_[node.name()]);
    return {};
  }

 private:
  void note_starters(const std::string& node, const machines::UnitReport& report) {
    const std::string unit = report.unit.id();
    for (const machines::Starter& starter : report.starters) {
      if (starter.kind == machines::Starter::Kind::kDependent) {
        takeover_.work.objections.insert(base::cat(starter.unit, " on ", node, " also starts ",
                                                   unit, "; ",
                                                   machines::advice_on_dependent(starter.unit)));
      } else if (starter.kind == machines::Starter::Kind::kTrigger) {
        const machines::TriggerDropIn file = machines::trigger_drop_in(unit, starter.unit);
        if (!drop_ins_.emplace(file.path, file.content).second) continue;
        takeover_.work.announcements.push_back(base::cat(starter.unit, " will start and stop with ",
                                                         unit, ", through ", file.path, "."));
      }
    }
  }

  const Takeover& takeover_;
  machines::UnitNames managed_;
  std::map<std::string, UnitReports> reports_;   ///< by node
  std::map<std::string, std::string> drop_ins_;  ///< the contents by path
};

class UnitKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kUnit}; }
  std::string_view help() const override {
    return "--unit stops and disables the unit on all nodes, with its sockets and timers. The unit "
           "also\n"
           "gets a start condition, so that it starts only where the cluster runs it, or in "
           "maintenance.\n";
  }
  bool runs(const ocf::AgentName& agent) const override {
    return ocf::resolved_standard(agent) == "systemd";
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    words.add(kUnit, short_unit_name(member.agent.type));
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kUnit)) {
      const std::string unit = short_unit_name(text);
      if (unit.empty() || unit.starts_with('-'))
        return {base::Errc::kUsage, base::cat("'", text, "' is not the name of a unit")};
      wishes.push_back({unit, {"systemd", "", unit}});
    }
    expect_journal_for_cyrus(wishes);
    return {};
  }

  bool is_running(machines::Machine& node, const Member& member) const override {
    return machines::UnitSurvey(node, {}).show(ocf::unit_name(member.agent.type)).is_active();
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
    decide_on_failing_alone(completion, member);
    if (!member.is_new) return {};
    const std::string name = ocf::unit_name(member.agent.type);
    if (observer::is_needed_by_cluster(name)) return {base::Errc::kUsage, refusal_of_needed(name)};
    completion.nodes.ask([&](machines::Machine& node) {
      machines::UnitSurvey survey(node, {});
      const machines::Unit& unit = survey.show(name);
      raise_timeout(unit, "start", member.metadata);
      raise_timeout(unit, "stop", member.metadata);
      // The stop of a timer waits for that of its job.
      for (const std::string& job : unit.related(name.ends_with(".timer") ? "Triggers" : ""))
        raise_timeout(survey.show(job), "stop", member.metadata);
      return base::Result<void>();
    });
    return {};
  }

  base::Result<void> take_over(const Takeover& takeover) const override {
    object_to_cyrus_on_xfs(takeover);
    UnitExamination units(takeover);
    takeover.ask(
        [&](machines::Machine& node, const Candidate& each) { return units.examine(node, each); });
    takeover.nodes.ask([&](machines::Machine& node) { return units.plan_steps(node); });
    return units.check_names();
  }

  base::Result<machines::Steps> run_without_cluster(machines::Machine& node,
                                                    const Member& member) const override {
    const std::string name = ocf::unit_name(member.agent.type);
    machines::UnitSurvey survey(node, {});
    const machines::Unit& unit = survey.show(name);
    machines::Job enable{{"systemctl", "enable", "--", name}};
    machines::Job remove{{"rm", "-f", "--"}};
    for (const std::string& trigger : unit.related("TriggeredBy")) {
      const std::string drop_in = machines::trigger_drop_in(unit.id(), trigger).path;
      if (!node.execute({{"test", "-e", drop_in}})) continue;
      enable.argv.push_back(trigger);
      remove.argv.push_back(drop_in);
    }
    machines::Job start = enable;
    start.argv[1] = "start";
    start.timeout = unit.needed_timeout("start").value_or(start.timeout);
    return machines::Steps{
        machines::job_step("", node, remove),
        machines::job_step(base::cat("Enabling and starting ", name, " on ", node.name(), "."),
                           node, enable),
        machines::job_step("", node, start)};
  }
};

}  // namespace

const Kind& unit_kind() {
  static const UnitKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
