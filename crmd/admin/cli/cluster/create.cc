

#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/cli/cluster/new_conf.h"
#include "crmd/admin/cli/cluster/quorum_device.h"
#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/timeouts.h"
#include "crmd/facts/fence_agents.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"

#include "crmd/admin/machines/corosync_key.h"
#include "lib/process/child.h"
#include "lib/text/time_text.h"

namespace systole::crmd::cluster_command {
namespace {

/// Snapshots and live migrations pause a virtual machine for seconds.
constexpr std::chrono::seconds kToleranceOfGuests{10};

/// For --dry-run, which touches no other machine.
bool runs_on_guest() {
  const auto outcome = process::run({.argv = {"/usr/bin/systemd-detect-virt", "--vm", "--quiet"}},
                                    {.timeout = std::chrono::seconds(10)});
  return outcome && outcome->end == process::End::kExited && outcome->code == 0;
}

std::string choice_for_guest(std::string_view name) {
  return base::cat(name, " is a virtual machine, which a snapshot or a migration can pause, so ",
                   "the tolerance is ", kToleranceOfGuests.count(),
                   " s. To choose another, use --tolerate.");
}

/// Without stickiness, the planner stops healthy resources only to balance the nodes, for example
/// as soon as somebody takes them out of a group. The least stickiness prevents that, and outweighs
/// no constraint. The set has crmsh's id, so that crmsh changes it instead of adding a second one.
machines::Step default_stickiness_step(machines::Machine& node) {
  constexpr const char* kDefaults =
      R"(<rsc_defaults><meta_attributes id="rsc-options">)"
      R"(<nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>)"
      R"(</meta_attributes></rsc_defaults>)";
  machines::Step step = machines::job_step(
      "", node, {{"cibadmin", "--create", "--scope", "configuration", "--xml-text", kDefaults}});
  // A cluster that is in use keeps its configuration.
  step.is_done = [&node]() -> base::Result<bool> {
    const auto cib = machines::read_own_cib(node);
    if (!cib) return cib.error();
    const xml::Element configuration = cib->root().first_child("configuration");
    return configuration.first_child("rsc_defaults") ||
           configuration.first_child("resources").first_child();
  };
  return step;
}

/// One run of `cluster create`.
class Creation {
 public:
  Creation(const Invocation& invocation, std::string text, corosync_conf::Settings settings)
      : runner_(invocation.runner),
        connector_(invocation.call),
        chooses_tolerance_(!invocation.call.has(kTolerate)),
        text_(std::move(text)),
        settings_(std::move(settings)) {}

  /// Changes nothing, and returns the objections.
  base::Result<std::vector<std::string>> check() {
    for (const corosync_conf::Node& node : settings_.nodes) {
      runner_.say(base::cat("Checking ", node.name, "."));
      auto session = connector_.connect(node);
      if (!session) return session.error();
      machines_.push_back({node, session->get()});
      sessions_.push_back(*std::move(session));
    }
    if (auto adapted = adapt_to_processors(); !adapted) return adapted.error();
    if (auto adapted = adapt_to_guests(); !adapted) return adapted.error();
    if (auto adopted = adopt_present_conf(); !adopted) return adopted.error();
    for (machines::NewNode& machine : machines_) {
      const auto state = machines::inspect(*machine.session, text_, settings_);
      if (!state) return state.error();
      machine.state = *state;
    }
    // A machine from an earlier run has the key and the certificate for the others.
    std::ranges::stable_sort(machines_, std::greater(), &machines::NewNode::state);
    if (settings_.device && machines_.front().state == machines::NewNode::State::kUnused) {
      runner_.say(base::cat("Checking the quorum device ", settings_.device->host, "."));
      auto qnetd = connect_to_qnetd(connector_, settings_.device->host);
      if (!qnetd) return qnetd.error();
      qnetd_ = *std::move(qnetd);
    }
    return machines::check_machines(machines_);
  }

  base::Result<void> carry_out() {
    const auto key = choose_key();
    if (!key) return key.error();
    std::vector<machines::Machine*> all;
    machines::Steps steps;
    for (const machines::NewNode& machine : machines_) {
      all.push_back(machine.session);
      if (machine.state != machines::NewNode::State::kRunning)
        machines::append(steps, prepare(machine, *key));
    }
    steps.push_back(machines::start_nodes(all, settings_));
    for (machines::Machine* node : all) {
      if (settings_.device)
        steps.push_back(machines::passive_step([node] { return await_quorum_device(*node); }));
    }
    steps.push_back(default_stickiness_step(*all.front()));
    return runner_.run(steps);
  }

  base::Milliseconds tolerance() const { return machines::tolerance_of(settings_); }

  /// The name of a virtual machine for which the command has chosen the tolerance, or nothing.
  std::string_view guest() const {
    return tolerance() == kToleranceOfGuests ? guest_ : std::string_view();
  }

