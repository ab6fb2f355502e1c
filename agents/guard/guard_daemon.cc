#include "agents/guard/guard_daemon.h"

#include <sys/stat.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <random>

#include "agents/guard/freezer.h"
#include "agents/guard/leased_addresses.h"
#include "agents/native/mirror/control/settings.h"
#include "fencing/witness/cib_follower.h"
#include "fencing/witness/core/guard.h"
#include "fencing/witness/etcd.h"
#include "fencing/witness/guard_files.h"
#include "fencing/witness/peer_link.h"
#include "fencing/witness/shared_link.h"
#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/daemon/log_sink.h"
#include "lib/daemon/node_reset.h"
#include "lib/model/word_record.h"
#include "lib/netlink/links.h"
#include "lib/process/boot_clock.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/questions.h"
#include "lib/witness/held_marker.h"
#include "lib/witness/requests.h"

namespace systole::witness {
namespace {

using base::LogLevel;
using process::time_since_boot;

constexpr Milliseconds kLogFlushTime{100};
constexpr Milliseconds kSlowTick{2000};
constexpr int kSlowTicksOfHeldStop = 5;
constexpr const char* kCgroupRoot = "/sys/fs/cgroup";

/// What the next guard needs if it starts while Corosync and the controller are stopped.
struct NodeWords {
  std::string name;
  std::string units;
  std::string frozen;
  std::optional<std::int64_t> tolerance;
};

constexpr std::string_view kNodeNote = "node-1";
constexpr auto kNodeFields = std::to_array<model::WordField<NodeWords>>({
    {.name = "name", .text = &NodeWords::name},
    {.name = "units", .text = &NodeWords::units},
    {.name = "frozen", .text = &NodeWords::frozen},
    {.name = "tolerance", .number = &NodeWords::tolerance},
});

template <typename Value, typename Parse>
Value find_note(const Board& board, Parse parse, Value otherwise) {
  for (const std::string& note : board.notes) {
    if (std::optional<Value> value = parse(note)) return *std::move(value);
  }
  return otherwise;
}

std::vector<std::string> list_of(std::string_view text) {
  const std::vector<std::string_view> items = base::split(text, ",");
  return {items.begin(), items.end()};
}

std::string agents_state_directory() {
  const char* given = std::getenv("HA_RSCTMP");
  return given != nullptr && *given != 0 ? given : "/run/resource-agents";
}

void observe_mirrors(const Tenures& tenures, Observation& seen) {
  std::vector<std::string> mirrors = seen.configuration.mirrors;
  // The CIB may be out of reach, or may lack a mirror that already runs.
  for (const auto& each : tenures.of) {
    const std::string_view name = mirror_of_right(each.first);
    if (!name.empty() && std::ranges::count(mirrors, name) == 0) mirrors.emplace_back(name);
  }
  const std::string text = mirrors.empty() ? "" : process::read_file("/proc/drbd").value_or("");
  for (const std::string& name : mirrors) {
    const std::int64_t minor = mirror::read_settings(name).value_or({}).minor.value_or(-1);
    const std::optional<model::DrbdState> drbd = model::parse_proc_drbd(text, minor);
    if (!drbd) continue;
    if (drbd->is_primary) ++seen.in_kernel;
    seen.copies.emplace(name, copy_state_of(*drbd));
  }
}

void log_changes(const model::WitnessReport& before, const model::WitnessReport& after,
                 const std::string& error) {
  if (before.trouble != after.trouble) {
    base::log(after.trouble.empty() ? LogLevel::kNotice : LogLevel::kWarning,
              after.trouble.empty() ? "the witness works"
                                    : model::witness_obstacle({.trouble = after.trouble}),
              error.empty() ? "" : ": ", error);
  }
  if (before.holder != after.holder)
    base::log(LogLevel::kNotice, "the record names ",
              after.holder.empty() ? "nobody" : after.holder);
  if (before.unlisted != after.unlisted) {
    base::log(LogLevel::kNotice, "the copies on this node that are not listed as current: ",
              after.unlisted.empty() ? "none" : after.unlisted);
  }
  if (before.is_sole != after.is_sole)
    base::log(LogLevel::kNotice,
              after.is_sole ? "this node may go on alone" : "this node no longer goes on alone");
  if (!before.has_clone && after.has_clone)
    base::log(LogLevel::kWarning, "a clone of this node uses the witness");
  if (before.is_held != after.is_held) {
    base::log(LogLevel::kWarning, after.is_held ? "holding the services, because neither the "
                                                  "witness nor the other node confirms the lease"
                                                : "the services go on");
  }
}

[[noreturn]] void exit_now(base::EndCode code) {
  daemon::flush_log(kLogFlushTime);
  _exit(static_cast<int>(code));
}

/// Frozen units and a suspended mirror cannot stop, so the shutdown would never end.
void force_shutdown() {
  const auto jobs = process::run(
      {.argv = {"/bin/systemctl", "list-jobs", "--no-legend", "poweroff.target", "halt.target"}},
      {.timeout = kSlowTick});
  const bool stays_off = jobs && jobs->out.text().find(".target") != std::string::npos;
  constexpr std::string_view kReason = "the cluster cannot stop the services that it holds";
  base::log(LogLevel::kCritical,
            stays_off ? "switching this node off: " : "resetting this node: ", kReason);
  daemon::reset_node(stays_off ? daemon::PanicAction::kOff : daemon::PanicAction::kReboot, kReason);
}

/// What the thread of the etcd client passes on with each result.
struct Connection {
  std::string error;
  std::string local_address;
  std::optional<std::int64_t> expires;
};

class GuardDaemon {
 public:
  GuardDaemon(daemon::EventLoop& loop, BoardWriter& writer, netlink::Socket& socket,
              const Settings& settings, const Promises& saved)
      : loop_(loop),
        writer_(writer),
        socket_(socket),
        board_(BoardReader().read().value_or(Board())),
        guard_(base::cat(std::random_device()()), time_since_boot(),
               find_note(board_, parse_promises, saved),
               find_note(board_, parse_boot_memory, BootMemory())),
        addresses_(socket, agents_state_directory(), board_.notes),
        files_(loop, settings, saved, [this] { step(Tick{}); }),
        cib_(loop, [this](const CibFacts& facts) { on_cib(facts); }),
        peer_(loop,
              {.on_members = [this](const std::string& name,
                                    std::optional<bool> is_member) { on_members(name, is_member); },
               .on_tolerance = [this](Milliseconds tolerance) { tolerance_ = tolerance; },
               .on_probe_answered = [this] { corosync_answered_at_ = time_since_boot(); },
               .on_message = [this](const PeerMessage& message) { step(message); }}) {
    const NodeWords node = find_note(
        board_,
        [](std::string_view note) {
          return model::read_words<NodeWords>(kNodeNote, kNodeFields, note);
        },
        NodeWords());
    facts_.scope.units = list_of(node.units);
    facts_.running = guard_.memory().running.value_or(0);
    frozen_ = list_of(node.frozen);
    name_ = node.name;
    if (node.tolerance) tolerance_ = Milliseconds(*node.tolerance);
    cib_.start(name_);
    tick();
  }

