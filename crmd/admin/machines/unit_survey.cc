#include "crmd/admin/machines/unit_survey.h"

#include <algorithm>
#include <utility>

#include "crmd/admin/machines/init_script.h"
#include "crmd/admin/machines/machine.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"

namespace systole::crmd::machines {
namespace {

constexpr std::string_view kPulledInBy = "WantedBy RequiredBy BoundBy UpheldBy";

bool is_boot_target(const std::string& name) {
  constexpr std::string_view kTargets =
      "multi-user.target graphical.target basic.target sysinit.target local-fs.target "
      "sockets.target timers.target paths.target";
  return std::ranges::count(base::split(kTargets, " "), name) > 0;
}

/// `options` is the fourth field of a line of fstab. An automount ignores noauto.
bool mounts_by_itself(std::string_view options) {
  const std::vector<std::string_view> words = base::split(options, ",");
  return std::ranges::count(words, "noauto") == 0 ||
         std::ranges::count(words, "x-systemd.automount") > 0;
}

UnitSurvey::Run runner_on(Machine& node) {
  return [&node](std::vector<std::string> argv) -> base::Result<std::string> {
    const auto done = node.attempt({std::move(argv)});
    if (!done && done.error().code != base::Errc::kNoSuchFile) return done.error();
    return done && done->code == 0 ? done->out : std::string();
  };
}

}  // namespace

UnitSurvey::UnitSurvey(Run run, UnitNames managed)
    : run_(std::move(run)), managed_(std::move(managed)) {}

UnitSurvey::UnitSurvey(Machine& node, UnitNames managed)
    : UnitSurvey(runner_on(node), std::move(managed)) {}

std::string UnitSurvey::output(std::vector<std::string> argv) {
  if (error_) return "";
  const auto text = run_(std::move(argv));
  if (!text) error_ = text.error();
  return text.value_or("");
}

const Unit& UnitSurvey::show(const std::string& name) {
  if (!units_.contains(name)) units_[name] = Unit(output({"systemctl", "show", "--", name}));
  return units_[name];
}

bool UnitSurvey::is_managed(const std::string& name) {
  const auto is_resource = [&](const std::string& alias) { return managed_.contains(alias); };
  return is_resource(name) || std::ranges::any_of(show(name).related("Names"), is_resource);
}

std::vector<std::string> UnitSurvey::unmanaged(const UnitNames& names) {
  std::vector<std::string> others;
  for (const std::string& name : names) {
    if (!is_managed(name)) others.push_back(name);
  }
  return others;
}

/// Being active would say too little: a unit of the cluster may have pulled this one in.
bool UnitSurvey::starts_at_boot(const std::string& name) {
  UnitNames seen = {name};
  std::vector<std::string> queue = {name};
  for (std::size_t next = 0; next < queue.size(); ++next) {
    if (is_boot_target(queue[next])) return true;
    const UnitNames parents = show(queue[next]).related(base::cat(kPulledInBy, " TriggeredBy"));
    for (const std::string& parent : unmanaged(parents)) {
      if (seen.insert(parent).second) queue.push_back(parent);
    }
  }
  return false;
}

/// Whether the trigger can be active while the cluster has the unit stopped.
bool UnitSurvey::is_loose_trigger(const Unit& unit, const std::string& trigger) {
  const bool is_active = show(trigger).is_active();
  if (starts_at_boot(trigger) || (is_active && !unit.is_active())) return true;
  return (is_active || unit.related("Wants Requires BindsTo").contains(trigger)) &&
         !unit.related("PropagatesStopTo ConsistsOf BoundBy RequiredBy").contains(trigger);
}

std::vector<std::string> UnitSurvey::find_real_units(const Unit& unit) {
  const std::string id = unit.id();
  if (id.ends_with(".socket")) return unmanaged(unit.related("Triggers"));
  if (!unit.runs_nothing()) return {};
  if (const UnitNames parts = unit.related("ConsistsOf"); !parts.empty()) return unmanaged(parts);
  // systemd knows only the parts that it has loaded, so ask what an instance would be a part of.
  const std::string instance = id.substr(0, id.rfind('.')) + "@INSTANCE.service";
  if (show(instance).related("PartOf").contains(id)) return {instance};
  return {};
}

base::Result<UnitReport> UnitSurvey::report(const std::string& name) {
  const Unit& unit = show(name);
  UnitReport found{unit, find_real_units(unit)};
  const UnitNames triggers = unit.related("TriggeredBy");
  for (const std::string& trigger : unmanaged(triggers)) {
    if (is_loose_trigger(unit, trigger))
      found.starters.push_back({trigger, Starter::Kind::kTrigger});
  }
  for (const std::string& parent : unmanaged(unit.related(kPulledInBy))) {
    const bool is_own_link = is_enabled_unit_or_script(unit) && parent.ends_with(".target");
    if (is_own_link || triggers.contains(parent) || !starts_at_boot(parent)) continue;
    const Unit& other = show(parent);
    const UnitNames parts = other.related("ConsistsOf");
    const bool is_umbrella = other.runs_nothing() && other.is_enabled() &&
                             parts.contains(unit.id()) && unmanaged(parts).empty();
    found.starters.push_back(
        {parent, is_umbrella ? Starter::Kind::kUmbrella : Starter::Kind::kDependent, parts});
  }
  if (error_) return *error_;
  return found;
}

base::Result<std::string> UnitSurvey::find_boot_mount(const AgentRequest& resource) {
  if (!model::traits_of(resource.agent).is_mount_agent()) return std::string();
  auto parameters = resource.parameters;
  const std::string& device = parameters["device"];
  const std::string& directory = parameters["directory"];
  const auto is_in_fstab = [&](const std::string& filter) {
    const std::string lines =
        output({"findmnt", "--fstab", "--noheadings", "--raw", "--output=TARGET,OPTIONS", filter});
    return std::ranges::any_of(base::split(lines, "\n"), [](std::string_view line) {
      return mounts_by_itself(line.substr(line.find(' ') + 1));
    });
  };
  // findmnt matches the links, labels and UUIDs of a disk. Other sources may be mounted many times.
  const bool is_disk = device.starts_with("/dev/") || device.find('=') != std::string::npos;
  std::string found;
  if (is_in_fstab("--mountpoint=" + directory) || (is_disk && is_in_fstab("--source=" + device))) {
    found = "/etc/fstab";
  } else if (directory.starts_with('/')) {
    // systemctl takes a path for the name of its mount unit.
    const Unit& mount = show(directory);
    for (const std::string& name : mount.related("Id TriggeredBy")) {
      if (show(name).is_enabled()) found = name;
    }
  }
  if (error_) return *error_;
  return found;
}

TriggerDropIn trigger_drop_in(const std::string& service, const std::string& trigger) {
  return {base::cat("/etc/systemd/system/", service, ".d/systole-", trigger, ".conf"),
          base::cat("[Unit]\nWants=", trigger, "\nPropagatesStopTo=", trigger, "\n")};
}

std::string advice_on_boot_mount(const std::string& origin) {
  if (!origin.starts_with('/')) return "disable " + origin;
  return "remove the line, or give it noauto and no x-systemd.automount";
}

std::string advice_on_dependent(const std::string& dependent) {
  if (dependent == "postgresql.service") {
    return "write 'manual' into the database's start.conf, and run systemctl daemon-reload";
  }
  if (dependent.ends_with("-fs.target")) return "add noauto to the line in /etc/fstab";
  if (dependent.ends_with(".target")) return base::cat("remove the unit from ", dependent);
  return base::cat("add ", dependent, " to the service, or keep it from starting");
}

}  // namespace systole::crmd::machines
