// systole cluster unblock. Decision 0048 explains why it is safe.

#include <algorithm>
#include <thread>
#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/votes.h"
#include "crmd/admin/fences/fencer.h"
#include "crmd/admin/fences/questions.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/facts/node_names.h"
#include "lib/base/strings.h"
#include "lib/process/boot_clock.h"
#include "lib/witness/board.h"
#include "lib/witness/requests.h"
#include "policy/status/node_named.h"

namespace systole::crmd::cluster_command {
namespace {

/// For so long, `systole fence confirm` stands in for the fencing of a node.
constexpr std::chrono::minutes kConfirmationLasts{5};
constexpr std::chrono::seconds kQuorumTimeout{30};
/// After a boot, the peer has this long to join.
constexpr std::chrono::seconds kBootPatience{60};
constexpr std::chrono::seconds kFencingPause{30};
constexpr std::chrono::seconds kDevicePatience{20};

/// The guard waits 30 s after the witness's own boot.
constexpr std::chrono::seconds kRecordPatience{35};
constexpr std::chrono::seconds kGuardPatience{3};

/// Nothing without a witness.
std::optional<model::WitnessReport> read_witness() {
  const std::optional<witness::Board> board = witness::BoardReader().read();
  if (!board) return std::nullopt;
  return board->current_report(process::time_since_boot());
}

base::Result<void> become_sole(model::GuardRequest request, std::chrono::seconds patience) {
  if (witness::await_guard(request, patience)) return {};
  const std::string obstacle =
      model::witness_obstacle(read_witness().value_or(model::WitnessReport()));
  return {base::Errc::kUnsafe,
          base::cat("this node may not go on alone: ",
                    obstacle.empty() ? "it is drained, or the other node runs" : obstacle)};
}

/// The fencer asks the guard the same, but would also reset the peer with a power device.
base::Result<void> fence_by_lease(const std::string& peer) {
  if (witness::await_guard(model::GuardRequest::kDepose, kRecordPatience))
    return fences::Fencer::current().confirm(peer);
  return {base::Errc::kUnsafe,
          base::cat(
              "the witness cannot fence ", peer,
              ", which is drained and is therefore not reset; see systole cluster unblock --help")};
}

/// By the word of its fence devices.
bool is_switched_off(const std::string& node) {
  using enum model::FencePath::Result;
  const auto test = fences::Fencer::current().test({node}, kDevicePatience);
  if (!test || test->targets.empty()) return false;
  const std::vector<model::FencePath>& paths = test->targets.front().paths;
  return std::ranges::contains(paths, kOff, &model::FencePath::result) &&
         !std::ranges::contains(paths, kOn, &model::FencePath::result);
}

/// One run of `cluster unblock`.
class Unblocking {
 public:
  Unblocking(const Invocation& invocation, machines::Machine& own,
             const corosync_conf::Settings& settings, const policy::Status& status, Votes votes)
      : call_(invocation.call),
        runner_(invocation.runner),
        words_(invocation.words),
        own_(own),
        settings_(settings),
        status_(status),
        votes_(std::move(votes)) {}

  base::Result<int> run() {
    if (words_.empty()) return unblock_without(awaited_nodes());
    const auto named = named_nodes();
    if (!named) return named.error();
    for (const std::string& name : *named) {
      const auto id = policy::node_named(status_, name);
      if (id && fences::still_answers(status_.node(*id)) && !call_.has(change::kForce))
        return runner_.refuse({fences::still_answers_clause(name)});
    }
    // That a remote node is off is no reason to overrule the witness.
    if (are_remote(*named)) witness_.reset();
    return unblock_without(*named);
  }

