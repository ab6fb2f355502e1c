#include "crmd/admin/machines/running_cluster.h"

#include <algorithm>

#include "crmd/admin/machines/emergency.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/facts/node_names.h"
#include "crmd/prediction/new_outages.h"
#include "lib/base/strings.h"
#include "lib/client/cib_file.h"
#include "lib/corosync_conf/parse.h"

#include "policy/view/build_view.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr base::Milliseconds kJoinTimeout = std::chrono::seconds(90);
/// As TimeoutStopSec of pacemaker.service.
constexpr base::Milliseconds kServicesTimeout = std::chrono::minutes(30);

std::string names_of(const std::vector<Machine*>& nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const Machine* node : nodes) names.push_back(node->name());
  return base::join(names, ", ");
}

Result<void> expect_online(const std::vector<Machine*>& nodes) {
  const auto seen = observe(*nodes.front());
  if (!seen) return seen.error();
  for (const Machine* node : nodes) {
    // A node that the nodelist does not name joins with its host name.
    const bool is_unnamed = canonical_address(node->name()).has_value();
    if (seen->is_online(node->name()) || (is_unnamed && seen->is_online(node->greeting()[2])))
      continue;
    return {Errc::kTimeout,
            cat(node->name(), " has not joined ", nodes.front()->name(),
                ". Check the UDP ports from 5405 up, and run there: journalctl -u corosync")};
  }
  return {};
}

std::vector<std::string> units_to_start(const corosync_conf::Settings& settings) {
  std::vector<std::string> units = {"corosync", "pacemaker"};
  // After `cluster unblock` the device may have no vote, and its daemon would exit.
  if (settings.device && settings.device->votes > 0) units.emplace_back("corosync-qdevice");
  return units;
}

Result<void> start_cluster_units(const std::vector<Machine*>& nodes,
                                 const corosync_conf::Settings& settings) {
  Job start{units_to_start(settings), "", kServicesTimeout};
  start.argv.insert(start.argv.begin(), {"systemctl", "start"});
  if (auto started = run_on_all(nodes, start); !started) return started;
  return retry(kJoinTimeout + settings.token + settings.consensus,
               [&] { return expect_online(nodes); });
}

/// Corosync stays until the resources of all these nodes have stopped, so that they keep quorum.
Result<void> stop_cluster_units(const std::vector<Machine*>& nodes) {
  const auto done = run_on_all(nodes, {{"systemctl", "stop", "pacemaker"}, "", kServicesTimeout});
  return done ? run_on_all(nodes, {{"systemctl", "stop", "corosync"}, "", kServicesTimeout}) : done;
}

/// If all units run, `start` only waits for the nodes.
Result<Steps> plan_start(const std::vector<Machine*>& nodes,
                         const corosync_conf::Settings& settings,
                         const std::function<Result<void>()>& start) {
  auto stopped = nodes_with(nodes, "pacemaker", false);
  if (stopped && stopped->empty())
    stopped = nodes_with(nodes, units_to_start(settings).back(), false);
  if (!stopped) return stopped.error();
  if (stopped->empty()) return Steps{passive_step(start)};
  for (Machine* node : *stopped) {
    if (is_in_emergency(*node).value_or(false))
      return {Errc::kBusy, cat(node->name(), " ", model::kEmergencyAdvice)};
  }
  return Steps{
      {.description = cat("Starting the cluster on ", names_of(*stopped), "."), .run = start}};
}

}  // namespace

bool Observation::is_online(const std::string& node) const {
  return std::ranges::any_of(view.nodes, [&](const policy::view::Node& each) {
    return base::equal_ignoring_case(each.name, node) &&
           each.state == policy::view::NodeState::kOnline;
  });
}

Result<xml::Document> read_own_cib(Machine& node) {
  auto text = node.run({{"cibadmin", "--query"}});
  if (!text) text = node.run({{"cat", cat(client::kCibDirectory, "/cib.xml")}});
  return text ? xml::Document::parse(*text) : text.error();
}

Result<Observation> observe(Machine& node) {
  const auto text = node.run({{"cibadmin", "--query"}});
  auto document = text ? xml::Document::parse(*text) : text.error();
  if (!document) return document.error();
  auto snapshot = facts::Source().read_snapshot(document->root(), false);
  if (!snapshot) return snapshot.error();
  facts::Cib cib{*std::move(document), std::make_unique<model::Snapshot>(*std::move(snapshot))};
  policy::view::View view = policy::view::build_view(policy::plan(*cib.snapshot));
  return Observation{std::move(cib), std::move(view)};
}

Result<bool> is_active(Machine& node, const std::string& unit) {
  const auto state = node.run({{"systemctl", "show", "--value", "--property=ActiveState", unit}});
  if (!state) return state.error();
  return base::trim(*state) != "inactive" && base::trim(*state) != "failed";
}

Result<std::vector<Machine*>> nodes_with(const std::vector<Machine*>& nodes,
                                         const std::string& unit, bool active) {
  std::vector<Machine*> found;
  for (Machine* node : nodes) {
    const auto state = is_active(*node, unit);
    if (!state) return state.error();
    if (*state == active) found.push_back(node);
  }
  return found;
}