  /// Returns the answer to a request.
  bool step(const Event& event) {
    // A node that leaves must not take the record for an address that has just been stopped.
    if (const auto* asked = std::get_if<Asked>(&event);
        asked != nullptr && asked->request == model::GuardRequest::kGoodbye) {
      enforce();
      count_units();
    }
    const Observation seen = observe();
    const Decision decision = guard_.step(seen, event);
    if (decision.must_reset) reset();
    tick_interval_ = decision.tick;
    // Before its first call has ended, the guard knows nothing about the witness.
    if (has_called_)
      log_changes(std::exchange(logged_, decision.report), decision.report, connection_.error);
    const Milliseconds old_end = std::exchange(board_.lease_end, decision.address_end);
    if (!Board{.lease_end = old_end}.has_lease(seen.now) && board_.has_lease(seen.now))
      ++board_.lapses;
    const bool needed_lease = std::exchange(board_.is_armed, decision.needs_lease);
    board_.is_active = decision.is_active;
    if (decision.message && !decision.message->accepts.empty())
      board_.last_fencing = decision.message->accepts;
    board_.report = decision.report;
    board_.report.expires = connection_.expires;
    board_.report.shared_link = shared_link_;
    // The executor sees a new lease only when the services work again.
    if (old_end != decision.address_end || needed_lease != decision.needs_lease ||
        std::holds_alternative<Tick>(event))
      enforce();
    publish();
    if (decision.call) call(*decision.call);
    peer_.set_needed(facts_.has_manager || decision.is_active);
    if (decision.probes_corosync) peer_.probe();
    if (decision.message) peer_.send(*decision.message);
    files_.follow(guard_.promises(), decision.successor);
    if (files_.is_removed() && addresses_.count() == 0 && frozen_.empty()) retire();
    return decision.says_yes;
  }