  /// An error means that another attempt may succeed.
  base::Result<int> run_unattended() {
    const std::vector<std::string> absent = awaited_nodes();
    if (votes_.quorate || absent.size() != 1 || !may_go_on_alone(absent.front())) return 0;
    const auto peer = policy::node_named(status_, absent.front());
    // Node::standby is set only for a node that has joined since this boot.
    const bool is_drained =
        peer &&
        base::parse_bool(status_.node(*peer).attributes.value_or("standby", "")).value_or(false);
    // A drained peer may be in the middle of its upgrade or repair, so its power stays as it is.
    spares_peer_ = is_drained && !is_switched_off(absent.front());
    if (spares_peer_ && !witness_) {
      return {base::Errc::kNoQuorum,
              base::cat(absent.front(),
                        " is drained, so this node waits until it joins or is off. To go on "
                        "without it, run systole cluster unblock.")};
    }
    if (witness_) {
      const auto taken = become_sole(model::GuardRequest::kTake, kRecordPatience);
      const auto now = taken ? read_votes(own_) : taken.error();
      if (!now) return now.error();
      if (now->members != votes_.members) return 0;
      witness_->is_sole = true;
    }
    // Any other peer may only be slow to boot, so it is not left off. It waits for all nodes again.
    const bool stays_off = is_drained || status_.options.fence_with_off;
    const auto done = go_on_without(absent, stays_off ? "off" : "reboot");
    return done ? runner_.finish() : base::Result<int>(done.error());
  }

 private:
  base::Result<int> unblock_without(const std::vector<std::string>& absent) {
    if (absent.empty() && votes_.quorate) return start_waiting_mirrors();
    if (absent.empty()) {
      return {base::Errc::kNoQuorum,
              "all nodes are present, but have no quorum; check expected_votes and the quorum "
              "device in corosync.conf"};
    }
    // Each member would give the device its votes back.
    if (is_outvoted_by_device() && votes_.members.size() > 1) {
      return {base::Errc::kNoQuorum,
              "several nodes cannot override the votes of the quorum device; repair the device, or "
              "stop Corosync on the other nodes and run this command again"};
    }
    const std::string names = base::join(absent, ", ");
    if (risks_second_partition() && !call_.has(change::kForce)) {
      return runner_.refuse({base::cat(
          "the services could run twice if you switch on ", names,
          " before the network works: without fencing by power, only quorum protects them")});
    }
    if (witness_ && witness_->is_barred && !call_.has(change::kForce)) {
      return runner_.refuse({base::cat(
          names,
          " was allowed to go on alone, and whatever it has written since then would be lost")});
    }
    if (witness_ && !witness_->is_sole && !witness_->trouble.empty()) {
      runner_.say(base::cat("The witness cannot say whether ", names,
                            " has gone on alone. If it has, its writes since then are lost."));
    }
    mirrors::LoneCopies mirrors(call_);
    base::Result<void> done =
        fences::ask_with_mirrors(call_, question(names), absent, mirrors, runner_);
    // Beside a peer of release 0.5, the override of the node includes its mirrors.
    if (done && witness_ && mirrors.is_declined())
      done = {base::Errc::kUnsafe, "nothing was changed"};
    if (done) done = go_on_without(absent, "off");
    if (done) done = fences::start_mirrors(call_, absent, mirrors, runner_);
    if (!done) return done.error();
    runner_.say(base::cat("The cluster goes on without ", names, "; see systole status."));
    if (!are_remote(absent)) {
      runner_.say(
          "Switch an absent node on only when it can reach this one. It then rejoins, and its vote "
          "counts again.");
    }
    done = mirrors.require_all_started();
    return done ? runner_.finish() : base::Result<int>(done.error());
  }

  base::Result<void> go_on_without(const std::vector<std::string>& absent,
                                   const std::string& action) {
    machines::Steps steps;
    steps.reserve(absent.size() + 3);
    for (const std::string& name : absent) steps.push_back(ensure_off(name, action));
    if (lacks_record()) {
      steps.push_back(
          {.description = "Letting this node go on alone, whatever the witness says.",
           .is_done = [] { return read_witness().value_or(model::WitnessReport()).is_sole; },
           .run = [] { return become_sole(model::GuardRequest::kOverride, kGuardPatience); }});
    }
    steps.push_back({.plan = [this] { return gain_quorum(); }});
    steps.push_back(machines::passive_step([this, &absent] { return await_offline(absent); }));
    return runner_.run(steps);
  }

