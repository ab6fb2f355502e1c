#include <algorithm>
#include <memory>
#include <set>

#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/fences/devices.h"
#include "crmd/admin/fences/race.h"
#include "crmd/admin/machines/sbd.h"
#include "crmd/admin/machines/timeouts.h"
#include "lib/base/cib_duration.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cib/witness_scope.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::size_t kMostDisks = 3;
/// blkid found no signature.
constexpr int kBlank = 2;

/// One run of `fence add sbd`.
class SbdSetup {
 public:
  SbdSetup(machines::RunningCluster cluster, machines::Runner& runner, fences::Relation relation)
      : cluster_(std::move(cluster)),
        runner_(runner),
        relation_(relation),
        timeouts_(machines::derive_timeouts(machines::tolerance_of(cluster_.settings()),
                                            cluster_.settings())) {
    // The quorum device keeps its timeouts, which may differ from the derived ones.
    timeouts_.watchdog = machines::watchdog_needed(cluster_.settings());
    timeouts_.reset = 2 * timeouts_.watchdog;
  }

  base::Result<void> read_words(const std::vector<std::string>& words) {
    for (const std::string& word : words) {
      const bool is_watchdog = word.starts_with("watchdog=");
      const std::string path = is_watchdog ? word.substr(word.find('=') + 1) : word;
      // The paths go into a file that both systemd and shells read.
      if (!path.starts_with("/dev/") || base::shell_quote(path) != path ||
          path.find(',') != std::string::npos || std::ranges::count(disks_, path) > 0) {
        return {base::Errc::kUsage,
                base::cat("'", word, "' is not another disk in /dev, or watchdog=DEVICE")};
      }
      (is_watchdog ? watchdog_ : disks_.emplace_back()) = path;
    }
    if (disks_.size() > kMostDisks) return {base::Errc::kUsage, "sbd takes at most three disks"};
    if (disks_.empty() &&
        (cluster_.settings().nodes.size() < 2 || fences::has_race(cluster_.settings()))) {
      return {base::Errc::kUnsafe,
              base::cat(
                  "without a disk, sbd needs three nodes or a quorum device; name a shared disk. ",
                  facts::kFencingChoices)};
    }
    return {};
  }

  /// Changes nothing.
  base::Result<void> check() {
    const auto seen = cluster_.require_online();
    auto all = seen ? cluster_.sessions() : seen.error();
    if (!all) return all.error();
    if (disks_.empty() && cib::has_witness(seen->cib.document.root())) {
      return {base::Errc::kUnsafe,
              "sbd without a disk cannot be used beside a witness; first run: systole fence remove "
              "witness"};
    }
    all_ = *std::move(all);
    if (auto kept = keep_present_settings(); !kept) return kept;
    for (machines::Machine* node : all_) {
      if (auto usable = check_node(*node); !usable) return usable;
    }
    for (const std::string& disk : disks_) {
      if (auto usable = check_disk(disk); !usable) return usable;
    }
    auto metadata = disks_.empty() ? ocf::Metadata() : read_fence_metadata("fence_sbd");
    auto lacking = metadata ? machines::nodes_lacking(all_, settings()) : metadata.error();
    if (!lacking) return lacking.error();
    metadata_ = *std::move(metadata);
    restarted_ = *std::move(lacking);
    const std::vector<std::string> more = cluster_.objections_to_restart(*seen, restarted_);
    objections_.insert(objections_.end(), more.begin(), more.end());
    if (watchdog_ == "/dev/null")
      objections_.emplace_back("no watchdog would reset a node that hangs");
    return {};
  }

  base::Result<void> edit(xml::Element configuration) {
    fences::enable_fencing(configuration);
    Arrangement arrangement{{}, relation_};
    for (const corosync_conf::Node& node : cluster_.settings().nodes) {
      arrangement.cluster_nodes.push_back(node.name);
    }
    if (disks_.empty()) {
      constexpr std::string_view kProperty = "stonith-watchdog-timeout";
      const base::WatchdogTimeout present =
          base::parse_watchdog_timeout(cib::property_text(configuration.parent(), kProperty));
      if (present.wait(timeouts_.watchdog) < timeouts_.reset) {
        change::set_property(configuration, kProperty, base::cib_duration(timeouts_.reset));
      }
      return note(arrangement.add_watchdog(configuration));
    }
    // sbd(8) recommends twice msgwait.
    const std::chrono::seconds limit = std::max(2 * timeouts_.reset, std::chrono::seconds(60));
    fences::DevicePlan device{"fence-sbd", "fence_sbd", {}, {{"devices", base::join(disks_, ",")}}};
    device.parameters["power_timeout"] = base::cat(limit.count());
    for (const char* name : {"pcmk_reboot_timeout", "pcmk_off_timeout"}) {
      device.parameters[name] = base::cib_duration(limit);
    }
    device.targets = arrangement.cluster_nodes;
    // A cluster has one sbd, so other disks never make a second device. check() objects to them.
    if (const auto present = change::find_resource(configuration, device.id)) {
      change::set_value(*present, change::kInstance, "devices", device.parameters["devices"]);
    }
    if (auto added = note(arrangement.add_devices(configuration, {device}, metadata_)); !added)
      return added;
    fences::prevent_race(configuration, cluster_.settings());
    return {};
  }