 private:
  void tick() {
    tick_ = loop_.call_after(tick_interval_, [this] { tick(); });
    const auto link = netlink::find_link(socket_, uplink_);
    has_carrier_ = !link || link->carrier;
    step(Tick{});
    if (time_since_boot() < next_slow_tick_) return;
    next_slow_tick_ = time_since_boot() + kSlowTick;
    count_units();
    shared_link_ = find_shared_link(socket_, uplink_, facts_.peer_addresses, addresses_.links());
    held_stop_ticks_ = board_.report.is_held && facts_.is_stopping ? held_stop_ticks_ + 1 : 0;
    if (held_stop_ticks_ == kSlowTicksOfHeldStop) systemd_thread_.loop().post(force_shutdown);
    // A paused node answers old ARP requests as it resumes, before its kernel removes the address.
    if (!guard_.promises().deposed.empty()) addresses_.announce_again();
    systemd_thread_.loop().post([] { sd_notify(0, "WATCHDOG=1"); });
  }

  /// Services that outlive the cluster manager, as in maintenance, need not have a leased address.
  void count_units() {
    running_units_ = facts_.has_manager && !facts_.is_stopping
                         ? 0
                         : find_unit_groups(kCgroupRoot, facts_.scope.units).size();
  }

  void on_members(const std::string& name, std::optional<bool> is_peer_member) {
    if (std::exchange(name_, name) != name) cib_.start(name);
    is_peer_member_ = is_peer_member;
    step(Tick{});
  }

  void on_cib(const CibFacts& facts) {
    facts_ = facts;
    board_.exempt = facts.scope.exempt;
    step(Tick{});
  }

  Observation observe() const {
    Observation seen{.name = name_,
                     .id = files_.settings().id,
                     .tolerance = tolerance_,
                     .is_armed = !files_.settings().urls.empty() && !files_.is_removed(),
                     .has_carrier = has_carrier_,
                     .is_peer_member = is_peer_member_,
                     .corosync_answered_at = corosync_answered_at_,
                     .has_manager = facts_.has_manager,
                     .is_drained = facts_.is_drained,
                     .running = facts_.running,
                     .in_kernel = static_cast<std::int64_t>(addresses_.count() + running_units_),
                     .configuration = facts_.configuration,
                     .saved = files_.saved()};
    observe_mirrors(guard_.memory().tenures, seen);
    seen.now = time_since_boot();
    return seen;
  }

  void enforce() {
    if (addresses_.follow(board_)) ++board_.lapses;
    // A machine whose clock stood still has a lease although it may have been fenced.
    if (board_.report.is_held ||
        (board_.is_active && board_.report.is_barred && !board_.report.hears_peer)) {
      mknod(kHeldMarker, S_IFREG | S_IRUSR, 0);
    } else {
      unlink(kHeldMarker);
    }
    if (!board_.report.is_held) {
      std::erase_if(frozen_, [](const std::string& group) { return set_frozen(group, false); });
      return;
    }
    // This is repeated, because a start may have been under way.
    for (const std::string& group : find_unit_groups(kCgroupRoot, facts_.scope.units)) {
      if (std::ranges::count(frozen_, group) == 0) frozen_.push_back(group);
    }
    // The next guard must know what to thaw.
    publish();
    for (const std::string& group : frozen_) set_frozen(group, true);
  }