  base::Result<int> start_waiting_mirrors() {
    mirrors::LoneCopies mirrors(call_);
    base::Result<void> done = fences::ask_with_mirrors(call_, "", {}, mirrors, runner_);
    if (done) done = mirrors.start(runner_);
    if (done) done = mirrors.require_all_started();
    if (!done) return done.error();
    if (mirrors.copies().empty()) {
      runner_.say("The cluster has quorum and waits for no absent node; see systole status.");
    }
    return runner_.finish();
  }

  /// The peer cannot come to the same conclusion, so the two never fence each other in turn. Of
  /// other replicated data than a mirror, nobody knows which node has the newest.
  bool may_go_on_alone(const std::string& peer) {
    if (!facts::uses_two_node(settings_) || !settings_.wait_for_all ||
        !status_.options.fencing_enabled || status_.options.maintenance_mode ||
        std::ranges::any_of(status_.nodes, &policy::Node::maintenance)) {
      return false;
    }
    mirrors::LoneCopies mirrors(call_);
    mirrors.survey({peer});
    if (!witness_) mirrors.explain(runner_);
    // With a witness, each mirror decides for itself whether its copy is current.
    std::size_t complete = witness_ ? mirrors.copies().size() : mirrors.complete_copies();
    if (complete == 0 && !witness_) return false;
    for (const policy::Resource& resource : status_.resources) {
      if (!resource.is_clone() || !resource.clone.promotable) continue;
      if (!resource.managed || complete == 0) return false;
      --complete;
    }
    return true;
  }

  bool lacks_record() const { return witness_ && !witness_->is_sole; }

  bool is_unclean(const std::string& name) const {
    const auto id = policy::node_named(status_, name);
    return id && status_.node(*id).unclean;
  }

  bool are_remote(const std::vector<std::string>& names) const {
    return std::ranges::all_of(names, [&](const std::string& name) {
      const auto id = policy::node_named(status_, name);
      return id && status_.node(*id).is_remote_kind();
    });
  }

  /// The user's words in the cluster's spelling. Without quorum they must include every absent
  /// node, because the quorum that this command gives would also let it start their services.
  base::Result<std::vector<std::string>> named_nodes() const {
    std::vector<std::string> awaited = awaited_nodes();
    std::vector<std::string> names;
    for (const std::string& word : words_) {
      const auto is_named = [&](const std::string& name) {
        return base::equal_ignoring_case(name, word);
      };
      if (std::ranges::any_of(names, is_named)) continue;
      const auto id = policy::node_named(status_, word);
      const auto found = std::ranges::find_if(awaited, is_named);
      if (found != awaited.end()) {
        names.push_back(*found);
      } else if (id) {
        names.emplace_back(status_.node(*id).name);
      } else {
        return {base::Errc::kNotFound, base::cat("there is no node '", word, "'")};
      }
      if (base::equal_ignoring_case(names.back(), own_.name()))
        return {base::Errc::kUsage, base::cat(word, " is this node; name the node that is off")};
      std::erase_if(awaited, is_named);
    }
    if (votes_.quorate || awaited.empty()) return names;
    return {base::Errc::kNoQuorum, base::cat("this partition has no quorum, and also waits for ",
                                             base::join(awaited, ", "),
                                             ". Power off all absent nodes, and only then run: ",
                                             "systole cluster unblock --confirm")};
  }