  void review(change::Preview& preview) const {
    preview.objections = objections_;
    report(remarks_, preview);
    preview.interrupts_otherwise = !restarted_.empty();
    preview.has_work = preview.interrupts_otherwise || !blank_disks_.empty();
    for (const std::string& disk : blank_disks_) {
      preview.warnings.push_back(base::cat(disk, " is formatted for sbd."));
    }
    if (restarted_.empty()) return;
    if (disks_.empty()) {
      preview.warnings.push_back(
          base::cat("A node without quorum resets itself. A restart of the network switch that "
                    "takes more than about ",
                    timeouts_.watchdog.count(),
                    " s can therefore reset every node, and so can a pause of the machines."));
    }
    preview.warnings.push_back(base::cat("sbd starts with a watchdog timeout of ",
                                         timeouts_.watchdog.count(),
                                         " s. For that, one node after the other is restarted, and "
                                         "its services move."));
  }

  base::Result<void> prepare() {
    machines::Steps steps;
    steps.reserve(blank_disks_.size() + disks_.size());
    for (const std::string& disk : blank_disks_) {
      steps.push_back(
          machines::job_step(base::cat("Formatting ", disk, "."), *all_.back(),
                             {{"sbd", "-d", disk, "-1", base::cat(timeouts_.watchdog.count()), "-4",
                               base::cat(timeouts_.reset.count()), "create"}}));
    }
    for (const std::string& disk : disks_)
      steps.push_back(machines::passive_step([this, disk] { return expect_shared(disk); }));
    machines::append(steps, machines::roll_out_sbd(cluster_, restarted_, settings()));
    return runner_.run(steps);
  }

 private:
  base::Result<void> note(base::Result<Remarks> remarks) {
    if (!remarks) return remarks.error();
    remarks_ = *std::move(remarks);
    return {};
  }

  /// Keeps the nodes' watchdog unless another one was named, and a longer timeout. Objects to
  /// dropping a disk.
  base::Result<void> keep_present_settings() {
    std::set<std::string> watchdogs;
    std::set<std::string> dropped;
    for (machines::Machine* node : all_) {
      const auto text = node->read(facts::sbd_path());
      if (!text) return text.error();
      const auto present = facts::parse_sbd_settings(text->value_or(""));
      if (!present) {
        return {present.error().code,
                base::cat(facts::sbd_path(), " on ", node->name(), ": ", present.error().message)};
      }
      watchdogs.insert(present->watchdog_device);
      dropped.insert(present->devices.begin(), present->devices.end());
      timeouts_.watchdog = std::max(
          timeouts_.watchdog, std::chrono::ceil<std::chrono::seconds>(present->watchdog_timeout));
    }
    timeouts_.reset = std::max(timeouts_.reset, 2 * timeouts_.watchdog);
    for (const std::string& disk : disks_) dropped.erase(disk);
    for (const std::string& disk : dropped) objections_.push_back("sbd would stop using " + disk);
    if (!watchdog_.empty()) return {};
    if (watchdogs.size() != 1) {
      return {base::Errc::kUsage,
              "SBD_WATCHDOG_DEV differs between the nodes; give watchdog=DEVICE"};
    }
    watchdog_ = *watchdogs.begin();
    return {};
  }

  machines::Assignments settings() const {
    return {{"SBD_DEVICE", base::join(disks_, ";")},
            {"SBD_PACEMAKER", "yes"},
            {"SBD_WATCHDOG_DEV", watchdog_},
            {"SBD_WATCHDOG_TIMEOUT", base::cat(timeouts_.watchdog.count())}};
  }

