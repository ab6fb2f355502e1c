#include "crmd/admin/cli/emergency/steps.h"

#include <algorithm>
#include <array>

#include "crmd/admin/cli/emergency/local_tools.h"
#include "crmd/admin/cli/emergency/survey.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/mirrors/drbd.h"
#include "lib/base/strings.h"
#include "lib/model/emergency.h"
#include "lib/model/start_condition.h"
#include "lib/ocf/unit_name.h"
#include "lib/witness/board.h"
#include "lib/witness/settings.h"

namespace systole::crmd::emergency_command {
namespace {

using base::cat;
using base::Result;
using machines::Machine;
using model::AgentRole;

constexpr auto kBlockedUnits =
    std::to_array<std::string_view>({"pacemaker.service", "corosync.service", witness::kGuardUnit});
constexpr std::chrono::seconds kGuardExit{30};
/// systemd applies the unit's own timeouts.
constexpr std::chrono::hours kUnitPatience{1};
/// For `drbdadm set-gi`: the copy is up to date, and its peer is outdated. The rest stays.
constexpr const char* kNewestFlags = ":::::1::::1";

std::string block_path(std::string_view unit) {
  return cat("/run/systemd/system/", unit, ".d/50-systole-emergency-1.conf");
}

/// A condition would report success to the person who starts the unit.
std::string block_text() {
  return cat("[Unit]\nDescription=%N (blocked until 'systole emergency stop')\n",
             "AssertDirectoryNotEmpty=!", model::kEmergencyFolder, "\n");
}

/// Machine::write() would copy a replaced file to /var, which may be full.
Result<void> write_anew(Machine& node, const machines::FileInfo& file, const std::string& text) {
  const Result<void> done = node.execute({{"rm", "-f", file.path}});
  return done ? node.write(file, text) : done;
}

Result<void> write_unless_present(Machine& node, const machines::FileInfo& file,
                                  const std::string& text) {
  const auto present = node.list(file.path, machines::Depth::kItself);
  if (!present) return present.error();
  return present->empty() ? node.write(file, text) : Result<void>();
}

/// The addresses then need no lease. The next guard has no memory of this boot, so it does not give
/// back the rights that were settled before the new writes.
Result<void> suspend_leases(Machine& node) {
  Result<void> done =
      node.execute({{"mkdir", "-p", "-m", "0700", std::string(witness::kRunFolder)}});
  if (!done) return done;
  return write_anew(node, {.path = std::string(witness::kBoardPath), .mode = 0600},
                    witness::to_text(witness::Board{.is_armed = false}));
}

/// The guard's unit refuses a manual stop. After this signal, systemd does not restart it.
Result<void> end_guard(Machine& node) {
  const std::string unit(witness::kGuardUnit);
  const auto runs = machines::is_active(node, unit);
  if (!runs) return runs.error();
  if (!*runs) return {};
  // This fails if the guard has just exited.
  static_cast<void>(node.attempt({{"systemctl", "kill", "--signal=USR2", unit}}));
  return {base::Errc::kTimeout, cat(unit, " does not end")};
}

Result<void> block(Machine& node, const std::vector<std::string>& services,
                   const std::string& cib) {
  Result<void> done;
  for (const std::string_view unit : kBlockedUnits) {
    if (done) done = write_unless_present(node, {.path = block_path(unit)}, block_text());
  }
  if (done) done = node.execute({{"systemctl", "daemon-reload"}});
  for (const std::string& service : services) {
    if (done) done = node.write({.path = marker_path(service), .mode = 0600}, cib);
  }
  // The cluster may have started while the question was open.
  const auto runs = done ? runs_cluster_here(node) : done.error();
  if (!runs) return runs.error();
  if (*runs) return {base::Errc::kBusy, "the cluster has started on this node meanwhile"};
  done = node.execute({{"systemctl", "stop", "corosync.service"}});
  return done ? machines::retry(kGuardExit, [&] { return end_guard(node); }) : done;
}

/// Only the board of suspend_leases(), because another may belong to a running guard.
Result<void> resume_leases(Machine& node) {
  const std::string path(witness::kBoardPath);
  const auto text = node.read(path);
  if (!text) return text.error();
  if (*text != witness::to_text(witness::Board{.is_armed = false})) return {};
  return node.execute({{"rm", "-f", path}});
}

/// Empty unless the member is a unit of systemd.
std::string unit_of(const Member& member) {
  return ocf::resolved_standard(member.agent) == "systemd" ? ocf::unit_name(member.agent.type) : "";
}

Result<void> run_action(const Member& member, const std::string& action,
                        const std::string& cib_file) {
  const base::Milliseconds timeout = action == "stop" ? member.stop_timeout : member.start_timeout;
  ocf::ManualAction call{action, member.id, member.agent, {}, member.parameters};
  for (auto& [name, value] : call.parameters) {
    if (name == "CRM_meta_timeout") value = cat(timeout.count());
    if (name == "CRM_meta_name") value = action;
  }
  return LocalTools::current().run_agent(call, timeout, cib_file);
}

Result<bool> is_running(Machine& node, const Member& member, const std::string& cib_file) {
  if (member.is(AgentRole::kMirror)) {
    const auto state = mirrors::read_drbd_state(node, member.identity());
    return state ? Result<bool>(state->role == "Primary") : state.error();
  }
  const std::string unit = unit_of(member);
  if (unit.empty()) return run_action(member, "monitor", cib_file).ok();
  return machines::is_active(node, unit);
}

/// The agent's own start would run the watcher, which promotes nothing without the cluster. These
/// are its steps without the watcher and without the connection.
Result<void> start_mirror(Machine& node, const std::string& name) {
  Result<void> done = mirrors::drbdadm(node, name, {"new-resource"});
  if (done) done = mirrors::drbdadm(node, name, {"new-minor"});
  if (done) done = mirrors::tell_about_disk(node, {"attach", name});
  return done ? mirrors::drbdadm(node, name, {"primary"}) : done;
}

Result<void> start_unit(Machine& node, const std::string& unit) {
  Result<void> done =
      write_unless_present(node, {.path = model::permit_path(model::kClaimPermits, unit)}, "");
  if (done) done = node.execute({{"systemctl", "start", unit}, "", kUnitPatience});
  // systemd also reports success for a unit that it has skipped.
  const auto is_active = done ? machines::is_active(node, unit) : done.error();
  if (!is_active) return is_active.error();
  if (*is_active) return {};
  return {base::Errc::kIo, cat(unit, " does not run; see journalctl -u ", unit)};
}

Result<void> stop(Machine& node, const Member& member, const std::string& cib_file) {
  const std::string unit = unit_of(member);
  if (unit.empty()) return run_action(member, "stop", cib_file);
  // Without the permit, no socket or timer starts the unit again.
  const Result<void> done =
      node.execute({{"rm", "-f", model::permit_path(model::kClaimPermits, unit)}});
  return done ? node.execute({{"systemctl", "stop", unit}, "", kUnitPatience}) : done;
}

}  // namespace

machines::Step block_cluster(Machine& node, const std::vector<std::string>& new_services,
                             const std::string& cib, bool has_witness) {
  return {.description = cat("Keeping the cluster from starting on ", node.name(), "."),
          .run =
              [=, &node] {
                const Result<void> done = block(node, new_services, cib);
                return done && has_witness ? suspend_leases(node) : done;
              },
          .take_back = [=, &node] { return release_cluster(node, new_services); }};
}

Result<void> release_cluster(Machine& node, const std::vector<std::string>& services) {
  auto remaining = read_started(node);
  if (!remaining) return remaining.error();
  machines::Job removal{{"rm", "-f"}};
  for (const std::string& service : services) {
    remaining->erase(service);
    removal.argv.push_back(marker_path(service));
  }
  if (!remaining->empty()) return node.execute(removal);
  Result<void> done = resume_leases(node);
  // The drop-ins have no effect without the folder, so an interruption after this does no harm.
  removal.argv = {"rm", "-rf", std::string(model::kEmergencyFolder)};
  for (const std::string_view unit : kBlockedUnits) removal.argv.push_back(block_path(unit));
  if (done) done = node.execute(removal);
  return done ? node.execute({{"systemctl", "daemon-reload"}}) : done;
}

machines::Step mark_newest(Machine& node, const Member& mirror, const std::string& cib_file) {
  const std::string name = mirror.identity();
  const auto mark = [=, &node] {
    // The metadata can be written only while DRBD is down.
    Result<void> done = stop(node, mirror, cib_file);
    if (done) done = mirrors::tell_about_disk(node, {"find", name});
    if (done) done = mirrors::drbdadm(node, name, {"apply-al"});
    return done ? mirrors::drbdadm(node, name + "/0", {"--", "--force", kNewestFlags, "set-gi"})
                : done;
  };
  return {.description =
              cat("Recording that ", node.name(), " has the newest copy of the mirror ", name, "."),
          .is_done = [=, &node] { return is_running(node, mirror, cib_file); },
          .run = mark,
          .is_atomic = true};
}

machines::Step start_member(Machine& node, const Member& member, const std::string& cib_file) {
  const auto start = [=, &node] {
    if (member.is(AgentRole::kMirror)) return start_mirror(node, member.identity());
    const std::string unit = unit_of(member);
    return unit.empty() ? run_action(member, "start", cib_file) : start_unit(node, unit);
  };
  return {.description = cat("Starting ", title_of(member), "."),
          .is_done = [=, &node] { return is_running(node, member, cib_file); },
          .run = start,
          .take_back = [=, &node] { return stop(node, member, cib_file); },
          .protects_earlier_steps = true};
}

machines::Step stop_member(Machine& node, const Member& member, const std::string& cib_file) {
  return {.description = cat("Stopping ", title_of(member), "."),
          .run = [=, &node] { return stop(node, member, cib_file); }};
}

std::string title_of(const Member& member) {
  if (const std::string unit = unit_of(member); !unit.empty()) return "the unit " + unit;
  const std::string identity = member.identity();
  if (member.is(AgentRole::kMirror)) return "the mirror " + identity;
  if (member.is(AgentRole::kAddress)) return "the address " + identity;
  if (member.traits().is_mount_agent()) return "the mount " + identity;
  return cat(member.id, " (", ocf::to_string(member.agent), ")");
}

}  // namespace systole::crmd::emergency_command
