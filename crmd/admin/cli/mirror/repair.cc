// systole mirror replace and discard.

#include <algorithm>
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/temporary.h"
#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/cli/mirror/owner_ids.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/disk.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/generations.h"
#include "crmd/admin/mirrors/link.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

/// One run of the command. The target is the node whose copy is given up.
class Repair {
 public:
  Repair(std::string name, machines::Machine& target, machines::Runner& runner)
      : name_(std::move(name)), target_(target), runner_(runner) {}

  /// It succeeds without the other node if the target has the resource file.
  base::Result<void> survey(machines::RunningCluster& cluster) {
    if (auto installed = mirrors::require_drbd(target_); !installed) return installed;
    keeper_error_ = {base::Errc::kNotFound,
                     base::cat("no other node has a mirror '", name_, "' with ", target_.name())};
    for (const corosync_conf::Node& node : cluster.settings().nodes) {
      if (node.name == target_.name()) continue;
      const auto other = cluster.session(node.name);
      const auto file = other ? (*other)->read(mirrors::resource_path(name_)) : other.error();
      if (!file) keeper_error_ = file.error();
      const std::string text = file.value_or({}).value_or("");
      if (mirrors::disk_in(text, node.name).empty() ||
          mirrors::disk_in(text, target_.name()).empty())
        continue;
      keeper_ = *other;
      text_ = text;
    }
    if (keeper_ == nullptr)
      text_ = target_.read(mirrors::resource_path(name_)).value_or({}).value_or("");
    return mirrors::disk_in(text_, target_.name()).empty() ? keeper_error_ : read_states();
  }

  /// The agents keep connecting copies that DRBD refuses as unrelated. During such an attempt, the
  /// link looks as if it were down, and then as if it were up.
  base::Result<void> await_attempt_to_connect() {
    // DRBD tries to connect every 10 s.
    constexpr std::chrono::seconds kLongestAttempt{15};
    base::Result<void> read;
    static_cast<void>(machines::retry(kLongestAttempt, [&]() -> base::Result<void> {
      if (state_.is_connecting() && keeper_state_.is_connecting()) read = read_states();
      if (!read || !state_.is_connecting() || !keeper_state_.is_connecting()) return {};
      return {base::Errc::kBusy, "the copies are connecting"};
    }));
    return read;
  }

  base::Result<void> check_source() const {
    if (keeper_ == nullptr) return keeper_error_;
    const std::string& disk = keeper_state_.disk;
    if (disk.empty() || disk == "UpToDate" || disk == "Consistent") return {};
    return {base::Errc::kUnsafe, base::cat("the copy on ", keeper_->name(), " is ", disk,
                                           ", so it cannot be the source for ", target_.name())};
  }

  base::Result<void> check_replacement(const std::string& path) {
    if (!path.empty() && !mirror::is_disk_path(path))
      return {base::Errc::kUsage, base::cat("'", path, "' is not the name of a disk in /dev")};
    const auto usual = mirrors::inspect_own_disk(target_, name_, text_);
    auto disk = path.empty() ? usual : mirrors::inspect_disk(target_, name_, path);
    if (!disk && path.empty()) {
      return {disk.error().code,
              base::cat(disk.error().message, "; add the name of the new disk to the command")};
    }
    if (!disk) return disk.error();
    disk_ = *std::move(disk);
    const base::Result<mirrors::Disk> source = inspect_source();
    has_source_ = source.ok();
    if (source) source_disk_ = *source;
    way_ = choose_way(usual && usual->facts.is_proven && usual->kernel_name == disk_.kernel_name,
                      source);
    if (way_ == Way::kAttach) return {};
    if (way_ == Way::kTakeBack && !has_disk()) return mirrors::require_sectors(disk_, disk_);
    if (!source) return source.error();
    if (state_.role == "Primary") {
      return {base::Errc::kBusy, base::cat("the service runs on ", target_.name(),
                                           "; first run: systole move ", name_)};
    }
    if (way_ == Way::kTakeBack) {
      return {base::Errc::kUnsafe, base::cat(target_.name(), " already has a copy of ", name_,
                                             ", and ", disk_.title, " may be an older one")};
    }
    base::Result<void> fits = require_expendable(disk_);
    if (fits) fits = mirrors::require_sectors(disk_, *source);
    if (!fits || disk_.size >= source->size) return fits;
    const std::uint64_t running_size = keeper_state_.size_kib << 10U;
    return mirrors::require_room(disk_, running_size != 0 ? running_size : source->mirror_size());
  }

