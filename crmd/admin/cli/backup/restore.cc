#include <sys/mman.h>

#include <algorithm>

#include "crmd/admin/backups/archive.h"
#include "crmd/admin/backups/present_witness.h"
#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/recorded_values.h"
#include "crmd/admin/change/temporary.h"
#include "crmd/admin/machines/corosync_key.h"
#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/services/kind.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"
#include "lib/corosync_conf/parse.h"
#include "lib/process/file.h"

namespace systole::crmd::restore_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::NewNode;

constexpr std::string_view kRestoreHelp =
    "Brings back the cluster of a file from 'systole backup'. Run it on one of the nodes. New\n"
    "machines need the names and addresses of the old ones, and the packages of Systole and of\n"
    "your services. The command writes their files, starts the cluster, and applies the\n"
    "configuration. In a running cluster, it restores the files except corosync.conf, and shows\n"
    "the plan for the configuration. It never writes to a data disk.\n"
    "\n"
    "Example:\n"
    "  Rebuild a cluster on new machines:\n"
    "    systole restore cluster.tar.gz\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

constexpr std::size_t kPathsShown = 8;

/// One run of the command.
class Restoration {
 public:
  Restoration(cli::Call& call, machines::Runner& runner, backups::Backup backup, xml::Document cib)
      : call_(call),
        runner_(runner),
        connector_(call),
        backup_(std::move(backup)),
        cib_(std::move(cib)) {}

  /// Changes nothing.
  Result<void> check() {
    conf_ = services::content_of(backup_.nodes.front().files, machines::kConfPath);
    auto settings = corosync_conf::parse(conf_);
    if (!settings || settings->nodes.size() != backup_.nodes.size()) {
      return {Errc::kDigestMismatch, "the archive has no corosync.conf for its nodes"};
    }
    settings_ = *std::move(settings);
    if (std::ranges::none_of(settings_.nodes, machines::is_this_machine)) {
      return {Errc::kNotFound, cat("this machine is not a node of the backup; run the command on ",
                                   backup_.nodes.front().name, ", with its old name and address")};
    }
    for (std::size_t i = 0; i < backup_.nodes.size(); ++i) {
      settings_.nodes[i].name = backup_.nodes[i].name;
      if (auto checked = check_node(settings_.nodes[i], backup_.nodes[i]); !checked) return checked;
    }
    if (auto found = find_pending_files(); !found) return found;
    if (is_running()) return {};
    if (has_other_conf_) {
      return {Errc::kExists,
              "the running nodes have a newer corosync.conf; bring the others back with systole "
              "cluster add or start"};
    }
    const auto more = machines::check_machines(machines_);
    if (!more) return more.error();
    objections_.insert(objections_.end(), more->begin(), more->end());
    return {};
  }

  bool is_running() const {
    return std::ranges::count(machines_, NewNode::State::kRunning, &NewNode::state) ==
           std::ssize(machines_);
  }

  /// For machines that are not running. Returns an exit code if the command ends here.
  Result<std::optional<int>> start_cluster() {
    for (const std::string& sentence : describe()) runner_.say(sentence);
    if (!objections_.empty() && !call_.has(change::kForce))
      return std::optional(runner_.refuse(objections_));
    if (call_.has(change::kDryRun)) return std::optional(runner_.finish() + 2);
    Result<void> done;
    if (!call_.has(change::kYes))
      done = change::confirm("Write these files, and start the cluster?");
    if (done) done = write_files();
    std::vector<machines::Machine*> all(machines_.size());
    std::ranges::transform(machines_, all.begin(), &NewNode::session);
    if (done) done = runner_.run({machines::start_nodes(all, settings_)});
    if (!done) return done.error();
    objections_.clear();
    has_started_ = true;
    return std::optional<int>();
  }