  void publish() {
    board_.written_at = time_since_boot();
    board_.notes = {to_text(guard_.promises()), to_text(guard_.memory()),
                    model::write_words<NodeWords>(kNodeNote, kNodeFields,
                                                  {name_, base::join(facts_.scope.units, ","),
                                                   base::join(frozen_, ","), tolerance_.count()})};
    addresses_.add_notes(board_.notes);
    if (const auto written = writer_.write(board_); !written) {
      base::log(LogLevel::kError, written.error().message);
      exit_now(base::EndCode::kError);
    }
  }

  void call(const RecordCall& wanted) {
    etcd_thread_.loop().post([this, wanted, settings = files_.settings()] {
      if (!etcd_ || etcd_->settings() != settings) etcd_ = std::make_unique<Etcd>(settings);
      const RecordResult result = etcd_->call(wanted);
      loop_.post(
          [this, result,
           connection = Connection{etcd_->error(), etcd_->local_address(), etcd_->expires()}] {
            has_called_ = true;
            note_connection(connection);
            step(result);
          });
    });
  }

  void note_connection(const Connection& connection) {
    if (std::exchange(connection_, connection).local_address == connection.local_address) return;
    uplink_ = 0;
    const auto address = netlink::IpAddress::parse(connection.local_address);
    if (!address) return;
    for (const auto& entry : netlink::find_address(socket_, *address).value_or({}))
      uplink_ = entry.link;
  }

  /// A sync would wait forever for a suspended mirror, so PCMK_panic_action does not apply.
  [[noreturn]] static void reset() {
    constexpr std::string_view kReason =
        "the other node has taken over, and this node still has services";
    base::log(LogLevel::kError, "resetting this node: ", kReason);
    daemon::reset_node(daemon::PanicAction::kReboot, kReason);
    exit_now(base::EndCode::kPanic);
  }

  [[noreturn]] static void retire() {
    base::log(LogLevel::kNotice, "the witness has been removed; exiting");
    for (const std::string_view path : {kBoardPath, kGuardSocket})
      unlink(std::string(path).c_str());
    exit_now(base::EndCode::kFatal);
  }

  daemon::EventLoop& loop_;
  BoardWriter& writer_;
  netlink::Socket& socket_;
  Board board_;
  Guard guard_;
  LeasedAddresses addresses_;
  std::vector<std::string> frozen_;  ///< control groups

  std::string name_;
  std::optional<bool> is_peer_member_;
  Milliseconds corosync_answered_at_{};
  CibFacts facts_;
  std::size_t running_units_ = 0;
  std::string shared_link_;
  Connection connection_;
  bool has_called_ = false;
  model::WitnessReport logged_;
  int uplink_ = 0;  ///< the interface that leads to the witness
  bool has_carrier_ = true;
  Milliseconds tolerance_ = Observation().tolerance;
  daemon::Timer tick_;
  Milliseconds tick_interval_ = kLongestGuardTick;
  int held_stop_ticks_ = 0;
  Milliseconds next_slow_tick_{};

  GuardFiles files_;
  CibFollower cib_;
  PeerLink peer_;
  SideThread systemd_thread_;
  SideThread etcd_thread_{SideThread::Priority::kInherited};
  std::unique_ptr<Etcd> etcd_;  ///< only its thread uses it
};

}  // namespace

base::Error run_guard() {
  const auto settings = read_settings(std::string(kSettingsPath));
  const auto saved = settings ? read_promises() : settings.error();
  auto writer = saved ? BoardWriter::open() : saved.error();
  auto socket = writer ? netlink::Socket::open(netlink::Protocol::kRoute) : writer.error();
  const auto requests =
      socket ? process::listen_for_questions(std::string(kGuardSocket)) : socket.error();
  if (!requests) return requests.error();
  daemon::EventLoop loop;
  std::unique_ptr<GuardDaemon> guard;
  const auto watch = loop.watch(requests->get(), {.readable = true}, [&](auto) {
    serve_request(requests->get(), [&](model::GuardRequest request, std::string_view mirror) {
      return guard->step(Asked{request, std::string(mirror)});
    });
  });
  if (!watch) return watch.error();
  guard = std::make_unique<GuardDaemon>(loop, *writer, *socket, *settings, *saved);
  loop.run();
  exit_now(base::EndCode::kError);
}

}  // namespace systole::witness
