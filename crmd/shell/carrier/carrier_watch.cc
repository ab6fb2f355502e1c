#include "crmd/shell/carrier/carrier_watch.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "crmd/shell/carrier/carrier_survey.h"
#include "crmd/shell/host/own_attributes.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/model/carrier.h"
#include "lib/process/marker.h"

namespace systole::crmd {
namespace {

constexpr std::chrono::milliseconds kCarrierReviewDelay{50};
constexpr std::chrono::seconds kAfterFailedSurvey{1};
/// How long Corosync gets to find the peers after the carrier has returned. A node that started a
/// stateless address before that would run a second copy.
constexpr std::chrono::seconds kRejoinTime{3};

/// An address that needs no fencing counts as lacking its carrier during kRejoinTime too, which
/// holds back the attempts of failure-policy=retry.
std::set<std::string> reported_as_lacking(const std::vector<AddressResource>& resources,
                                          std::set<std::string> lacking,
                                          const std::set<std::string>& rejoining) {
  for (const AddressResource& resource : resources) {
    if (!resource.needs_fencing && rejoining.contains(resource.id)) lacking.insert(resource.id);
  }
  return lacking;
}

}  // namespace

CarrierWatch::CarrierWatch(Context context) : context_(std::move(context)) {}

void CarrierWatch::note_change() {
  if (review_.pending()) return;
  review_ = context_.loop.call_after(kCarrierReviewDelay, [this] {
    review_.cancel();
    review();
  });
}

void CarrierWatch::review() {
  const bool is_synchronized = context_.controller.synchronized();
  if (is_synchronized) read_configuration();
  if (is_stale_ && !is_surveying_) survey();
  if (!is_synchronized) {
    mark(lacking_);
    return note_change();
  }
  const xml::Element root = context_.controller.document().root();
  const NodeNumber self = context_.cluster.local_node();
  const NodeCarriers own = read_node_carriers(root, std::to_string(self.value()));
  std::vector<NodeCarriers> peers;
  for (const NodeView& node : context_.controller.nodes()) {
    if (node.number == self || (lacking_.empty() && uncleared_.empty())) continue;
    peers.push_back(read_node_carriers(root, std::to_string(node.number.value())));
    peers.back().is_present = node.controller;
  }
  Ids kept;
  for (const AddressResource& resource : resources_) {
    if (lacking_.contains(resource.id) && should_keep_address(resource, own, peers)) {
      kept.insert(resource.id);
    }
  }
  mark(kept);
  const Ids cleared =
      std::ranges::all_of(peers, &NodeCarriers::is_present) ? std::exchange(uncleared_, {}) : Ids();
  if (own.lacking != reported_as_lacking(resources_, lacking_, uncleared_)) publish();
  clear_failures(cleared);
}

void CarrierWatch::read_configuration() {
  const xml::Element root = context_.controller.document().root();
  const std::string version = configuration_version(root);
  if (std::exchange(configuration_version_, version) == version) return;
  resources_ = read_address_resources(root);
  // An earlier process may have left markers.
  for (const AddressResource& resource : resources_) marked_.insert(resource.id);
  is_stale_ = !resources_.empty() || !lacking_.empty();
}

base::Result<void> CarrierWatch::subscribe() {
  if (events_watch_.active()) return {};
  auto events = netlink::RouteEvents::open();
  if (!events) return events.error();
  netlink::RouteEvents& opened = events_.emplace(*std::move(events));
  auto watch =
      context_.loop.watch(opened.fd(), {.readable = true}, [this, &opened](daemon::Readiness) {
        // Every notification counts: read() returns only the losses.
        is_stale_ = true;
        note_change();
        if (!opened.read()) events_watch_.cancel();
      });
  if (!watch) return watch.error();
  events_watch_ = *std::move(watch);
  return {};
}

void CarrierWatch::survey() {
  is_stale_ = false;
  is_surveying_ = true;
  worker_.submit([this, &loop = context_.loop, alive = std::weak_ptr(alive_),
                  resources = resources_, subscribed = subscribe()] {
    const base::Result<Ids> lacking =
        subscribed ? resources_without_carrier(resources) : subscribed.error();
    loop.post([this, alive, lacking] {
      if (!alive.expired()) on_survey(lacking);
    });
  });
}

void CarrierWatch::on_survey(const base::Result<Ids>& lacking) {
  const bool failed_before = std::exchange(survey_fails_, !lacking);
  if (!lacking) {
    if (!failed_before) {
      base::log(base::LogLevel::kWarning, "Cannot watch the carriers: ", lacking.error().message,
                ", ignoring");
    }
    next_survey_ = context_.loop.call_after(kAfterFailedSurvey, [this] { survey(); });
    return;
  }
  is_surveying_ = false;
  const Ids before = std::exchange(lacking_, *lacking);
  for (const AddressResource& resource : resources_) {
    if (before.contains(resource.id) == lacking_.contains(resource.id)) continue;
    if (lacking_.contains(resource.id)) {
      base::log(base::LogLevel::kWarning, "This node has no carrier for the address resource ",
                resource.id);
      continue;
    }
    base::log(base::LogLevel::kNotice, "The carrier is back for the address resource ",
              resource.id);
    returned_.insert(resource.id);
    uncleared_.insert(resource.id);
    // This also covers a failure whose result was still on its way at the first clearing.
    last_clearing_ = context_.loop.call_after(kRejoinTime, [this] {
      uncleared_.clear();
      review();
      clear_failures(std::exchange(returned_, {}));
    });
  }
  review();
}

void CarrierWatch::publish() const {
  event::AttributeCall call;
  call.request.name = model::kNoCarrierAttribute;
  const Ids ids = reported_as_lacking(resources_, lacking_, uncleared_);
  if (!ids.empty()) call.request.value = base::join(std::vector(ids.begin(), ids.end()), " ");
  context_.deliver(std::move(call));
}

void CarrierWatch::mark(const Ids& kept) {
  const Ids before = std::exchange(marked_, kept);
  for (const std::string& id : before) {
    if (!kept.contains(id)) unlink(model::keep_address_marker(id, context_.marker_folder).c_str());
  }
  for (const std::string& id : kept) {
    const std::string path = model::keep_address_marker(id, context_.marker_folder);
    if (process::set_marker(path) || before.contains(id)) continue;
    base::log(base::LogLevel::kWarning, "Cannot create ", path, ": ", std::strerror(errno),
              ", ignoring");
  }
}

void CarrierWatch::clear_failures(const Ids& resources) const {
  for (const std::string& id : resources) {
    if (!lacking_.contains(id)) context_.deliver(clearing_of_failures(id));
  }
}

}  // namespace systole::crmd
