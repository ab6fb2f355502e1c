// systole cluster address.

#include <algorithm>
#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/address_plan.h"
#include "crmd/admin/cli/cluster/link_state.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/mirrors/readdress.h"
#include "crmd/admin/services/service.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

/// Exists while a change is incomplete, because the files of its stages lack the old addresses.
std::string original_conf_path() {
  return base::cat(machines::kStateFolder, "/corosync.conf.before-address-1");
}

/// One run of `cluster address`.
class Readdressing {
 public:
  Readdressing(machines::RunningCluster& cluster, machines::Machine& own,
               corosync_conf::Node wanted)
      : cluster_(cluster), own_(own), wanted_(std::move(wanted)) {}

  /// Leaves out the stages before the one that an earlier run has reached.
  base::Result<void> plan() {
    const auto saved = own_.read(original_conf_path());
    if (!saved) return saved.error();
    const std::string present = cluster_.conf().text();
    original_ = saved->value_or(present);
    is_resumed_ = saved->has_value();
    auto made = plan_address(original_, wanted_);
    if (!made) return made.error();
    plan_ = *std::move(made);
    if (present == original_) return {};
    const auto reached = std::ranges::find(plan_.stages, present, &AddressStage::conf);
    if (reached == plan_.stages.end()) {
      return {base::Errc::kBusy, base::cat("another change of an address is incomplete. Repeat "
                                           "that command, or give it up by deleting ",
                                           original_conf_path())};
    }
    plan_.stages.erase(plan_.stages.begin(), reached);
    return {};
  }

  bool has_work() const { return !plan_.stages.empty(); }
  const std::string& final_conf() const {
    return has_work() ? plan_.stages.back().conf : original_;
  }

  /// Changes nothing.
  base::Result<void> check() {
    base::Result<void> done = connect();
    if (done) done = check_members();
    if (done) done = check_no_service_has_it();
    for (const AddressStage& stage : plan_.stages) {
      if (done && !running_.empty()) done = machines::test_new_conf(*running_.back(), stage.conf);
    }
    if (done && !is_resumed_) done = machines::expect_same_conf(all_);
    return done && cluster_.conf().text() == original_ ? check_new_ports() : done;
  }

  /// A finished stage stays, because going back over it could remove the only link that works.
  base::Result<void> carry_out(machines::Runner& runner) const {
    base::Result<void> done = runner.run_before_commit(
        {machines::write_step("", own_, {.path = original_conf_path(), .mode = 0600}, original_)});
    for (const AddressStage& stage : plan_.stages) {
      if (!done || running_.empty()) break;
      runner.say(stage.purpose);
      done = runner.run(steps_of(stage));
    }
    return done ? runner.run(last_steps()) : done;
  }

 private:
  /// The node may have lost its old address already.
  base::Result<void> connect() {
    for (const corosync_conf::Node& node : cluster_.settings().nodes) {
      auto session = cluster_.session(node.name);
      if (!session && &node == cluster_.find(wanted_.name)) {
        auto opened = cluster_.connector().connect({.name = node.name, .links = wanted_.links});
        if (!opened) return opened.error();
        moved_ = *std::move(opened);
        session = moved_.get();
      }
      if (!session) return session.error();
      all_.push_back(*session);
    }
    auto running = machines::nodes_with(all_, "corosync", true);
    if (!running) return running.error();
    running_ = *std::move(running);
    // This machine's file tells a later run which stage all nodes have reached.
    std::ranges::stable_sort(running_, {},
                             [this](const machines::Machine* node) { return node == &own_; });
    return {};
  }

  /// The next move of that service would take Corosync's address away.
  base::Result<void> check_no_service_has_it() const {
    const auto cib = machines::read_own_cib(own_);
    if (!cib) return {};
    for (const auto& link : wanted_.links) {
      const services::Member address{"", {"ocf", "systole", "ip"}, {{"ip", link.second}}};
      if (auto free = services::check_unclaimed(cib->root(), address); !free) return free;
    }
    return {};
  }