 private:
  base::Result<void> adapt_to_guests() {
    if (!chooses_tolerance_) return {};
    const auto found = std::ranges::find_if(sessions_, [](const auto& session) {
      return session->run({{"systemd-detect-virt", "--vm", "--quiet"}}).ok();
    });
    if (found == sessions_.end()) return {};
    guest_ = (*found)->name();
    auto conf = machines::ConfSection::read(text_);
    if (!conf) return conf.error();
    if (auto set = machines::set_timeouts(*conf, kToleranceOfGuests); !set) return set;
    text_ = conf->text();
    auto settings = corosync_conf::parse(text_);
    if (!settings) return settings.error();
    settings_ = *std::move(settings);
    return {};
  }

  /// While Corosync forms a membership, any request of a client makes its main thread spin. At
  /// real-time priority on a single processor, that starves the threads that it is waiting for.
  base::Result<void> adapt_to_processors() {
    for (const machines::NewNode& machine : machines_) {
      const auto count = machine.session->run({{"nproc"}});
      if (!count) return count.error();
      if (base::trim(*count) != "1") continue;
      auto conf = machines::ConfSection::read(text_);
      if (!conf) return conf.error();
      conf->section("system").set("sched_rr", "no");
      conf->section("system").set("priority", "max");
      text_ = conf->text();
    }
    return {};
  }

  /// The cluster may have been tuned or extended since the same command created it.
  base::Result<void> adopt_present_conf() {
    std::string text;
    for (const machines::NewNode& machine : machines_) {
      const auto file = machine.session->read(machines::kConfPath);
      if (!file) return file.error();
      if (text.empty()) text = file->value_or("");
      if (*file != text) return {};
    }
    auto present = corosync_conf::parse(text);
    if (!present || !has_grown_from(*present, settings_)) return {};
    text_ = std::move(text);
    settings_ = *std::move(present);
    return {};
  }

  base::Result<std::string> choose_key() {
    if (machines_.front().state != machines::NewNode::State::kUnused) {
      const auto key = machines_.front().session->read(machines::kKeyPath);
      if (!key) return key.error();
      if (key->has_value()) return key->value_or("");
    }
    return machines::make_key();
  }

  machines::Steps prepare(const machines::NewNode& machine, const std::string& key) {
    machines::Machine& node = *machine.session;
    machines::Steps steps = {machines::clear_step(
        base::cat("Writing the key and corosync.conf on ", node.name(), "."), machine)};
    if (settings_.device && machine.state == machines::NewNode::State::kUnused) {
      steps.push_back({.run = [this, &node] {
        machines::Machine& first = *machines_.front().session;
        return &node == &first ? issue_certificate(*qnetd_, node, settings_.cluster_name)
                               : copy_certificate(first, node);
      }});
    }
    machines::append(steps, machines::install_cluster_files(node, key, text_, settings_));
    return steps;
  }

  machines::Runner& runner_;
  machines::Connector connector_;
  bool chooses_tolerance_;
  std::string guest_;  ///< the virtual machine for which it has chosen kToleranceOfGuests
  std::string text_;
  corosync_conf::Settings settings_;
  std::vector<std::unique_ptr<machines::Machine>> sessions_;
  std::unique_ptr<machines::Machine> qnetd_;
  std::vector<machines::NewNode> machines_;
};

}  // namespace

base::Result<int> create(const Invocation& invocation) {
  cli::Call& call = invocation.call;
  const bool plans_for_guest = call.has(change::kDryRun) && !call.has(kTolerate) && runs_on_guest();
  const auto tolerance =
      call.duration(kTolerate, plans_for_guest ? kToleranceOfGuests : machines::kUsualTolerance,
                    machines::kLeastTolerance, machines::kMostTolerance);
  if (!tolerance) return tolerance.error();
  if (call.value(kQdevice) == "") return {base::Errc::kUsage, "the host of --qdevice is empty"};
  const auto conf = make_conf({call.value(kName).value_or(""), invocation.words,
                               call.value(kQdevice).value_or(""), *tolerance});
  const auto settings = conf ? corosync_conf::parse(conf->text()) : conf.error();
  if (!settings) return settings.error();
  if (plans_for_guest) call.warn(choice_for_guest("This"));
  if (call.has(change::kDryRun)) return invocation.runner.show_conf(conf->text());
  Creation creation(invocation, conf->text(), *settings);
  const auto objections = creation.check();
  if (!objections) return objections.error();
  machines::Runner& runner = invocation.runner;
  if (!objections->empty() && !call.has(change::kForce)) return runner.refuse(*objections);
  if (auto done = creation.carry_out(); !done) return done.error();
  runner.say(base::cat("The cluster ", settings->cluster_name, " is running."));
  runner.say(base::cat("A node that is silent for ", text::duration_text(creation.tolerance()),
                       " counts as lost, even if it has only paused; see --tolerate."));
  if (call.has(kTolerate) && *tolerance != creation.tolerance()) {
    runner.say("An existing cluster keeps its timeouts. To change them, use systole cluster tune.");
  }
  if (!creation.guest().empty()) runner.say(choice_for_guest(creation.guest()));
  runner.say("Services start only when the cluster can fence; see systole fence --help.");
  runner.say(base::cat(facts::kFencingChoices, "."));
  return runner.finish();
}

}  // namespace systole::crmd::cluster_command
