// systole cluster add and remove.

#include <algorithm>
#include <cctype>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/operations.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/cli/cluster/quorum_device.h"
#include "crmd/admin/fences/devices.h"
#include "crmd/admin/fences/race.h"
#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/machines/sbd.h"
#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/machines/timeouts.h"
#include "crmd/admin/services/cluster_files.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/kind.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/prediction/new_outages.h"
#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"

namespace systole::crmd::cluster_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::Machine;
using machines::RunningCluster;

/// A corosync.conf, and what it says.
struct Revision {
  machines::ConfSection conf;
  corosync_conf::Settings settings;
};

/// `conf` with the changes that its new nodelist requires.
Result<Revision> revise(const RunningCluster& cluster, machines::ConfSection conf) {
  if (conf.text() != cluster.conf().text()) {
    const auto set = machines::adapt_to_nodelist(conf, cluster.settings());
    if (!set) return set.error();
  }
  auto settings = cluster.settings_of(conf);
  if (!settings) return settings.error();
  return Revision{std::move(conf), *std::move(settings)};
}

Result<Revision> with_node(const RunningCluster& cluster, const corosync_conf::Node& node) {
  machines::ConfSection conf = cluster.conf();
  const corosync_conf::Node* known = cluster.find(node.name);
  if (known == nullptr) {
    if (auto added = append_node(conf, node); !added) return added.error();
  } else if (!has_addresses_of(*known, node)) {
    return {Errc::kUsage, cat("there are two nodes with the name ", node.name)};
  }
  return revise(cluster, std::move(conf));
}

Result<void> copy_sbd(Machine& from, Machine& to) {
  const auto sbd = machines::read_enabled_sbd(from);
  if (!sbd || !sbd->has_value()) return sbd ? Result<void>() : sbd.error();
  const auto text = from.read(facts::sbd_path());
  const auto written = text ? to.update({facts::sbd_path()}, text->value_or("")) : text.error();
  const auto enabled = written ? to.run({{"systemctl", "enable", "sbd"}}) : written.error();
  return enabled ? Result<void>() : enabled.error();
}

/// The new node has got the sbd disks of the others, so their fence device can fence it too.
machines::Steps extend_sbd_host_lists(Machine& member, const machines::Observation& seen,
                                      const std::string& name) {
  machines::Steps steps;
  const xml::Element configuration = seen.cib.document.root().first_child("configuration");
  for (const xml::Element device : change::elements_in(configuration)) {
    if (!device.is("primitive") || device.attribute("type") != "fence_sbd") continue;
    const auto list = change::value_of(device, change::kInstance, "pcmk_host_list");
    if (!list || std::ranges::count(base::split(*list, " ,;\t"), name) > 0) continue;
    const auto set_to = [&](std::string_view value) {
      return machines::Job{{"crm_resource", cat("--resource=", device.id()),
                            "--set-parameter=pcmk_host_list", cat("--parameter-value=", value)}};
    };
    steps.push_back(
        machines::job_step(cat("Adding ", name, " to the fence device ", device.id(), "."), member,
                           set_to(cat(*list, " ", name)), set_to(*list)));
  }
  return steps;
}

/// Why the quorum device or sbd would not fit the larger cluster, as clauses.
Result<std::vector<std::string>> objections_to_growth(Machine& member,
                                                      const corosync_conf::Settings& before,
                                                      const corosync_conf::Settings& after) {
  std::vector<std::string> objections;
  if (after.nodes.size() == before.nodes.size()) return objections;
  if (after.device && after.device->algorithm == "ffsplit" && after.nodes.size() % 2 != 0) {
    objections.emplace_back("the quorum device (ffsplit) helps only with an even number of nodes");
  }
  const auto enabled = machines::read_enabled_sbd(member);
  if (!enabled) return enabled.error();
  const std::optional<facts::SbdSettings>& sbd = *enabled;
  // With token_coefficient, each node makes Corosync's timeouts longer.
  const base::Milliseconds silence = machines::tolerance_of(after);
  if (sbd && sbd->devices.empty() && silence > machines::tolerance_of(before) &&
      silence >= sbd->watchdog_timeout) {
    objections.push_back(cat("Corosync would need ", silence.count(),
                             " ms to form a membership, which exceeds sbd's watchdog timeout ",
                             "(see systole cluster tune)"));
  }
  return objections;
}

Result<void> check_sbd_installed(Machine& member, Machine& newcomer) {
  const auto sbd = machines::read_enabled_sbd(member);
  if (!sbd) return sbd.error();
  const auto report = newcomer.check_agent({{"systemd", "", "sbd"}, "sbd"});
  if (!report) return report.error();
  if (!sbd->has_value() || report->state == machines::AgentReport::State::kReady) return {};
  return {Errc::kNoSuchFile,
          cat(newcomer.name(), " needs the package sbd, as the other nodes have")};
}