  /// The ids of a node that serves are the right ones.
  void plan_ids(cli::Call& call, change::Plan& plan) const {
    if (!has_source_ || state_.role == "Primary") return;
    plan_owner_ids({keeper_, mirrors::device_in(text_), source_disk_}, target_, call, plan);
  }

  std::string replacement_text() const {
    if (way_ == Way::kAttach || (way_ == Way::kTakeBack && disk_.facts.is_proven))
      return base::cat(disk_.title, " is attached again, and keeps its data.");
    if (way_ == Way::kTakeBack) {
      return base::cat(disk_.title,
                       " is taken back with its data. It must not be a snapshot, "
                       "because DRBD may not notice that writes are missing.");
    }
    return base::cat(disk_.title,
                     way_ == Way::kNew ? " becomes a new copy" : " may be an older copy",
                     ", and gets all data from ", keeper_->name(), ".");
  }

  void add_objections(std::vector<std::string>& objections) const {
    if (way_ == Way::kTakeBack && disk_.facts.is_older) {
      objections.push_back(base::cat(disk_.title,
                                     " has gone back in time or was changed without DRBD, so "
                                     "writes can be lost; bring the other copy back first"));
    }
    if (way_ != Way::kRefill || !disk_.facts.has_own_writes) return;
    objections.push_back(
        base::cat(disk_.title, " may have writes that ", keeper_->name(), " lacks"));
  }

  base::Result<void> replace() {
    const mirrors::RepairPause own(target_, name_);
    std::optional<mirrors::RepairPause> other;
    if (has_source_) other.emplace(*keeper_, name_);
    return runner_.run(
        {{.description = way_ == Way::kTakeBack
                             ? base::cat("Taking ", disk_.title, " back.")
                             : base::cat("Writing DRBD's metadata to ", disk_.title, "."),
          .is_done = [this] { return way_ == Way::kAttach; },
          .run = [this] { return change_disk(); }},
         {.description = has_source_ ? "Connecting the disks." : "Attaching the disk.",
          .run = [this] { return connect_disks(); }}});
  }

  bool has_source() const { return has_source_; }

  /// Whether the disk is a copy that is current or is catching up.
  bool is_replaced() const {
    return way_ == Way::kAttach && state_.connection == "Connected" &&
           (state_.disk == "UpToDate" || state_.replication == "SyncTarget");
  }

  base::Result<void> check_split(bool has_split_brain) const {
    // In a split brain, the agent marks the copy that does not serve as outdated.
    if (has_split_brain && keeper_state_.disk == "Outdated") return {};
    if (auto usable = check_source(); !usable || has_differences()) return usable;
    std::string_view reason;
    if (state_.disk.empty() || keeper_state_.disk.empty()) {
      reason = "it is not running on both nodes";
    } else if (state_.connection == "StandAlone" || keeper_state_.connection == "StandAlone") {
      // DRBD gives up the connection when it finds a split brain.
      return {};
    } else {
      const bool is_up = state_.connection == "Connected" || state_.connection.starts_with("Sync");
      reason = is_up ? "it is connected" : "its link is down; repair that first";
    }
    return {base::Errc::kUnsafe, base::cat("the mirror ", name_, " has no split brain: ", reason)};
  }

  std::string loss_text() const {
    if (has_differences()) {
      return base::cat("The blocks that differ are overwritten on ", target_.name(),
                       " with those of ", keeper_->name(), ".");
    }
    return base::cat("All changes that only ", target_.name(),
                     " has are lost. It gets the data of ", keeper_->name(), ".");
  }

  /// The target must have been demoted.
  base::Result<void> discard() {
    return runner_.run(
        {{.description = base::cat("Discarding the changes of ", target_.name(), "."),
          .run = [this] { return resync_target(); }}});
  }