  /// Without quorum, a node that stopped cleanly counts too: it may run again in another partition.
  std::vector<std::string> awaited_nodes() const {
    std::vector<std::string> names;
    for (const corosync_conf::Node& node : settings_.nodes) {
      const auto id = policy::node_named(status_, node.name);
      // With udp and udpu, the nodelist need not have ids.
      const std::uint32_t number =
          node.id != 0 || !id
              ? node.id
              : base::parse_integer<std::uint32_t>(status_.node(*id).id).value_or(0);
      if (votes_.members.contains(number) || machines::is_this_machine(node)) continue;
      if (!votes_.quorate || is_unclean(node.name) ||
          (witness_ && !model::witness_obstacle(*witness_).empty()))
        names.push_back(node.name);
    }
    return names;
  }

  /// Whether the absent nodes could later gain quorum, and start services while this node runs.
  bool risks_second_partition() const {
    const policy::ClusterOptions& options = status_.options;
    return !votes_.quorate && votes_.present < votes_.needed && !settings_.wait_for_all &&
           settings_.expected_votes >= votes_.present + votes_.needed &&
           (!options.fencing_enabled || !options.startup_fencing || options.have_watchdog);
  }

  /// Corosync always expects the votes of the quorum device, even if the device does not answer.
  bool is_outvoted_by_device() const {
    return !votes_.quorate && votes_.present < votes_.needed && settings_.device &&
           settings_.device->votes >= votes_.present;
  }

  base::Result<void> suspend_device() {
    // The daemon would fail until systemd refuses to start it. It need not be run by systemd.
    const auto stopped = own_.attempt({{"systemctl", "stop", "corosync-qdevice"}});
    if (!stopped && stopped.error().code != base::Errc::kNoSuchFile) return stopped.error();
    const auto done = own_.run({{"corosync-cmapctl", "-s", "quorum.device.votes", "u32", "0"}});
    return done ? base::Result<void>() : done.error();
  }

  std::string question(const std::string& names) const {
    if (call_.has(kConfirm)) return fences::power_question(names);
    return base::cat("If only the network has failed, the services may be running on ", names,
                     witness_ ? ".\nFence " : ".\nSwitch off ", names,
                     ", and run the services here?");
  }

  machines::Step ensure_off(const std::string& name, const std::string& action) {
    if (spares_peer_) {
      return {.description = base::cat("Waiting until the lease of ", name, " has ended."),
              .run = [name] { return fence_by_lease(name); }};
    }
    if (call_.has(kConfirm)) {
      return {.description = base::cat("Recording that ", name, " is off."),
              .run = [name] { return fences::Fencer::current().confirm(name); }};
    }
    const auto is_confirmed = [this, name]() -> base::Result<bool> {
      if (is_unclean(name) || !fences::was_confirmed_off(name, kConfirmationLasts)) return false;
      runner_.say(base::cat(name, " has just been confirmed to be off."));
      return true;
    };
    const char* verb = action == "off" ? "Switching off " : "Resetting ";
    return {.description = base::cat(witness_ ? "Fencing " : verb, name, "."),
            .is_done = is_confirmed,
            .run = [this, name, action] { return fence(name, action); }};
  }

  base::Result<void> fence(const std::string& name, const std::string& action) const {
    // After a reboot behind a broken network, the absent nodes could gain quorum of their own.
    const auto fenced = fences::fence_now(
        name, action, status_.options,
        votes_.quorate && !witness_ ? fences::Delays::kKept : fences::Delays::kSkipped);
    if (fenced) return {};
    return {fenced.error().code,
            base::cat(fenced.error().message, "\nRepair the fence device. Or power off all absent ",
                      "nodes, and only then run: systole cluster unblock --confirm")};
  }