  Result<int> apply(change::Application& application) {
    const process::UniqueFd file(::memfd_create("configuration", MFD_CLOEXEC));
    xml::Document wanted = cib_.clone();
    const xml::Element configuration = wanted.root().first_child("configuration");
    change::remove_all_temporary(configuration);
    change::remove_recorded_values(configuration);
    for (const std::string_view name :
         {"cib-last-written", "remote-tls-port", "remote-clear-port"}) {
      wanted.root().remove_attribute(name);
    }
    if (!file || !process::write_all(file.get(), wanted.indented())) {
      return process::system_error("write the configuration", errno);
    }
    auto plan = application.plan(
        {.file = cat("/proc/self/fd/", file.get()), .ends_omitted_maintenance = true});
    if (!plan) return plan.error();
    plan->object(objections_);
    machines::UnitNames returning = machines::managed_units(configuration);
    for (const std::string& unit : machines::managed_units(plan->cib.root())) returning.erase(unit);
    for (const std::string& unit : returning)
      plan->warnings.push_back(cat(unit, " is stopped and disabled on all nodes first."));
    plan->has_work =
        std::ranges::any_of(pending_, [](const auto& files) { return !files.empty(); });
    if (plan->has_work) std::ranges::copy(describe(), std::back_inserter(plan->warnings));
    plan->has_work = plan->has_work || has_started_;
    change::object_to_unordered_stops(*plan, "first use systole stop");
    plan->steps[change::Phase::kPreparation].emplace_back().run = [&] {
      Result<void> done = write_files();
      for (const NewNode& machine : machines_) {
        // An earlier run may have written the units' files, and failed before this.
        if (done && !returning.empty())
          done = machine.session->execute({{"systemctl", "daemon-reload"}});
        if (done) done = machines::disable_units(*machine.session, returning, runner_);
      }
      return done ? restore_ports() : done;
    };
    return application.complete(*std::move(plan), &runner_);
  }

 private:
  bool has_same_names(const std::string& conf) const {
    const auto present = corosync_conf::parse(conf);
    const auto name = &corosync_conf::Node::name;
    return present && present->cluster_name == settings_.cluster_name &&
           std::ranges::all_of(settings_.nodes, [&](const corosync_conf::Node& node) {
             return std::ranges::count(present->nodes, node.name, name) > 0;
           });
  }

  /// A running node belongs to the backup's cluster if it has the same key, or the same names for
  /// the cluster and its nodes, whatever else has changed since.
  Result<NewNode::State> find_state(machines::Machine& node, const backups::SavedNode& saved) {
    const auto key = node.read(machines::kKeyPath);
    const auto conf = key ? node.read(machines::kConfPath) : key;
    const auto runs = conf ? machines::is_active(node, "pacemaker") : conf.error();
    if (!runs) return runs.error();
    if (*runs && (*key == services::content_of(saved.files, machines::kKeyPath) ||
                  has_same_names(conf->value_or("")))) {
      has_other_conf_ = has_other_conf_ || *conf != conf_;
      return NewNode::State::kRunning;
    }
    return machines::inspect(node, conf_, settings_);
  }

  Result<void> check_node(const corosync_conf::Node& node, const backups::SavedNode& saved) {
    runner_.say(cat("Checking ", node.name, "."));
    auto session = connector_.connect(node);
    const auto state = session ? find_state(**session, saved) : session.error();
    if (!state) return state.error();
    machines_.push_back({node, session->get(), *state});
    sessions_.push_back(*std::move(session));

    return *state == NewNode::State::kRunning ? Result<void>()
                                              : check_packages(*sessions_.back(), saved);
  }