  base::Result<void> check_node(machines::Machine& node) {
    const auto unit = node.check_agent({{"systemd", "", "sbd"}, "sbd"});
    if (!unit) return unit.error();
    if (unit->state != machines::AgentReport::State::kReady) {
      return {base::Errc::kNoSuchFile, base::cat(node.name(), " needs the package sbd")};
    }
    if (!disks_.empty()) {
      const auto agent = node.check_agent({{"stonith", "", "fence_sbd"}, "sbd"});
      if (!agent) return agent.error();
      if (agent->state == machines::AgentReport::State::kMissing) {
        objections_.push_back(base::cat(node.name(), ": ", agent->reason));
      }
    }
    if (const std::string& host = node.greeting()[2]; host != node.name() && !disks_.empty()) {
      objections_.push_back(base::cat("sbd would know ", node.name(), " by its host name ", host));
    }
    std::vector<std::pair<std::string, std::string>> tests = {{"-c", watchdog_}};
    for (const std::string& disk : disks_) tests.emplace_back("-b", disk);
    for (const auto& [kind, path] : tests) {
      const auto found = node.attempt({{"test", kind, path}});
      if (!found) return found.error();
      if (found->code == 0) continue;
      return {base::Errc::kNoSuchFile,
              base::cat(node.name(), " has no ", kind == "-b" ? "disk " : "watchdog ", path)};
    }
    return {};
  }

  /// A disk is either formatted for sbd, or blank on every node.
  base::Result<void> check_disk(const std::string& disk) {
    const auto dump = all_.back()->attempt({{"sbd", "-d", disk, "dump"}});
    if (!dump) return dump.error();
    if (const auto header = facts::parse_sbd_header(disk, dump->out)) {
      if (header->watchdog < timeouts_.watchdog || header->msgwait < 2 * header->watchdog) {
        objections_.push_back(base::cat("the timeouts in the header of ", disk, " are too short"));
      }
      timeouts_.reset =
          std::max(timeouts_.reset, std::chrono::ceil<std::chrono::seconds>(header->msgwait));
      return expect_shared(disk);
    }
    for (machines::Machine* node : all_) {
      const auto probe = node->attempt({{"blkid", "--probe", disk}});
      const auto start =
          probe ? node->attempt({{"cmp", "--bytes=1048576", disk, "/dev/zero"}}) : probe;
      if (!start) return start.error();
      if (probe->code == kBlank && start->code == 0) continue;
      return {
          base::Errc::kUnsafe,
          base::cat(
              disk, " on ", node->name(),
              " is not blank; choose a disk without a signature, whose first MiB has only zeros")};
    }
    blank_disks_.push_back(disk);
    return {};
  }

  /// The header has a UUID, so equal headers mean one disk.
  base::Result<void> expect_shared(const std::string& disk) {
    const auto own = all_.back()->run({{"sbd", "-d", disk, "dump"}});
    if (!own) return own.error();
    for (machines::Machine* node : all_) {
      if (node->run({{"sbd", "-d", disk, "dump"}}).value_or("") == *own) continue;
      return {base::Errc::kInvalidArgument,
              base::cat(disk, " is not the same disk on ", node->name(), " and ",
                        all_.back()->name(), "; use a name in /dev/disk/by-id")};
    }
    return {};
  }

  machines::RunningCluster cluster_;
  machines::Runner& runner_;
  fences::Relation relation_;
  machines::Timeouts timeouts_;
  std::string watchdog_;  ///< empty until it is given, or read from the nodes
  std::vector<std::string> disks_;
  std::vector<std::string> blank_disks_;
  ocf::Metadata metadata_;
  std::vector<machines::Machine*> all_;
  std::vector<machines::Machine*> restarted_;
  std::vector<std::string> objections_;
  Remarks remarks_;  ///< of the last edit
};

}  // namespace

base::Result<change::Plan> add_sbd(const Addition& addition) {
  if (!addition.application.source().is_local()) {
    return {base::Errc::kUsage, "sbd can be set up only on a node of the running cluster"};
  }
  for (const cli::CommandOption& option : {kPasswordFile, kSecret, kDelay}) {
    if (addition.call.has(option))
      return {base::Errc::kUsage, base::cat("sbd does not take --", option.name)};
  }
  auto cluster = machines::RunningCluster::open(addition.call);
  if (!cluster) return cluster.error();
  const auto setup =
      std::make_shared<SbdSetup>(*std::move(cluster), addition.runner, addition.relation);
  base::Result<void> usable = setup->read_words(addition.words);
  if (usable) usable = setup->check();
  if (!usable) return usable.error();
  auto plan =
      addition.application.plan({.edit = [setup](xml::Element root) { return setup->edit(root); }});
  if (!plan) return plan;
  setup->review(*plan);
  plan->steps[change::Phase::kPreparation] = {
      machines::passive_step([setup] { return setup->prepare(); })};
  return plan;
}

}  // namespace systole::crmd::fence_command