  base::Result<void> resync_target() {
    // If one copy has gone back in time, the agent prepares a full resync.
    static_cast<void>(mirrors::ask_agent(target_, name_, "discard"));
    const mirrors::RepairPause own(target_, name_);
    const mirrors::RepairPause other(*keeper_, name_);
    // Without a primary, a new connection would not begin a resync.
    if (has_differences() &&
        mirrors::read_drbd_state(*keeper_, name_).value_or({}).role != "Primary") {
      return mirrors::drbdadm(target_, name_, {"invalidate"});
    }
    // This fails if DRBD has already given up the connection. The next step reports any real fault.
    static_cast<void>(mirrors::drbdadm(target_, name_, {"disconnect"}));
    base::Result<void> done = mirrors::drbdadm(target_, name_, {"connect", "--discard-my-data"});
    if (done) done = mirrors::bring_up(*keeper_, name_);
    if (!done) return done;
    done = mirrors::await_connection(target_, name_);
    if (done || !is_refused_by_current_keeper()) return done;
    const auto lost = mirrors::read_generations(target_, name_);
    const auto kept = lost ? mirrors::read_generations(*keeper_, name_) : lost;
    if (!kept) return kept.error();
    if (!mirrors::are_unrelated(*lost, *kept)) {
      return {base::Errc::kUnreachable,
              base::cat("DRBD refuses to connect, but not because of the data, so the copy on ",
                        target_.name(), " is unchanged. Read dmesg, and compare ",
                        mirrors::resource_path(name_), " on both nodes")};
    }
    // DRBD cannot discard the changes of a copy that is too old to have a common generation.
    static_cast<void>(mirrors::drbdadm(target_, name_, {"disconnect"}));
    done = mirrors::tell_about_disk(target_, {"invalidate", name_});
    return done ? connect_both() : done;
  }

  /// The node that refuses first gives up, and the other may keep waiting for a connection. If the
  /// link is merely down, both wait.
  bool is_refused_by_current_keeper() const {
    const mirrors::DrbdState own = mirrors::read_drbd_state(target_, name_).value_or({});
    const mirrors::DrbdState kept = mirrors::read_drbd_state(*keeper_, name_).value_or({});
    return (own.connection == "StandAlone" || kept.connection == "StandAlone") &&
           kept.disk == "UpToDate";
  }

  /// A start without a disk has failed, and the cluster would wait before it tries again.
  base::Result<void> forget_failures(const std::string& clone) {
    if (clone.empty()) return {};
    return (keeper_ == nullptr ? target_ : *keeper_)
        .execute({{"crm_resource", "--refresh", "--resource", clone, "--node", target_.name()}});
  }

  /// Both sides of a split brain may have banned the other.
  void lift_ban_on_keeper(xml::Element configuration, const std::string& clone) const {
    for (xml::Element element : change::elements_in(configuration.first_child("constraints"))) {
      if (!element.is("expression") || element.attribute("value") != target_.name()) continue;
      xml::Element ban = element.parent().parent();
      if (ban.id().starts_with(model::kDrbdBanPrefix) && ban.attribute("rsc") == clone) {
        return ban.remove();
      }
    }
  }

  const std::string& target() const { return target_.name(); }

 private:
  base::Result<void> read_states() {
    const auto own = mirrors::read_drbd_state(target_, name_);
    if (!own) return own.error();
    state_ = *own;
    if (keeper_ == nullptr) return {};
    const auto kept = mirrors::read_drbd_state(*keeper_, name_);
    if (!kept) return kept.error();
    keeper_state_ = *kept;
    return {};
  }

  /// What `replace` does with the disk.
  enum class Way : std::uint8_t {
    kAttach,    ///< it is the node's copy already
    kTakeBack,  ///< it becomes that, with its data
    kRefill,    ///< it has the mirror's data, but of an unknown age
    kNew,
  };

  bool has_disk() const { return !state_.disk.empty() && state_.disk != "Diskless"; }

  base::Result<mirrors::Disk> inspect_source() const {
    if (auto usable = check_source(); !usable) return usable.error();
    auto disk = mirrors::inspect_own_disk(*keeper_, name_, text_);
    if (!disk || disk->facts.is_proven) return disk;
    return {base::Errc::kUnsafe, base::cat(disk->title, " has no copy of the mirror either")};
  }

  /// The UUID of the mirror's file system. If no node knows it, the user's choice decides.
  std::string file_system(const base::Result<mirrors::Disk>& source) const {
    if (source && !source->facts.file_system.empty()) return source->facts.file_system;
    for (machines::Machine* node : {keeper_, &target_}) {
      if (node == nullptr) continue;
      std::string uuid =
          mirror::parse_uuid_file(node->read(mirror::uuid_path(name_)).value_or({}).value_or(""));
      if (!uuid.empty()) return uuid;
    }
    const bool is_unclaimed = !source && disk_.facts.has_metadata && disk_.facts.owner.empty();
    return is_unclaimed ? disk_.facts.file_system : "";
  }