  /// Changes only Corosync's memory. Corosync raises the expected votes again as nodes join.
  base::Result<machines::Steps> gain_quorum() {
    const auto now = read_votes(own_);
    if (!now) return now.error();
    machines::Steps steps;
    if (now->quorate) return steps;
    // A node that has left in the meantime has not been fenced.
    if (now->members != votes_.members) {
      return {base::Errc::kBusy, "a node has joined or left, so the quorum was not changed"};
    }
    if (is_outvoted_by_device()) {
      steps.push_back({.description =
                           "Taking the vote from the quorum device. When all nodes are back, "
                           "restore it with: corosync-cfgtool -R && systole cluster start --all",
                       .run = [this] { return suspend_device(); }});
    }
    if (now->present < now->needed) {
      steps.push_back(
          machines::job_step(base::cat("Lowering the expected votes to ", now->present, "."), own_,
                             {{"corosync-quorumtool", "-e", base::cat(now->present)}}));
    }
    if (settings_.wait_for_all || now->present >= now->needed) {
      steps.push_back(machines::job_step(
          "Ending Corosync's wait for all nodes.", own_,
          {{"corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1"}}));
    }
    steps.push_back(machines::passive_step([this] { return await_quorum(); }));
    return steps;
  }

  base::Result<void> await_quorum() {
    return machines::retry(kQuorumTimeout, [this]() -> base::Result<void> {
      const auto seen = machines::observe(own_);
      if (!seen) return seen.error();
      if (seen->view.cluster.quorate) return {};
      return {base::Errc::kNoQuorum, "there is still no quorum; see corosync-quorumtool -s"};
    });
  }

  /// Nothing starts while a node is unclean, whatever the fencer has answered.
  base::Result<void> await_offline(const std::vector<std::string>& absent) {
    return machines::retry(kQuorumTimeout, [&]() -> base::Result<void> {
      const auto seen = machines::observe(own_);
      if (!seen) return seen.error();
      for (const policy::view::Node& node : seen->view.nodes) {
        if (node.state == policy::view::NodeState::kUnclean &&
            std::ranges::count(absent, node.name) > 0)
          return {base::Errc::kTimeout, node.name + " is still unclean; repeat the command"};
      }
      return {};
    });
  }

  const cli::Call& call_;
  machines::Runner& runner_;
  const std::vector<std::string>& words_;  ///< the nodes that the user has named
  machines::Machine& own_;
  const corosync_conf::Settings& settings_;
  const policy::Status& status_;
  bool spares_peer_ = false;
  Votes votes_;  ///< when the command began
  std::optional<model::WitnessReport> witness_ = read_witness();
};

base::Result<int> run_unblocking(const Invocation& invocation,
                                 base::Result<int> (Unblocking::*work)()) {
  const auto cib = facts::Source().read_cib();
  auto cluster = cib ? machines::RunningCluster::open(invocation.call) : cib.error();
  const auto own = cluster ? cluster->own_session() : cluster.error();
  const auto votes = own ? read_votes(**own) : own.error();
  // A node that was deleted from corosync.conf without a reload must be fenced too.
  const auto running = votes ? facts::Source().corosync() : votes.error();
  if (!running) return running.error();
  const corosync_conf::Settings settings =
      facts::with_cib_names(running->value.value_or(cluster->settings()), *cib->snapshot);
  const policy::Plan plan = policy::plan(*cib->snapshot);
  return (Unblocking(invocation, **own, settings, *plan.status, *votes).*work)();
}

}  // namespace

base::Result<int> unblock(const Invocation& invocation) {
  if (!invocation.words.empty() && !invocation.call.has(kConfirm)) {
    return {base::Errc::kUsage,
            "'unblock' takes nodes only with --confirm, which says that they are off; run it on a "
            "node that is to go on"};
  }
  return run_unblocking(invocation, &Unblocking::run);
}

base::Result<int> start_alone(const Invocation& invocation) {
  for (std::this_thread::sleep_for(kBootPatience);; std::this_thread::sleep_for(kFencingPause)) {
    // An administrator who has stopped the cluster here decides what happens next.
    if (!facts::Source().read_cib()) return 0;
    const auto code = run_unblocking(invocation, &Unblocking::run_unattended);
    if (code) return *code;
    invocation.call.warn(code.error().message);
  }
}

}  // namespace systole::crmd::cluster_command