/// "web2" does not have the name "web".
bool has_node_name(const std::string& text, const std::string& name) {
  const auto continues = [&](std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '-');
  };
  for (std::size_t at = text.find(name); at != text.npos; at = text.find(name, at + 1)) {
    if ((at == 0 || !continues(at - 1)) && !continues(at + name.size())) return true;
  }
  return false;
}

/// Whether a file of `member` sets its name, as /etc/mailname does.
bool names_own_node(const services::StoredFile& file, Machine& member, Machine& newcomer) {
  const auto names_only = [](const std::string& text, Machine& one, Machine& other) {
    return has_node_name(text, one.name()) && !has_node_name(text, other.name());
  };
  return cat("\n", file.content).find("\nPCMK_node_name=") != std::string::npos ||
         (names_only(file.content, member, newcomer) &&
          names_only(newcomer.read(file.info.path).value_or({}).value_or(""), newcomer, member));
}

/// corosync.conf is left out, and so is a file that names the member.
Result<void> copy_cluster_files(Machine& member, Machine& newcomer, machines::Runner& runner) {
  const auto cib = machines::read_own_cib(member);
  auto files = cib ? services::read_cluster_files(member, cib->root().first_child("configuration"),
                                                  member, runner)
                   : cib.error();
  if (!files) return files.error();
  std::erase_if(*files, [&](const services::StoredFile& file) {
    if (!names_own_node(file, member, newcomer)) return false;
    runner.say(cat(file.info.path, " is not copied, because it names ", member.name(), "."));
    return true;
  });
  const auto differing = services::files_to_write(newcomer, *files, runner);
  auto done = differing ? services::write_files(newcomer, *differing, runner) : differing.error();
  if (done)
    done =
        machines::complete_conditions(newcomer, cib->root().first_child("configuration"), runner);
  const auto jobs =
      done ? services::copy_jobs(member, newcomer, cib->root().first_child("configuration"))
           : done.error();
  if (!jobs) return jobs.error();
  if (!jobs->empty()) done = runner.run(*jobs);
  return done ? services::release_resources(newcomer, cib->root().first_child("configuration"),
                                            runner)
              : done;
}

Result<machines::Steps> equip(Machine& member, const machines::NewNode& newcomer,
                              const Revision& revision, machines::Runner& runner) {
  if (newcomer.state == machines::NewNode::State::kRunning) return machines::Steps();
  Machine& session = *newcomer.session;
  const auto key = member.read(machines::kKeyPath);
  if (!key) return key.error();
  machines::Steps steps = {machines::clear_step(
      cat("Writing the key and corosync.conf on ", session.name(), "."), newcomer)};
  if (revision.settings.device)
    steps.push_back({.run = [&] { return copy_certificate(member, session); }});
  steps.push_back({.run = [&] { return copy_sbd(member, session); }});
  steps.push_back(
      machines::passive_step([&] { return copy_cluster_files(member, session, runner); }));
  machines::append(steps, machines::install_cluster_files(session, key->value_or(""),
                                                          revision.conf.text(), revision.settings));
  return steps;
}

Result<void> advise_on_fencing(Machine& member, const std::string& name, machines::Runner& runner) {
  const auto seen = machines::observe(member);
  if (!seen) return seen.error();
  const facts::FenceRoutes fencing(seen->cib.document.root(),
                                   facts::cluster_nodes(*seen->cib.snapshot), {});
  if (seen->view.cluster.fencing_enabled && fencing.routes(name).empty()) {
    runner.say(cat("The cluster cannot fence ", name, " yet. Next, run: systole fence add AGENT ",
                   name, "=ADDRESS"));
  }
  runner.say("To see whether it can run the services, run: systole check");
  return {};
}

/// One run of `cluster remove`.
class Removal {
 public:
  Removal(const Invocation& invocation, RunningCluster& cluster, Revision revision,
          std::string name)
      : runner_(invocation.runner),
        cluster_(cluster),
        revision_(std::move(revision)),
        name_(std::move(name)) {}