  Way choose_way(bool is_usual, const base::Result<mirrors::Disk>& source) const {
    if (!disk_.obstacle.empty() || (disk_.is_held_by_drbd && !is_usual)) return Way::kNew;
    if (disk_.is_held_by_drbd) return Way::kAttach;
    if (!disk_.is_copy_of(file_system(source))) return Way::kNew;
    if (is_usual) return Way::kAttach;
    // DRBD takes a snapshot for current if the copies have not parted since it was made.
    const bool can_refill = source && (keeper_state_.role == "Primary" ||
                                       (disk_.facts.is_older && keeper_state_.disk == "UpToDate"));
    return can_refill && !disk_.facts.is_proven ? Way::kRefill : Way::kTakeBack;
  }

  base::Result<void> require_expendable(const mirrors::Disk& disk) const {
    return way_ == Way::kNew ? mirrors::require_blank(disk)
                             : mirrors::require_blank_or_own(disk, disk_.facts.file_system);
  }

  base::Result<void> change_disk() {
    // The question may have been open for hours, so both copies are looked at again.
    const auto disk = mirrors::inspect_disk(target_, name_, disk_.path);
    base::Result<void> done = disk ? require_expendable(*disk) : disk.error();
    if (done && way_ == Way::kRefill &&
        mirrors::read_drbd_state(*keeper_, name_).value_or({}).disk != "UpToDate") {
      return {base::Errc::kUnsafe,
              base::cat("the copy on ", keeper_->name(), " is no longer current")};
    }
    if (done && has_disk()) done = mirrors::drbdadm(target_, name_, {"detach"});
    // With its name in the file, the agent could attach the disk before it has new metadata.
    if (done && way_ == Way::kRefill)
      done = mirrors::tell_about_disk(target_, {"reserve", name_, disk_.path});
    const std::string text = mirrors::with_disk(text_, target_.name(), disk_.path);
    if (done && keeper_ != nullptr) done = mirrors::write_resource_file(*keeper_, name_, text);
    if (done) done = mirrors::write_resource_file(target_, name_, text);
    if (!done) return done;
    return way_ == Way::kTakeBack ? mirrors::tell_about_disk(target_, {"claim", name_, disk_.path})
                                  : mirrors::create_copy(target_, name_, disk_.path);
  }

  base::Result<void> connect_disks() {
    const auto copied =
        keeper_ == nullptr ? base::Result<void>() : mirrors::copy_tunnel(*keeper_, target_, name_);
    if (!copied) return copied.error();
    // The agents connect the copies when both have a disk.
    if (keeper_ == nullptr || !has_source_)
      return state_.role.empty() ? base::Result<void>() : mirrors::bring_up(target_, name_);
    return connect_both();
  }

  base::Result<void> connect_both() {
    base::Result<void> done = mirrors::bring_up(*keeper_, name_);
    if (done) done = mirrors::bring_up(target_, name_);
    return done ? mirrors::await_connection(target_, name_) : done;
  }

  /// A verify has found them.
  bool has_differences() const { return state_.is_in_sync() && keeper_state_.out_of_sync_kib > 0; }

  std::string name_;
  machines::Machine& target_;
  machines::Runner& runner_;
  machines::Machine* keeper_ = nullptr;
  base::Error keeper_error_{};  ///< why there is no keeper
  std::string text_;
  mirrors::DrbdState state_;
  mirrors::DrbdState keeper_state_;
  mirrors::Disk disk_;
  mirrors::Disk source_disk_;
  Way way_ = Way::kNew;
  bool has_source_ = false;
};

constexpr std::string_view kCatchingUp =
    "The copy is catching up; systole status shows how far it is.";

bool has_fail_count(xml::Element cib, const std::string& clone, const std::string& node) {
  const auto resource = change::find_resource(cib.first_child("configuration"), clone);
  const xml::Element primitive = resource ? resource->first_child("primitive") : xml::Element();
  if (!primitive) return false;
  const std::string prefix = base::cat("fail-count-", primitive.id(), "#");
  return std::ranges::any_of(change::elements_in(cib), [&](xml::Element state) {
    return state.is("node_state") && state.attribute("uname") == node &&
           std::ranges::any_of(change::elements_in(state), [&](xml::Element pair) {
             return pair.attribute_or("name", "").starts_with(prefix);
           });
  });
}