  base::Result<void> check_members() const {
    if (running_.empty()) return {};
    if (cluster_.settings().transport != "knet") {
      return {base::Errc::kUnsupported,
              "only the transport knet can change an address while it runs; first run: systole "
              "cluster stop --all"};
    }
    if (running_.back() != &own_)
      return {base::Errc::kBusy, base::cat("the cluster is stopped here; run the command on ",
                                           running_.back()->name())};
    const auto seen = machines::observe(own_);
    if (!seen) return seen.error();
    for (const machines::Machine* node : running_) {
      if (seen->is_online(node->name())) continue;
      return {base::Errc::kBusy,
              base::cat(node->name(),
                        " is not online; first run there: systemctl stop pacemaker corosync")};
    }
    const auto works = [this](std::uint32_t link) { return expect_connected(running_, link).ok(); };
    if (plan_.kept_links.empty() || std::ranges::any_of(plan_.kept_links, works)) return {};
    return {base::Errc::kUnsafe,
            "no other link connects all nodes, so the cluster would split; first repair or remove "
            "the broken link"};
  }

  /// Corosync holds the ports of the addresses that stay, so those only send.
  base::Result<void> check_new_ports() const {
    using State = machines::NewNode::State;
    for (const auto& [link, first] : plan_.probed.front().links) {
      const bool is_temporary = !cluster_.settings().nodes.front().links.contains(link);
      if (is_temporary && running_.size() < 2) continue;
      std::vector<machines::NewNode> ends(all_.size());
      for (std::size_t i = 0; i < ends.size(); ++i) {
        const corosync_conf::Node& node = plan_.probed.at(i);
        const bool listens = is_temporary || base::equal_ignoring_case(node.name, wanted_.name);
        ends[i] = {{.name = node.name, .links = {{link, node.links.at(link)}}},
                   all_[i],
                   listens ? State::kPrepared : State::kRunning};
      }
      if (auto open = machines::check_ports(ends); !open) return open;
    }
    return {};
  }

  machines::Steps steps_of(const AddressStage& stage) const {
    const auto await = [this, &stage] {
      base::Result<void> done;
      for (const std::uint32_t link : stage.new_links) {
        if (done) done = await_link(running_, link);
      }
      return done;
    };
    return {machines::conf_rollout(stage.conf, running_), machines::passive_step(await)};
  }

  machines::Steps last_steps() const {
    machines::Steps steps;
    steps.reserve(all_.size());
    for (machines::Machine* node : all_) {
      steps.push_back(
          machines::write_step(base::cat("Writing corosync.conf on ", node->name(), "."), *node,
                               {machines::kConfPath}, final_conf()));
    }
    for (const auto& change : plan_.replaced) {
      const std::vector<std::string> old = machines::resolve(change.first);
      if (old.empty()) continue;
      steps.push_back({.plan = [this, from = old.front(), to = change.second] {
        return mirrors::plan_new_addresses(all_, {{from, to}}, mirrors::OldAddresses::kGo);
      }});
    }
    // Without this setting, Linux removes the new address and those of the services with the old
    // one.
    for (machines::Machine* node : all_) {
      if (!base::equal_ignoring_case(node->name(), wanted_.name)) continue;
      steps.push_back(machines::job_step(
          "", *node,
          {{"sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries || true"}}));
    }
    steps.push_back(machines::job_step("", own_, {{"rm", "-f", "--", original_conf_path()}}));
    return steps;
  }

  machines::RunningCluster& cluster_;
  machines::Machine& own_;
  corosync_conf::Node wanted_;
  std::string original_;
  bool is_resumed_ = false;
  AddressPlan plan_;
  std::unique_ptr<machines::Machine> moved_;
  std::vector<machines::Machine*> all_;      ///< in the order of the nodelist
  std::vector<machines::Machine*> running_;  ///< this machine last
};

}  // namespace

base::Result<int> change_address(const Invocation& invocation) {
  if (invocation.words.size() != 1)
    return {base::Errc::kUsage, "name one node with its new address, such as node2=192.0.2.22"};
  const auto node = parse_node(invocation.words.front());
  auto cluster = node ? machines::RunningCluster::open(invocation.call) : node.error();
  const auto own = cluster ? cluster->own_session() : cluster.error();
  if (!own) return own.error();
  machines::Runner& runner = invocation.runner;
  Readdressing work(*cluster, **own, *node);
  if (auto planned = work.plan(); !planned) return planned.error();
  if (invocation.call.has(change::kDryRun)) return runner.show_conf(work.final_conf());
  if (!work.has_work()) {
    runner.say(base::cat("The cluster already uses this address for ", node->name, "."));
    return runner.finish();
  }
  base::Result<void> done = work.check();
  if (done) done = work.carry_out(runner);
  if (!done) return done.error();
  runner.say(base::cat("The cluster uses the new address of ", node->name,
                       ". Update /etc/hosts or DNS, and make a new backup."));
  return runner.finish();
}

}  // namespace systole::crmd::cluster_command
