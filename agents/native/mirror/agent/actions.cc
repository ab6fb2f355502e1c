#include "agents/native/mirror/agent/actions.h"

#include <sys/utsname.h>

#include <array>
#include <functional>
#include <thread>

#include "agents/native/mirror/agent/disk_command.h"
#include "agents/native/mirror/agent/own_disk.h"
#include "agents/native/mirror/agent/tunnel.h"
#include "agents/native/mirror/agent/watcher_process.h"
#include "agents/native/mirror/control/channel.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using native::Action;
using native::Call;
using native::Exit;
using native::Outcome;
using native::Parameter;

constexpr Seconds kConnectionWait{5};
constexpr Seconds kPublicationWait{5};
constexpr Milliseconds kBetweenAttempts{100};
constexpr Seconds kShortestStallLimit{10};

constexpr std::array kParameters = {
    Parameter{.name = "resource",
              .required = true,
              .unique_group = "resource",
              .summary = "Name of the DRBD resource"},
    Parameter{.name = "nodes",
              .required = true,
              .summary = "The two nodes of the mirror, separated by a space"},
    Parameter{.name = "stall_limit",
              .type = native::Type::kDuration,
              .default_value = "40s",
              .reloadable = true,
              .summary = "How long the primary's disk may complete no request",
              .description = "After this time the node is fenced, if the other copy is current and "
                             "its disk works, or if a write hangs after both disks have failed. "
                             "A value below 10s counts as 10s. With 0, a stalled disk only raises "
                             "an alarm."},
    Parameter{.name = "verify_days",
              .type = native::Type::kInteger,
              .default_value = "30",
              .maximum = 3650,
              .reloadable = true,
              .summary = "Days between two comparisons of the copies",
              .description = "A comparison begins at 01:00, and repairs nothing. 0 turns it off."}};

std::string name_of(const Call& call) {
  return std::string(call.text("resource"));
}

std::string_view primitive_of(const Call& call) {
  return call.instance().substr(0, call.instance().find(':'));
}

Result<void> tool(const Call& call, std::vector<std::string> argv) {
  const auto output = run_tool(std::move(argv), call.timeout() * 3 / 4);
  return output ? Result<void>() : output.error();
}

Result<void> drbdadm(const Call& call, const std::string& verb) {
  const auto output = run_drbdadm(name_of(call), {verb, name_of(call)}, call.timeout() * 3 / 4);
  return output ? Result<void>() : output.error();
}

void tolerate(const Result<void>& done) {
  if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

/// Returns the last result. kUnsafe ends the attempts at once.
Result<void> repeat(Milliseconds timeout, const std::function<Result<void>()>& attempt) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;; std::this_thread::sleep_for(kBetweenAttempts)) {
    Result<void> done = attempt();
    if (done || done.error().code == Errc::kUnsafe || std::chrono::steady_clock::now() > deadline) {
      return done;
    }
  }
}

/// Without the minor. Errors: kInvalidArgument, and kUnsupported on a third node.
Result<Settings> settings_of(const Call& call) {
  std::vector<std::string_view> nodes = base::split(call.text("nodes"), " ");
  if (!is_mirror_name(name_of(call))) {
    return native::bad_parameter("resource", "must be the name of a DRBD resource");
  }
  if (nodes.size() != 2 || base::equal_ignoring_case(nodes[0], nodes[1])) {
    return native::bad_parameter("nodes", "must have the names of two nodes");
  }
  const std::string own = own_node(name_of(call));
  if (!base::equal_ignoring_case(nodes[0], own) && is_same_host(nodes[1], own))
    std::swap(nodes[0], nodes[1]);
  if (!is_same_host(nodes[0], own)) {
    return {Errc::kUnsupported, cat(own, " is not one of the mirror's nodes")};
  }
  const Seconds limit = std::chrono::ceil<Seconds>(call.duration("stall_limit"));
  return Settings{
      .primitive = std::string(primitive_of(call)),
      .node = std::string(nodes[0]),
      .peer = std::string(nodes[1]),
      .stall_seconds = limit == Seconds() ? 0 : std::max(limit, kShortestStallLimit).count(),
      .verify_days = call.integer("verify_days")};
}

struct Device {
  std::int64_t minor = 0;
  DrbdState state;
};

/// Asks the kernel, so that it also works without the resource file. kNotFound if DRBD is down.
Result<Device> find_device(const Call& call) {
  const std::string name = name_of(call);
  const base::Error down{Errc::kNotFound, cat("the DRBD resource ", name, " is down")};
  if (!is_mirror_name(name) || !is_module_loaded()) return down;
  std::optional<std::int64_t> minor = read_settings(name).value_or({}).minor;
  if (!minor) {
    const auto shown = run_tool({"drbdsetup", "events2", "--now", name}, call.timeout() / 2);
    if (!shown) return shown.error().code == Errc::kNoSuchFile ? down : shown.error();
    minor = base::parse_integer<std::int64_t>(model::field_of(*shown, "minor:"));
  }
  if (!minor) return down;
  const auto read = read_drbd(*minor);
  if (!read) return read.error();
  const std::optional<DrbdState>& state = *read;
  if (!state) return down;
  return Device{*minor, *state};
}