base::Result<int> run_replace(const Invocation& invocation, Repair& repair,
                              const std::string& clone, const std::string& disk) {
  change::Application& application = invocation.application;
  if (auto checked = repair.check_replacement(disk); !checked) return checked.error();
  auto plan = application.plan({});
  if (!plan) return plan.error();
  plan->has_work =
      !repair.is_replaced() || has_fail_count(plan->cib.root(), clone, repair.target());
  if (plan->has_work) plan->warnings.push_back(repair.replacement_text());
  repair.add_objections(plan->objections);
  repair.plan_ids(invocation.call, *plan);
  plan->steps[change::Phase::kPreparation].emplace_back().run = [&] {
    base::Result<void> done = repair.replace();
    if (done) done = repair.forget_failures(clone);
    if (done && repair.has_source()) application.say(kCatchingUp);
    return done;
  };
  return application.complete(*std::move(plan));
}

base::Result<int> run_discard(change::Application& application, machines::Runner& runner,
                              Repair& repair, const std::string& clone) {
  if (clone.empty()) return {base::Errc::kNotFound, "no service of the cluster uses this mirror"};
  const auto ban =
      change::set_temporary(application.timeout(), clone,
                            {{.node = repair.target(), .is_ban = true, .promoted_role = true}});
  const auto edit = [&](xml::Element configuration) {
    repair.lift_ban_on_keeper(configuration, clone);
    return ban.edit(configuration);
  };
  auto plan = application.plan({.edit = edit});
  if (!plan) return plan.error();
  plan->is_temporary = plan->must_settle = true;
  // A loss of data needs the same consent as an interruption.
  plan->interrupts_otherwise = true;
  plan->warnings.push_back(repair.loss_text());
  change::Guardian guardian;
  guardian.add_to(*plan, application, clone);
  const auto moved = application.run(*std::move(plan), &runner);
  if (!moved) return moved.error();
  if (!*moved && application.verdict() != change::Verdict::kDiffers) {
    return application.finish();
  }
  if (auto done = repair.discard(); !done) return done.error();
  application.say(kCatchingUp);
  // LINBIT's agent withdraws the target's promotion score only at its next monitor.
  const auto forgotten = repair.forget_failures(clone);
  auto code =
      forgotten ? application.complete(change::set_temporary({}, clone, {})) : forgotten.error();
  if (code) guardian.dismiss();
  return code;
}

/// The id of the promotable clone; empty if the service has been removed.
std::string clone_of(const Invocation& invocation) {
  const auto mirror = mirrors::find_mirror(invocation.configuration, invocation.name);
  return mirror ? mirror->clone() : "";
}

base::Result<Repair> survey_repair(const Invocation& invocation) {
  const auto target = invocation.cluster.session(invocation.words[0]);
  if (!target) return target.error();
  Repair repair(invocation.name, **target, invocation.runner);
  if (auto surveyed = repair.survey(invocation.cluster); !surveyed) return surveyed.error();
  return repair;
}

bool reports_split_brain(const Invocation& invocation) {
  const auto own = invocation.cluster.own_session();
  const auto seen = own ? machines::observe(**own) : own.error();
  return seen && std::ranges::any_of(seen->view.mirror_copies, [&](const auto& copy) {
           return copy.mirror == invocation.name && copy.report && copy.report->has_split_brain;
         });
}

}  // namespace

base::Result<int> replace_copy(const Invocation& invocation) {
  auto repair = survey_repair(invocation);
  if (!repair) return repair.error();
  return run_replace(invocation, *repair, clone_of(invocation),
                     invocation.words.size() > 1 ? invocation.words[1] : "");
}

base::Result<int> discard_changes(const Invocation& invocation) {
  auto repair = survey_repair(invocation);
  base::Result<void> checked = repair ? repair->await_attempt_to_connect() : repair.error();
  if (checked) checked = repair->check_split(reports_split_brain(invocation));
  if (!checked) return checked.error();
  return run_discard(invocation.application, invocation.runner, *repair, clone_of(invocation));
}

}  // namespace systole::crmd::mirror_command