  /// If the running nodes have got a new key since the backup, it takes the place of the saved one.
  /// With the old key, a node could not join them.
  Result<void> keep_newer_key() {
    const std::string path = machines::key_path(machines::ConfSection::read(conf_).value_or({}));
    std::string newer;
    for (const NewNode& machine : machines_) {
      if (machine.state != NewNode::State::kRunning) continue;
      const auto key = machine.session->read(path);
      if (!key) return key.error();
      if (*key == services::content_of(backup_.nodes.front().files, path)) return {};
      newer = key->value_or(newer);
    }
    if (newer.empty()) return {};
    runner_.say(
        "Corosync's key has been replaced since the backup. The cluster keeps the new one.");
    for (backups::SavedNode& node : backup_.nodes) {
      for (services::StoredFile& file : node.files) {
        if (file.info.path != path) continue;
        file.content = newer;
        file.info.digest = base::md5_hex(newer);
      }
    }
    return {};
  }

  Result<void> find_pending_files() {
    if (auto kept = keep_newer_key(); !kept) return kept;
    for (std::size_t i = 0; i < machines_.size(); ++i) {
      const NewNode& machine = machines_[i];
      auto files = services::files_to_write(*machine.session, backup_.nodes[i].files, runner_);
      if (!files) return files.error();
      // Since the backup, a mirror's disk may have been replaced, and a certificate renewed.
      std::erase_if(*files, [&](const services::StoredFile& file) {
        const std::string& path = file.info.path;
        const bool is_of_mirror =
            path.starts_with("/etc/drbd.d/") &&
            (path.ends_with(".res") || path.ends_with(".uuid") || path.ends_with(".tunnel"));
        return machine.state == NewNode::State::kRunning &&
               (is_of_mirror || observer::is_certificate(path)) &&
               machine.session->read(path).value_or({});
      });
      pending_.push_back(*std::move(files));
    }
    const auto has_witness = backups::keep_present_witness(machines_, pending_);
    if (!has_witness) return has_witness.error();
    if (!*has_witness && cib::has_witness(cib_.root())) {
      runner_.say(
          "The witness is not restored, because it needs a new record. Afterwards, run: systole "
          "fence add witness HOST");
    }
    return {};
  }

  Result<void> check_packages(machines::Machine& node, const backups::SavedNode& saved) {
    std::vector<ocf::AgentName> agents;
    if (saved.runs_sbd) agents.push_back({"systemd", "", "sbd"});
    for (const xml::Element element : change::elements_in(cib_.root())) {
      const ocf::AgentName agent = change::agent_of(element);
      const bool is_program = !agent.type.empty() && !agent.standard.empty() &&
                              agent.type != "remote" &&
                              (agent.standard != "stonith" || agent.type.starts_with("fence_"));
      if (is_program && !element.parent().is("bundle") && std::ranges::count(agents, agent) == 0)
        agents.push_back(agent);
    }
    for (const ocf::AgentName& agent : agents) {
      const machines::UnitNames units = machines::units_of_agent(agent);
      const std::string path = ocf::agent_path(agent).value_or(
          units.empty() ? "" : "/etc/systemd/system/" + *units.begin());
      if (!services::content_of(saved.files, path).empty()) continue;
      const auto report = node.check_agent({agent, "restore"});
      if (!report) return report.error();
      if (report->state != machines::AgentReport::State::kMissing) continue;
      objections_.push_back(cat("on ", node.name(), ", ", report->reason));
    }
    return {};
  }

  std::vector<std::string> describe() const {
    std::vector<std::string> sentences = {cat("The backup is from ", backup_.time, ".")};
    for (std::size_t i = 0; i < machines_.size(); ++i) {
      std::vector<std::string> paths;
      for (const services::StoredFile& file : pending_[i]) {
        if (file.info.kind != machines::FileInfo::Kind::kFolder) paths.push_back(file.info.path);
      }
      if (machines_[i].state == NewNode::State::kUnused)
        paths.insert(paths.begin(), machines::kConfPath);
      const std::size_t more = paths.size() - std::min(paths.size(), kPathsShown);
      paths.resize(paths.size() - more);
      if (paths.empty()) continue;
      sentences.push_back(cat(machines_[i].node.name, " gets ", base::join(paths, ", "),
                              more > 0 ? cat(" and ", more, " more files.") : "."));
    }
    return sentences;
  }

