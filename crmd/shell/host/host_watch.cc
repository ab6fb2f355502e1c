#include "crmd/shell/host/host_watch.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "crmd/core/interlock/ledger.h"
#include "crmd/shell/host/marker_set.h"
#include "crmd/shell/host/own_attributes.h"
#include "lib/base/log.h"
#include "lib/cib/document.h"
#include "lib/cib/group_mounts.h"
#include "lib/model/agent_traits.h"
#include "lib/model/carrier.h"
#include "lib/model/pauses.h"
#include "lib/model/start_condition.h"
#include "lib/model/unit_restarts.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/unit_name.h"
#include "lib/process/file.h"

namespace systole::crmd {
namespace {

/// A unit that has just been stopped, or is about to be probed, is not reported in this time.
constexpr std::chrono::seconds kHostReviewDelay{1};

bool has_claim_on(const interlock::Ledger& ledger, const std::string& node, const std::string& id) {
  const interlock::Claim* const claim = find_claim(ledger, {node, id});
  return claim != nullptr && claim->level != interlock::Level::kNone;
}

/// The maintenance of a standby does not concern a service that another node runs.
bool is_left_to_people(const interlock::Ledger& ledger, const std::string& id) {
  const auto runs_it_managed = [&](const auto& row) {
    return !ledger.rules.nodes_in_maintenance.contains(row.first) &&
           has_claim_on(ledger, row.first, id);
  };
  return ledger.rules.of(id).unmanaged ||
         (ledger.rules.nodes_in_maintenance.contains(ledger.own.name) && ledger.whole &&
          std::ranges::none_of(ledger.rows, runs_it_managed));
}

}  // namespace

HostWatch::HostWatch(Context context)
    : context_(std::move(context)), active_(context_.loop, [this] { note_unit_change(); }) {}

HostWatch::~HostWatch() {
  replace_markers(context_.marker_folder, model::kPermitPrefix, {});
  unlink(base::cat(context_.marker_folder, "/", observer::kUnitListFile).c_str());
}

void HostWatch::note_change() {
  if (context_.controller.synchronized()) read_configuration();
  if (!units_.empty() || !has_lasting_permits_) review_later();
}

/// The end of a restart is published at once, because the status shows the service as down.
void HostWatch::note_unit_change() {
  review_later();
  if (restarting_.empty() || !context_.controller.synchronized()) return;
  const Names present = restarting_resources();
  std::erase_if(restarting_, [&](const std::string& id) { return !present.contains(id); });
  publish(model::kRestartingAttribute, restarting_);
}

void HostWatch::review_later() {
  if (review_.pending()) return;
  review_ = context_.loop.call_after(kHostReviewDelay, [this] {
    review_.cancel();
    review();
  });
}

void HostWatch::read_configuration() {
  const xml::Element root = context_.controller.document().root();
  const std::string version = configuration_version(root);
  if (std::exchange(configuration_version_, version) == version) return;
  units_.clear();
  Names units;
  Names unmanaged_addresses;
  for (const auto& [id, rule] : context_.controller.ledger().rules.resources) {
    const model::AgentTraits traits = model::traits_of(rule.agent);
    if (rule.unmanaged && traits.is_native && traits.is(model::AgentRole::kAddress))
      unmanaged_addresses.insert(id);
    if (rule.bundled ||
        ocf::resolved_standard({rule.agent.standard, "", rule.agent.type}) != "systemd")
      continue;
    units.insert(units_[id] = ocf::unit_name(rule.agent.type));
  }
  mounts_ = cib::mounts_before_members(units.empty() ? xml::Element()
                                                     : root.first_child("configuration"));
  listed_ = units.empty() ? observer::UnitList()
                          : observer::list_units(root.first_child("configuration"));
  addresses_ = cib::addresses_before_checks(root.first_child("configuration"));
  replace_markers(context_.marker_folder, model::kUnmanagedAddressPrefix,
                  std::move(unmanaged_addresses));
  active_.follow(std::move(units));
  mark_maintenance();
  has_lasting_permits_ = false;
  permit_unmanaged_units();
  give_list_to_observer();
}

/// Like permit_unmanaged_units(), this trusts only the configuration of a partition with quorum.
void HostWatch::give_list_to_observer() {
  if (!context_.controller.quorate()) return;
  const interlock::Ledger& ledger = context_.controller.ledger();
  observer::UnitList list = listed_;
  for (observer::ListedUnit& each : list) {
    if (each.kind != observer::ListedUnit::Kind::kManaged) continue;
    if (is_left_to_people(ledger, each.resource) ||
        !ledger.rules.of(each.resource).is_discovered_on(ledger.own.name))
      each.kind = observer::ListedUnit::Kind::kUnmanaged;
  }
  if (given_list_ == list) return;
  const auto written =
      process::replace_file(base::cat(context_.marker_folder, "/", observer::kUnitListFile),
                            observer::unit_list_text(list), {.mode = 0644});
  if (!written) return base::log(base::LogLevel::kInfo, written.error().message, ", ignoring");
  given_list_ = std::move(list);
}

void HostWatch::mark_maintenance() {
  Names lifted;
  for (const auto& [id, unit] : units_) {
    if (is_left_to_people(context_.controller.ledger(), id)) lifted.insert(unit);
  }
  if (std::exchange(lifted_, lifted) != lifted)
    replace_markers(context_.marker_folder, model::kPermitPrefix, std::move(lifted));
}

/// Without quorum, the configuration may be an old one, or the empty one of a new node.
void HostWatch::permit_unmanaged_units() {
  if (!context_.controller.quorate() || std::exchange(has_lasting_permits_, true)) return;
  Names managed;
  for (const auto& [id, unit] : units_) managed.insert(unit);
  worker_.submit([managed, folder = context_.lasting_folder] {
    replace_markers(
        folder, model::kPermitPrefix,
        units_with_needless_condition(std::string(model::kAdministratorsUnits), managed));
  });
}

void HostWatch::review() {
  if (!context_.controller.synchronized()) return review_later();
  read_configuration();
  mark_maintenance();
  permit_unmanaged_units();
  give_list_to_observer();
  publish(model::kStrayUnitsAttribute, stray_units());
  restarting_ = restarting_resources();
  publish(model::kRestartingAttribute, restarting_);
}

HostWatch::Names HostWatch::stray_units() const {
  const interlock::Ledger& ledger = context_.controller.ledger();
  Names strays;
  for (const auto& [id, unit] : units_) {
    if (active_.is_active(unit)) strays.insert(unit);
  }
  // Several resources can name one unit.
  for (const auto& [id, unit] : units_) {
    const interlock::ResourceRule& rule = ledger.rules.of(id);
    if (!rule.gated || rule.unique || !rule.is_discovered_on(ledger.own.name) ||
        is_left_to_people(ledger, id) || has_claim_on(ledger, ledger.own.name, id)) {
      strays.erase(unit);
    }
  }
  return strays;
}

bool HostWatch::is_paused(const std::string& unit) const {
  return !active_.is_active(unit) &&
         access(base::cat(model::kPausesFolder, "/", unit).c_str(), F_OK) == 0;
}

HostWatch::Names HostWatch::restarting_resources() const {
  const interlock::Ledger& ledger = context_.controller.ledger();
  Names restarting;
  for (const auto& [id, unit] : units_) {
    if ((!active_.is_changing(unit) && !is_paused(unit)) || is_left_to_people(ledger, id)) continue;
    const interlock::Claim* const claim = find_claim(ledger, {ledger.own.name, id});
    // The cluster's own start pins the claim, and its own stop is an expected proof.
    if (claim != nullptr && claim->has_run && !claim->is_pinned() && claim->proofs.empty())
      restarting.insert(id);
  }
  return restarting;
}

void HostWatch::publish(std::string_view attribute, const Names& names) {
  const std::string value = base::join(std::vector(names.begin(), names.end()), " ");
  cib::Values own = transient_attributes(context_.controller.document().root(), context_.node_id);
  if (own[attribute] == value) return;
  event::AttributeCall call;
  call.request.name = attribute;
  if (!value.empty()) call.request.value = value;
  context_.deliver(std::move(call));
}

Operation HostWatch::with_group_facts(Operation operation) const {
  const auto mounts = mounts_.find(operation.resource);
  if (mounts != mounts_.end() && operation.standard == "systemd" &&
      (operation.task == "start" || is_probe(operation))) {
    operation.parameters.emplace_back(model::kMountsParameter,
                                      base::join(mounts->second, model::kMountSeparator));
    std::ranges::sort(operation.parameters);
  }
  if (const auto address = addresses_.find(operation.resource); address != addresses_.end()) {
    operation.parameters.emplace_back(model::kAddressParameter, address->second);
    std::ranges::sort(operation.parameters);
  }
  return operation;
}

}  // namespace systole::crmd
