#include "crmd/admin/mirrors/lone_copy.h"

#include <algorithm>

#include <thread>
#include "crmd/admin/change/application.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/drbd.h"
#include "lib/base/strings.h"
#include "lib/model/mirror_report.h"
#include "lib/process/boot_clock.h"
#include "lib/witness/board.h"
#include "policy/status/node_named.h"

namespace systole::crmd::mirrors {
namespace {

using Data = LoneCopy::Data;

/// For the cluster to probe its resources and start the agent.
constexpr std::chrono::minutes kStartTimeout{2};

std::string risk_text(const LoneCopy& copy, bool is_forced) {
  const std::string& peer = copy.peer;
  switch (copy.data) {
    case Data::kComplete:
      return "has every completed write.";
    case Data::kWasPrimary:
      return base::cat("was serving when its node went down. Writes are lost only if ", peer,
                       " has served since then.");
    case Data::kWasStandby:
      return base::cat("has all writes up to its last contact with ", peer, ". Writes are lost if ",
                       peer, " went on serving after that.");
    case Data::kOutdated:
      return base::cat("is outdated, because ", peer, " went on without it. ",
                       is_forced ? "All writes since then are lost."
                                 : "Its service stays down. To start it and lose all writes since "
                                   "then, add --force.");
    case Data::kHalfCopied:
      return base::cat("is half copied and cannot be used. Its service stays down until ", peer,
                       " returns.");
    case Data::kUnreadable:
      break;
  }
  return "cannot be read, so this command does not start its service.";
}

/// `drbdadm primary --force` would drop the generation that the two copies have in common. The
/// peer would then be refused even if it has no writes of its own.
base::Result<void> clear_outdated_flag(machines::Machine& node, const std::string& name) {
  const RepairPause pause(node, name);
  // A resync that began meanwhile would leave a half-copied disk. This fails without a connection.
  static_cast<void>(drbdadm(node, name, {"disconnect", "--force"}));
  const auto state = read_drbd_state(node, name);
  if (!state) return state.error();
  if (state->disk != "Outdated") return {};
  base::Result<void> done = drbdadm(node, name, {"detach"});
  if (done) done = drbdadm(node, name, {"apply-al"});
  if (done) done = drbdadm(node, name + "/0", {"--", "--force", ":::::1", "set-gi"});
  return done ? drbdadm(node, name, {"attach"}) : done;
}

base::Result<void> give_consent(machines::Machine& node, const LoneCopy& copy) {
  base::Result<void> done = machines::retry(kStartTimeout, [&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    return ask_agent(node, copy.mirror, "ping");
  });
  if (!done) {
    return {done.error().code, base::cat("the cluster has not started the mirror ", copy.mirror,
                                         " on ", copy.node, "; see systole status")};
  }
  if (copy.data == Data::kOutdated) done = clear_outdated_flag(node, copy.mirror);
  if (!done || ask_agent(node, copy.mirror, "consent")) return done;
  return {base::Errc::kBusy, base::cat("the state of the mirror ", copy.mirror,
                                       " has changed meanwhile; see systole mirror status")};
}

}  // namespace

Data judge_with_witness(Data metadata, std::string_view mirror,
                        const model::WitnessReport& report) {
  if (metadata >= Data::kOutdated) return metadata;
  if (!report.is_listed(mirror)) return Data::kOutdated;
  if (report.trouble.empty()) return Data::kComplete;
  // The peer may have been allowed to write alone since this copy last did.
  return metadata == Data::kComplete ? Data::kWasPrimary : metadata;
}

Data judge_metadata(std::string_view identifiers) {
  // Four UUIDs come before the flags; see `drbdadm show-gi`.
  enum Flag : std::uint8_t { kIntact = 4, kUpToDate, kPrimary, kPeerOutdated = 9, kCrashedPrimary };
  const std::vector<std::string_view> fields = base::split(base::trim(identifiers), ":");
  if (fields.size() <= kCrashedPrimary) return Data::kUnreadable;
  const auto has = [&](Flag flag) { return fields[flag] == "1"; };
  if (!has(kIntact)) return Data::kHalfCopied;
  if (!has(kUpToDate)) return Data::kOutdated;
  if (has(kPeerOutdated)) return Data::kComplete;
  return has(kPrimary) || has(kCrashedPrimary) ? Data::kWasPrimary : Data::kWasStandby;
}

Data read_copy(machines::Machine& node, const std::string& mirror) {
  // Without quorum, the cluster has not started DRBD.
  if (!node.execute({{"modprobe", "drbd"}})) return Data::kUnreadable;
  // The flags of another disk could let this node start alone.
  if (!tell_about_disk(node, {"find", mirror})) return Data::kUnreadable;
  return judge_metadata(read_generations(node, mirror).value_or(""));
}

std::string risk_sentence(const LoneCopy& copy, bool is_forced) {
  return base::cat("The copy of the mirror ", copy.mirror, " on ", copy.node, " ",
                   risk_text(copy, is_forced));
}

base::Result<machines::RunningCluster*> LoneCopies::cluster() {
  if (cluster_) return &*cluster_;
  auto opened = machines::RunningCluster::open(call_);
  if (!opened) return opened.error();
  return &cluster_.emplace(*std::move(opened));
}

base::Result<machines::Machine*> LoneCopies::session(const std::string& node) {
  const auto opened = cluster();
  return opened ? (*opened)->session(node) : opened.error();
}

Data LoneCopies::read_metadata(const LoneCopy& copy) {
  const auto node = session(copy.node);
  return node ? read_copy(**node, copy.mirror) : Data::kUnreadable;
}

void LoneCopies::survey(const std::vector<std::string>& absent) {
  copies_.clear();
  const auto cib = facts::Source().read_cib();
  if (!cib) return;
  const policy::Plan plan = policy::plan(*cib->snapshot);
  const auto is_absent = [&](const std::string& name) {
    return std::ranges::any_of(
        absent, [&](const std::string& each) { return base::equal_ignoring_case(each, name); });
  };
  const auto is_here = [&](const std::string& name) {
    const auto opened = cluster();
    const corosync_conf::Node* node = opened ? (*opened)->find(name) : nullptr;
    return node != nullptr && machines::is_this_machine(*node);
  };
  const std::optional<witness::Board> board = witness::BoardReader().read();
  const model::WitnessReport guard =
      board.value_or(witness::Board()).current_report(process::time_since_boot());
  for (ConfiguredMirror& mirror : find_mirrors(cib->document.root().first_child("configuration"))) {
    std::vector<std::string>& names = mirror.nodes;
    if (names.size() != 2 || change::is_disabled(mirror.primitive.parent())) continue;
    if (absent.empty() ? is_here(names[1]) : is_absent(names[0])) std::swap(names[0], names[1]);
    const auto id = policy::node_named(*plan.status, names[0]);
    if (!id || is_absent(names[0]) || plan.status->node(*id).standby) continue;
    const auto& attributes = plan.status->node(*id).attributes;
    const model::MirrorReport report =
        model::parse_mirror_report(
            attributes.value_or(base::cat(model::kMirrorReportPrefix, mirror.name), ""))
            .value_or(model::MirrorReport());
    if (absent.empty() ? !report.needs_consent || !is_here(names[0]) : !is_absent(names[1]))
      continue;
    LoneCopy copy{mirror.name, names[0], names[1], Data::kComplete};
    // Without a witness, the score proves an open takeover window. With one, it only lets the
    // cluster try.
    if (board || !attributes.find(base::cat("master-", mirror.primitive.id())))
      copy.data = read_metadata(copy);
    // After a split brain, each copy says that the other is outdated.
    if (report.needs_consent && copy.data == Data::kComplete) copy.data = Data::kOutdated;
    if (board && (!report.needs_consent || !guard.is_listed(mirror.name)))
      copy.data = judge_with_witness(copy.data, mirror.name, guard);
    copies_.push_back(std::move(copy));
  }
}

std::size_t LoneCopies::complete_copies() const {
  return static_cast<std::size_t>(std::ranges::count(copies_, Data::kComplete, &LoneCopy::data));
}

void LoneCopies::explain(machines::Runner& runner) const {
  for (const LoneCopy& copy : copies_) runner.say(risk_sentence(copy, call_.has(change::kForce)));
}

bool LoneCopies::gets_consent(const LoneCopy& copy) const {
  return copy.data == Data::kWasPrimary || copy.data == Data::kWasStandby ||
         (copy.data == Data::kOutdated && call_.has(change::kForce));
}

bool LoneCopies::risks_writes() const {
  return std::ranges::any_of(copies_, [&](const LoneCopy& copy) { return gets_consent(copy); });
}

base::Result<void> LoneCopies::require_all_started() const {
  std::vector<std::string> names;
  for (const LoneCopy& copy : copies_) {
    if (copy.data != Data::kComplete && (is_declined_ || !gets_consent(copy)))
      names.push_back(copy.mirror);
  }
  if (names.empty()) return {};
  return {base::Errc::kUnsafe,
          base::cat("these mirrored services stay down: ", base::join(names, ", "))};
}

base::Result<void> LoneCopies::start(machines::Runner& runner) {
  base::Result<void> result;
  for (const LoneCopy& copy : copies_) {
    if (is_declined_ || !gets_consent(copy)) continue;
    const auto consent = [&]() -> base::Result<void> {
      const auto node = session(copy.node);
      return node ? give_consent(**node, copy) : node.error();
    };
    // One mirror's failure must not keep the others from starting.
    const auto done = runner.run(
        {{.description = base::cat("Starting ", copy.mirror, " from the copy on ", copy.node, "."),
          .run = consent}});
    if (!done) result = done;
  }
  return result;
}

}  // namespace systole::crmd::mirrors