/// Without these settings, DRBD would write alone without asking the watcher.
Result<void> check_resource_file(const Call& call) {
  const auto dump = run_drbdadm(name_of(call), {"dump", name_of(call)}, call.timeout() / 2);
  if (!dump) return {Errc::kUnsupported, dump.error().message};
  const std::vector<std::string_view> words = base::split(*dump, " \t\n;\"");
  const std::string text = base::join({words.begin(), words.end()}, " ");
  for (const std::string& setting : {cat("protocol C"), cat("fencing resource-and-stonith"),
                                     cat("fence-peer ", kProgramPath, " fence-peer")}) {
    if (text.find(setting) != std::string::npos) continue;
    return {Errc::kUnsupported, cat("the DRBD resource ", name_of(call), " lacks '", setting,
                                    "'; see systole mirror convert")};
  }
  return {};
}

/// Makes sure that a watcher with the present parameters runs and answers.
Result<void> ensure_watcher(const Call& call, const Device& device, Milliseconds patience) {
  const std::string name = name_of(call);
  auto settings = settings_of(call);
  if (!settings) return settings.error();
  settings->minor = device.minor;
  const Settings present = read_settings(name).value_or({});
  Result<void> done;
  if (present != *settings) done = write_settings(name, *settings);
  if (done) done = start_watcher(name);
  if (!done || ask_watcher(name, Request::kNone, patience)) return done;
  base::log(base::LogLevel::kWarning, "The watcher does not answer; starting a new one");
  done = stop_watcher(name);
  return done ? start_watcher(name) : done;
}

/// DRBD may have been started by hand, and the resource file may have been edited.
void follow_resource_file(const Call& call, const Device& device) {
  tolerate(apply_missing_tunnel(name_of(call)));
  tolerate(update_private_file(name_of(call)));
  tolerate(register_private_file(name_of(call), device.minor));
}

/// The next plan then has the score, and the status the state.
void await_publication(const Call& call) {
  static_cast<void>(await_answer(name_of(call), Request::kNone, kPublicationWait));
}

Outcome validate(const Call& call) {
  const auto settings = settings_of(call);
  if (!settings && settings.error().code == Errc::kInvalidArgument) {
    return native::misconfigured(settings.error());
  }
  if (call.action() != "start" && call.check_level().value_or(0) < 10) return {};
  return native::outcome_of(settings ? check_resource_file(call) : settings.error());
}

Result<Device> bring_up(const Call& call) {
  if (auto running = find_device(call); running) return running;
  const std::string name = name_of(call);
  tolerate(remove_settings(name));
  const Result<void> found = prepare_disk(name);
  if (!found && found.error().code != Errc::kNotFound) return found.error();
  tolerate(found);
  // These are the steps of `drbdadm up`, without the connection.
  Result<void> started = drbdadm(call, "new-resource");
  if (started) started = drbdadm(call, "new-minor");
  if (started && found) started = drbdadm(call, "attach");
  auto device = find_device(call);
  if (!device && !started) return started.error();
  // The watcher reports a missing disk or address, and keeps trying.
  tolerate(started);
  return device;
}

/// DRBD would resync from a copy that has been returned to a snapshot, so the watchers compare the
/// copies first. If both start together, the one that asks later has the other's count.
void connect_if_allowed(const Call& call) {
  const DrbdState state = find_device(call).value_or({}).state;
  if (state.link != Link::kStandAlone || state.disk == DiskState::kDiskless) return;
  await_publication(call);
  const auto answer = ask_watcher(name_of(call), Request::kConnect, kPublicationWait);
  if (answer && *answer == Answer::kYes) tolerate(drbdadm(call, "connect"));
}

Result<void> load_driver(const Call& call) {
  const Result<void> loaded =
      is_module_loaded() ? Result<void>() : tool(call, {"modprobe", "drbd"});
  const Driver driver = read_driver();
  if (loaded && driver.is_usable()) return {};
  tolerate(loaded);
  utsname host{};
  uname(&host);
  return {Errc::kUnsupported,
          cat("the kernel ", std::string_view(host.release), " cannot run the mirror: ",
              loaded ? "it has DRBD " + driver.version : "modprobe drbd failed",
              "; boot a kernel with DRBD 8.4",
              loaded ? "" : ", or on Ubuntu install linux-modules-extra-$(uname -r)")};
}