  /// Changes nothing.
  Result<void> check() {
    auto seen = cluster_.require_online(name_);
    auto others = seen ? cluster_.sessions(name_) : seen.error();
    if (!others) return others.error();
    others_ = *std::move(others);
    auto differing = cluster_.objections_to_publish(revision_.conf, others_);
    if (!differing) return differing.error();
    objections_ = *std::move(differing);
    const auto node = std::ranges::find(seen->view.nodes, name_, &policy::view::Node::name);
    has_entry_ = node != seen->view.nodes.end();
    if (has_entry_ && node->kind != policy::NodeKind::kCluster) {
      return {Errc::kUsage, cat(name_, " is a remote or guest node; remove its resource instead")};
    }
    if (has_entry_ && node->state == policy::view::NodeState::kUnclean) {
      return {Errc::kBusy,
              cat(name_,
                  " has not been fenced yet. If it is off, run: systole cluster unblock --confirm ",
                  name_)};
    }
    if (has_entry_ && !seen->is_online(name_) &&
        (node->maintenance || seen->view.cluster.maintenance)) {
      objections_.push_back(cat(name_, " is in maintenance, so its services may still run"));
    }
    if (cluster_.find(name_) != nullptr) {
      const auto session = cluster_.session(name_);
      if (!session && seen->is_online(name_)) return session.error();
      target_ = session.value_or(nullptr);
    }
    const facts::FenceRoutes fencing(seen->cib.document.root(),
                                     facts::cluster_nodes(*seen->cib.snapshot), {});
    has_witness_ = fencing.has_witness();
    loses_watchdog_ = revision_.settings.two_node && fencing.watchdog() == facts::Watchdog::kWorks;
    return {};
  }

  /// The node gives up its services, and the delay is in place before the others are only two.
  Result<change::Plan> drain(const change::Application& application) {
    const auto edit = [this](xml::Element configuration) -> Result<void> {
      if (cluster_.find(name_) != nullptr) {
        fences::adapt_race_delay(configuration, revision_.settings,
                                 std::min(cluster_.settings().token, revision_.settings.token));
        fences::prevent_race(configuration, revision_.settings);
      }
      return has_entry_ ? change::put_in_standby(configuration, name_) : Result<void>();
    };
    auto plan = application.plan({.edit = edit});
    if (!plan) return plan;
    plan->must_settle = true;
    plan->has_work = has_entry_ || cluster_.find(name_) != nullptr;
    plan->warnings.push_back(plan->has_work ? description() : cat("There is no node ", name_, "."));
    if (plan->has_work && has_witness_) {
      plan->warnings.emplace_back(
          "The witness stays for a new second node. If none will come, run: systole fence remove "
          "witness");
    }
    plan->object(objections_);
    plan->object(prediction::staying_on(plan->prediction.after, name_));
    if (loses_watchdog_) plan->object({"the watchdog cannot fence in a cluster of two nodes"});
    change::object_to_outages(plan->prediction, *plan);
    return plan;
  }

  /// The cluster would start elsewhere what has failed to stop, once it has forgotten the node.
  Result<void> expect_drained() const {
    const auto seen = machines::observe(*others_.back());
    if (!seen) return seen.error();
    const std::vector<std::string> clauses = prediction::staying_on(seen->view, name_);
    if (clauses.empty()) return {};
    return {Errc::kUnsafe, cat(name_, " is drained, but was not removed, because ",
                               base::join(clauses, ", and "))};
  }

  Result<void> take_out() {
    machines::Steps steps;
    if (target_ != nullptr) steps = machines::retire(*target_, cluster_.settings(), runner_);
    machines::append(steps, cluster_.publish(revision_.conf, others_));
    if (has_entry_) {
      steps.push_back(machines::job_step(cat("Removing ", name_, " from the configuration."),
                                         *others_.back(),
                                         {{"crm_node", "--force", "--remove", name_}}));
    }
    return runner_.run(steps);
  }

 private:
  std::string description() const {
    const std::string fate =
        target_ != nullptr ? " is then stopped and removed, with its fence devices and constraints."
                           : cat(" cannot be reached. It is removed with its fence devices and "
                                 "constraints; delete ",
                                 machines::kConfPath, " there before it starts again.");
    return name_ + fate;
  }

  machines::Runner& runner_;
  RunningCluster& cluster_;
  Revision revision_;
  std::string name_;
  std::vector<Machine*> others_;
  std::vector<std::string> objections_;
  Machine* target_ = nullptr;  ///< null if it is off
  bool has_entry_ = false;
  bool has_witness_ = false;
  bool loses_watchdog_ = false;
};

Result<void> forget_references(xml::Element configuration, const std::string& name) {
  fences::remove_target(configuration, name);
  const auto locations = configuration.first_child("constraints").children("rsc_location");
  for (xml::Element location : std::vector<xml::Element>(locations.begin(), locations.end())) {
    if (base::equal_ignoring_case(location.attribute_or("node", ""), name)) location.remove();
  }
  return {};
}

}  // namespace