  /// corosync.conf comes last, because it tells a later run that the machine is complete.
  Result<void> write_node(const NewNode& machine, const backups::SavedNode& saved,
                          const services::StoredFiles& files) {
    machines::Machine& node = *machine.session;
    if (machine.state == NewNode::State::kRunning)
      return services::write_files(node, files, runner_);
    const xml::Element configuration = cib_.root().first_child("configuration");
    machines::Steps steps = {
        machines::clear_step(cat("Preparing ", node.name(), "."), machine),
        machines::passive_step([&] { return services::write_files(node, files, runner_); }),
        machines::passive_step(
            [&] { return services::release_resources(node, configuration, runner_); }),
        machines::passive_step(
            [&] { return machines::complete_conditions(node, configuration, runner_); })};
    if (saved.runs_sbd)
      steps.push_back(machines::job_step("", node, {{"systemctl", "enable", "sbd"}}));
    machines::append(steps, machines::install_cluster_files(node, "", conf_, settings_));
    return runner_.run(steps);
  }

  Result<void> write_files() {
    for (std::size_t i = 0; i < machines_.size(); ++i) {
      if (auto done = write_node(machines_[i], backup_.nodes[i], pending_[i]); !done) return done;
      machines_[i].state = NewNode::State::kRunning;
      pending_[i].clear();
    }
    return {};
  }

  /// These are attributes of the CIB, and no part of its configuration.
  Result<void> restore_ports() {
    const xml::Document change = xml::Document::create("cib");
    bool has_port = false;
    for (const std::string_view name : {"remote-tls-port", "remote-clear-port"}) {
      const auto port = cib_.root().attribute(name);
      if (port) change.root().set_attribute(name, *port);
      has_port = has_port || port.has_value();
    }
    if (!has_port) return {};
    return sessions_.front()->execute({{"cibadmin", "--modify", "--xml-text", change.compact()}});
  }

  cli::Call& call_;
  machines::Runner& runner_;
  machines::Connector connector_;
  backups::Backup backup_;
  xml::Document cib_;
  std::string conf_;
  corosync_conf::Settings settings_;
  // These three are in the order of the backup's nodes.
  std::vector<std::unique_ptr<machines::Machine>> sessions_;
  std::vector<NewNode> machines_;
  std::vector<services::StoredFiles> pending_;
  std::vector<std::string> objections_;
  bool has_started_ = false;
  bool has_other_conf_ = false;
};

Result<int> restore(cli::Call& call, machines::Runner& runner) {
  if (call.arguments().empty()) return {Errc::kUsage, "name the file of the backup"};
  auto application = change::Application::open(call);
  if (application && !application->source().is_local()) {
    return {Errc::kUsage, "this command changes real machines; run it on a node"};
  }
  auto saved = application ? backups::read_archive(call.arguments().front()) : application.error();
  auto cib = saved ? xml::Document::parse(saved->cib) : saved.error();
  if (!cib) return cib.error();
  Restoration restoration(call, runner, *std::move(saved), *std::move(cib));
  if (auto checked = restoration.check(); !checked) return checked.error();
  if (!restoration.is_running()) {
    const auto ended = restoration.start_cluster();
    if (!ended) return ended.error();
    if (ended->has_value()) return ended->value_or(0);
  }
  return restoration.apply(*application);
}

Result<int> run_restore(cli::Call& call) {
  machines::Runner runner(call);
  const auto code = restore(call, runner);
  return code ? code : runner.explain(code.error());
}

}  // namespace

cli::Command command() {
  return {.name = "restore",
          .summary = "bring a cluster back from a backup, also on new machines",
          .usage = "FILE",
          .max_arguments = 1,
          .options = change::with_verb_options({machines::kSshUser}),
          .help = kRestoreHelp,
          .run = run_restore};
}

}  // namespace systole::crmd::restore_command