Step start_nodes(const std::vector<Machine*>& nodes, const corosync_conf::Settings& settings) {
  const auto start = [=] { return start_cluster_units(nodes, settings); };
  return {.plan = [=] { return plan_start(nodes, settings, start); }};
}

Step stop_nodes(const std::vector<Machine*>& nodes) {
  return {.plan = [=]() -> Result<Steps> {
    const auto running = nodes_with(nodes, "corosync", true);
    if (!running) return running.error();
    if (running->empty()) return Steps();
    return Steps{{.description = cat("Stopping the cluster on ", names_of(*running), "."),
                  .run = [=] { return stop_cluster_units(*running); }}};
  }};
}

Result<RunningCluster> RunningCluster::open(const cli::Call& call, Prompts prompts) {
  const auto text = Site::current().read_conf();
  if (!text) return {text.error().code, cat(text.error().message, "; run this on a cluster node")};
  auto settings = corosync_conf::parse(*text);
  auto conf = settings ? ConfSection::read(*text) : settings.error();
  if (!conf) return {conf.error().code, cat(kConfPath, ": ", conf.error().message)};
  RunningCluster cluster(call, prompts);
  cluster.settings_ = *std::move(settings);
  cluster.conf_ = *std::move(conf);
  if (std::ranges::none_of(cluster.settings_.nodes, is_this_machine)) {
    return {Errc::kNotFound, cat("this machine is not in the nodelist of ", kConfPath,
                                 "; run this on a cluster node")};
  }
  // The file may have been edited without a reload.
  if (const auto running = facts::Source().corosync().value_or({}).value) {
    cluster.settings_.token = running->token;
    cluster.settings_.consensus = running->consensus;
    std::optional<corosync_conf::QuorumDevice>& device = cluster.settings_.device;
    if (device && running->device) device->votes = running->device->votes;
  }
  if (auto named = cluster.learn_names(); !named) return named.error();
  return cluster;
}

Result<void> RunningCluster::learn_names() {
  const auto is_complete = [](const corosync_conf::Node& node) {
    return node.id != 0 && !facts::is_unnamed(node);
  };
  if (std::ranges::all_of(settings_.nodes, is_complete)) return {};
  const auto own = own_session();
  if (!own) return own.error();
  // A cluster that has never run has no CIB, and its nodes go by their addresses.
  const auto cib = read_own_cib(**own);
  if (const auto snapshot = cib ? facts::Source().read_snapshot(cib->root(), false) : cib.error()) {
    settings_ = facts::with_cib_names(settings_, *snapshot);
  }
  // The session has the old name.
  sessions_.clear();
  return {};
}

Result<corosync_conf::Settings> RunningCluster::settings_of(const ConfSection& conf) const {
  auto settings = corosync_conf::parse(conf.text());
  if (!settings) return settings;
  for (corosync_conf::Node& node : settings->nodes) {
    const auto known = std::ranges::find(settings_.nodes, node.links, &corosync_conf::Node::links);
    if (known != settings_.nodes.end()) node.name = known->name;
  }
  return settings;
}

const corosync_conf::Node* RunningCluster::find(const std::string& name) const {
  const auto found = std::ranges::find_if(settings_.nodes, [&](const corosync_conf::Node& node) {
    return base::equal_ignoring_case(node.name, name);
  });
  return found == settings_.nodes.end() ? nullptr : &*found;
}

Result<Machine*> RunningCluster::session(const std::string& name) {
  const corosync_conf::Node* node = find(name);
  if (node == nullptr) return {Errc::kNotFound, cat(kConfPath, " has no node '", name, "'")};
  std::unique_ptr<Machine>& session = sessions_[node->name];
  if (!session) {
    auto opened = connector_.connect(*node);
    if (!opened) return opened.error();
    session = *std::move(opened);
  }
  return session.get();
}

Result<std::vector<Machine*>> RunningCluster::sessions(const std::string& except) {
  std::vector<corosync_conf::Node> nodes = settings_.nodes;
  std::stable_partition(nodes.begin(), nodes.end(), std::not_fn(is_this_machine));
  std::vector<Machine*> all;
  for (const corosync_conf::Node& node : nodes) {
    if (base::equal_ignoring_case(node.name, except)) continue;
    const auto opened = session(node.name);
    if (!opened) return opened.error();
    all.push_back(*opened);
  }
  return all;
}

Result<Machine*> RunningCluster::own_session() {
  const auto own = std::ranges::find_if(settings_.nodes, is_this_machine);
  return session(own == settings_.nodes.end() ? "" : own->name);
}

Result<Observation> RunningCluster::require_online(const std::string& except) {
  const auto own = own_session();
  auto seen = own ? observe(**own) : own.error();
  if (!seen) return seen;
  for (const corosync_conf::Node& node : settings_.nodes) {
    if (base::equal_ignoring_case(node.name, except) || seen->is_online(node.name)) continue;
    return {Errc::kBusy,
            cat(node.name, " is not online; first run: systole cluster start ", node.name)};
  }
  return seen;
}