Result<int> add(const Invocation& invocation) {
  if (invocation.words.size() != 1)
    return {Errc::kUsage, "name one node, such as node3=192.0.2.13"};
  const auto node = parse_node(invocation.words.front());
  auto cluster = node ? RunningCluster::open(invocation.call) : node.error();
  const auto revision = cluster ? with_node(*cluster, *node) : cluster.error();
  if (!revision) return revision.error();
  if (invocation.call.has(change::kDryRun))
    return invocation.runner.show_conf(revision->conf.text());
  machines::Runner& runner = invocation.runner;
  runner.say(cat("Checking the cluster and ", node->name, "."));
  const auto seen = cluster->require_online(node->name);
  if (seen && revision->settings.nodes.size() > 2 && cib::has_witness(seen->cib.document.root())) {
    return {Errc::kUnsupported,
            "a witness decides only between two nodes. Add another fence device, and run: systole "
            "fence remove witness"};
  }
  const auto members = seen ? cluster->sessions(node->name) : seen.error();
  if (members && members->empty()) return {Errc::kUsage, "run this on another node of the cluster"};
  const auto session = members ? cluster->connector().connect(*node) : members.error();
  const auto state = session
                         ? machines::inspect(**session, revision->conf.text(), revision->settings)
                         : session.error();
  if (!state) return state.error();
  std::vector<machines::NewNode> machines;
  for (const corosync_conf::Node& each : revision->settings.nodes) {
    const auto member = std::ranges::find(*members, each.name, &Machine::name);
    machines.push_back(member != members->end()
                           ? machines::NewNode{each, *member, machines::NewNode::State::kRunning}
                           : machines::NewNode{each, session->get(), *state});
  }
  const auto installed = check_sbd_installed(*members->back(), **session);
  auto objections = installed ? machines::check_machines(machines) : installed.error();
  const auto differing =
      objections ? cluster->objections_to_publish(revision->conf, *members) : objections.error();
  if (!differing) return differing.error();
  objections->insert(objections->end(), differing->begin(), differing->end());
  const auto unfit =
      objections_to_growth(*members->back(), cluster->settings(), revision->settings);
  if (!unfit) return unfit.error();
  objections->insert(objections->end(), unfit->begin(), unfit->end());
  if (!objections->empty() && !invocation.call.has(change::kForce)) {
    return runner.refuse(*objections);
  }
  if (revision->settings.token != cluster->settings().token) {
    runner.say(cat("With this node, Corosync's token timeout is ", revision->settings.token.count(),
                   " ms and its consensus timeout ", revision->settings.consensus.count(), " ms."));
  }
  auto steps = equip(*members->back(), {*node, session->get(), *state}, *revision, runner);
  if (!steps) return steps.error();
  machines::append(*steps, cluster->publish(revision->conf, *members));
  machines::append(*steps, extend_sbd_host_lists(*members->back(), *seen, node->name));
  steps->push_back(machines::start_nodes({members->back(), session->get()}, revision->settings));
  Result<void> done = runner.run(*steps);
  if (!done) return done.error();
  runner.say(cat(node->name, " is online."));
  if (done = advise_on_fencing(*members->back(), node->name, runner); !done) return done.error();
  return runner.finish();
}

Result<int> remove(const Invocation& invocation) {
  if (invocation.words.size() != 1 || !is_plain_name(invocation.words.front())) {
    return {Errc::kUsage, "name one node"};
  }
  auto application = change::Application::open(invocation.call);
  auto cluster = application ? RunningCluster::open(invocation.call) : application.error();
  if (!cluster) return cluster.error();
  const corosync_conf::Node* node = cluster->find(invocation.words.front());
  const std::string name = node != nullptr ? node->name : invocation.words.front();
  if (node != nullptr && machines::is_this_machine(*node)) {
    return {Errc::kUsage, cat("this machine is ", name, "; run the command on a node that stays")};
  }
  machines::ConfSection conf = cluster->conf();
  if (node != nullptr) erase_node(conf, *node);
  auto revision = revise(*cluster, std::move(conf));
  if (!revision) return revision.error();
  Removal removal(invocation, *cluster, *std::move(revision), name);
  if (auto checked = removal.check(); !checked) return checked.error();
  auto plan = removal.drain(*application);
  const auto drained = plan ? application->run(*std::move(plan), &invocation.runner) : plan.error();
  if (!drained) return drained.error();
  if (!*drained) return application->finish();
  if (!invocation.call.has(change::kDryRun)) {
    Result<void> done;
    if (!invocation.call.has(change::kForce)) done = removal.expect_drained();
    if (done) done = removal.take_out();
    if (!done) return done.error();
  }
  return application->complete(change::ChangeRequest{
      .edit = [&](xml::Element root) { return forget_references(root, name); }});
}

}  // namespace systole::crmd::cluster_command