Outcome start(const Call& call) {
  // Without the right module, drbdadm would read the file in the syntax of another version.
  const Result<void> loaded = load_driver(call);
  if (!loaded && settings_of(call)) return {Exit::kInstalled, loaded.error().message};
  if (Outcome valid = validate(call); !valid.ok()) return valid;
  // Without its tunnel the copy cannot connect, but it can serve.
  const Result<void> tunnel = apply_tunnel(name_of(call));
  if (!tunnel && tunnel.error().code == Errc::kUnsafe) return native::failed(tunnel.error());
  tolerate(tunnel);
  const auto device = bring_up(call);
  const auto watched = device ? ensure_watcher(call, *device, call.timeout() / 4) : device.error();
  if (!watched) return native::failed(watched.error());
  follow_resource_file(call, *device);
  connect_if_allowed(call);
  // A peer that runs connects within this time, and the copies then have their scores.
  static_cast<void>(repeat(kConnectionWait, [&]() -> Result<void> {
    if (find_device(call).value_or({}).state.link != Link::kConnecting) return {};
    return {Errc::kBusy, "the peer has not connected"};
  }));
  await_publication(call);
  return {};
}

Outcome stop(const Call& call) {
  const std::string name = name_of(call);
  if (!is_mirror_name(name)) return {};
  static_cast<void>(await_answer(name, Request::kPause, call.timeout() / 8));
  const bool had_disk = find_device(call).value_or({}).state.disk > DiskState::kDiskless;
  // udev opens the device for a moment after a write.
  Result<void> done = repeat(call.timeout() / 2, [&]() -> Result<void> {
    const auto device = find_device(call);
    if (!device && device.error().code == Errc::kNotFound) return {};
    return tool(call, {"drbdsetup", "down", name});
  });
  if (done) done = stop_watcher(name);
  if (done) done = remove_settings(name);
  if (!done) return {Exit::kGeneric, done.error().message};
  tolerate(publish_stop(name, primitive_of(call), call.timeout() / 8));
  if (had_disk) {
    const auto disk = OwnDisk::open(name);
    tolerate(disk ? disk->seal() : disk.error());
  }
  return {};
}

Outcome monitor(const Call& call) {
  const auto device = find_device(call);
  if (!device && device.error().code == Errc::kNotFound) return {Exit::kNotRunning};
  if (!device) return {Exit::kGeneric, device.error().message};
  follow_resource_file(call, *device);
  // A new watcher has no takeover window, and gets one only while the copies are in sync.
  if (device->state.is_in_sync() && is_watcher_outdated(name_of(call)))
    tolerate(stop_watcher(name_of(call)));
  const Result<void> watched = ensure_watcher(call, *device, call.timeout() / 3);
  // A primary serves without its watcher, and a restart of the service would repair nothing.
  if (!watched && !device->state.is_primary) return {Exit::kGeneric, watched.error().message};
  tolerate(watched);
  return {device->state.is_primary ? Exit::kPromoted : Exit::kSuccess};
}

Outcome reload(const Call& call) {
  const auto device = find_device(call);
  return native::outcome_of(device ? ensure_watcher(call, *device, call.timeout() / 3)
                                   : device.error());
}

Outcome promote(const Call& call) {
  const auto device = find_device(call);
  Result<void> done = device ? ensure_watcher(call, *device, call.timeout() / 4) : device.error();
  if (!done || device->state.is_primary) return native::outcome_of(done);
  // Something else may have started DRBD, with a name that now leads to another disk.
  if (done = require_own_disk(name_of(call), device->minor); !done) return native::outcome_of(done);
  return native::outcome_of(repeat(call.timeout() / 4, [&]() -> Result<void> {
    const auto answer = await_answer(name_of(call), Request::kPromote, call.timeout() / 4);
    if (!answer) return answer.error();
    if (*answer == Answer::kYes) return tool(call, {"drbdsetup", "primary", cat(device->minor)});
    return {Errc::kUnsafe, "this copy may lack writes, or the other copy may still be in use"};
  }));
}

Outcome demote(const Call& call) {
  const auto device = find_device(call);
  if (!device && device.error().code == Errc::kNotFound) return {Exit::kNotRunning};
  if (!device) return {Exit::kGeneric, device.error().message};
  return native::outcome_of(repeat(call.timeout() / 2, [&] {
    return tool(call, {"drbdsetup", "secondary", cat(device->minor)});
  }));
}

constexpr std::array kActions = {Action{"start", start, "120s"},
                                 Action{"stop", stop, "100s"},
                                 Action{"promote", promote, "120s"},
                                 Action{"demote", demote, "120s"},
                                 Action{"monitor", monitor, "60s", "7s", "0", "Unpromoted"},
                                 Action{"monitor", monitor, "60s", "10s", "0", "Promoted"},
                                 Action{"reload-agent", reload},
                                 Action{"validate-all", validate}};

constexpr native::Agent kAgent{
    "mirror", "Runs one copy of a mirrored disk",
    "Runs a DRBD 8.4 resource that 'systole service add --mirror' has made, as a promotable clone. "
    "A copy writes alone only when the other copy can no longer be promoted without a person. The "
    "agent reconnects, attaches a failed disk again, watches the disk and the file system, and "
    "compares the copies.",
    kParameters, kActions};

}  // namespace

const native::Agent& agent() {
  return kAgent;
}

}  // namespace systole::mirror