std::vector<std::string> RunningCluster::objections_to_stop(
    const Observation& seen, const std::vector<std::string>& names) const {
  prediction::ClusterModel model(*seen.cib.snapshot);
  std::uint32_t votes = settings_.device ? settings_.device->votes : 0;
  for (const corosync_conf::Node& node : settings_.nodes) {
    if (!seen.is_online(node.name)) continue;
    if (std::ranges::count(names, node.name) > 0) {
      model.set_attribute(node.name, "standby", "on");
    } else {
      votes += node.votes;
    }
  }
  if (seen.view.cluster.quorate && !settings_.two_node && 2 * votes <= settings_.expected_votes) {
    return {"the remaining nodes would lose quorum"};
  }
  return prediction::new_outages(prediction::predict(model.snapshot()), *seen.cib.snapshot);
}

std::vector<std::string> RunningCluster::objections_to_restart(
    const Observation& seen, const std::vector<Machine*>& nodes) const {
  std::vector<std::string> objections;
  for (const Machine* node : nodes) {
    for (const std::string& clause : objections_to_stop(seen, {node->name()})) {
      objections.push_back(cat("while ", node->name(), " restarts, ", clause));
    }
  }
  return objections;
}

std::vector<std::string> RunningCluster::objections_to_leave(
    const Observation& seen, const std::vector<std::string>& names) {
  prediction::ClusterModel model(*seen.cib.snapshot);
  for (const std::string& name : names) {
    if (seen.is_online(name)) model.set_attribute(name, "standby", "on");
  }
  const prediction::Prediction outcome = prediction::predict(model.snapshot());
  std::vector<std::string> objections;
  for (const std::string& name : names) {
    for (const std::string& clause : prediction::staying_on(outcome.after, name)) {
      objections.push_back(clause + ", outside of the cluster");
    }
  }
  return objections;
}

Result<std::vector<std::string>> RunningCluster::objections_to_publish(
    const ConfSection& wanted, const std::vector<Machine*>& nodes) const {
  std::vector<std::string> objections;
  for (Machine* node : nodes) {
    if (auto valid = test_new_conf(*node, wanted.text()); !valid) return valid.error();
    const auto present = node->read(kConfPath);
    if (!present) return present.error();
    if (*present == conf_.text() || *present == wanted.text()) continue;
    objections.push_back(cat(node->name(), " has another corosync.conf, which would be replaced ",
                             "(see systole sync --dry-run ", kConfPath, ")"));
  }
  return objections;
}

Machine* RunningCluster::running_beside(const std::vector<Machine*>& nodes) {
  std::vector<corosync_conf::Node> others = settings_.nodes;
  std::stable_partition(others.begin(), others.end(), is_this_machine);
  for (const corosync_conf::Node& other : others) {
    if (std::ranges::count(nodes, other.name, &Machine::name) > 0) continue;
    Machine* member = session(other.name).value_or(nullptr);
    if (member != nullptr && is_active(*member, "pacemaker").value_or(false)) return member;
  }
  return nullptr;
}

Result<void> RunningCluster::start_and_join(const std::vector<Machine*>& nodes) {
  // A node that has just started is alone for a moment, and counts itself as online.
  std::vector<Machine*> all = nodes;
  if (Machine* member = running_beside(nodes)) all.insert(all.begin(), member);
  if (auto started = start_cluster_units(all, settings_); !started) return started;
  std::swap(all.front(), all.back());
  return retry(kJoinTimeout, [&] { return expect_online(all); });
}

Step RunningCluster::start(const std::vector<Machine*>& nodes) {
  const auto join = [this, nodes] { return start_and_join(nodes); };
  return {.plan = [this, nodes, join] { return plan_start(nodes, settings_, join); }};
}

Steps RunningCluster::restart(Machine& node, Steps preparation) {
  const auto join = [this, &node] { return start_and_join({&node}); };
  const auto leave = [&node] { return stop_cluster_units({&node}); };
  Steps steps = {closing_take_back(join)};
  append(steps, std::move(preparation));
  steps.push_back({.description = cat("Stopping the cluster on ", node.name(), "."),
                   .run = leave,
                   .take_back = nothing_to_take_back});
  steps.push_back({.description = cat("Starting the cluster on ", node.name(), "."),
                   .run = join,
                   .take_back = leave});
  steps.push_back(job_step("Waiting until all services have settled.", node,
                           {{"crm_resource", "--wait"}, "", kServicesTimeout}));
  return steps;
}

Steps RunningCluster::publish(const ConfSection& conf, const std::vector<Machine*>& nodes) {
  const auto adopt = [this, conf]() -> Result<void> {
    auto wanted = settings_of(conf);
    if (!wanted) return wanted.error();
    conf_ = conf;
    settings_ = *std::move(wanted);
    return {};
  };
  return {conf_rollout(conf.text(), nodes), passive_step(adopt)};
}

}  // namespace systole::crmd::machines
