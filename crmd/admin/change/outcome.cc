#include "crmd/admin/change/outcome.h"

#include <algorithm>
#include <map>

#include "crmd/admin/change/placement.h"
#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/xpath.h"
#include "policy/render/view_names.h"

namespace systole::crmd::change {
namespace {

using base::cat;
namespace view = policy::view;

constexpr std::string_view kPromotedMark = " (promoted)";

std::string_view configured_id(std::string_view resource) {
  return resource.substr(0, resource.find(':'));
}

/// A transition key is "ACTION:TRANSITION:EXPECTED-RC:UUID".
bool has_failed(xml::Element entry) {
  if (entry.attribute_or("op-status", "0") != "0") return true;
  const std::string_view rc = entry.attribute_or("rc-code", "0");
  const bool is_probe =
      entry.attribute("operation") == "monitor" && entry.attribute_or("interval", "0") == "0";
  // A probe may find a resource running, promoted, stopped or not installed.
  if (is_probe) return rc != "0" && rc != "8" && rc != "7" && rc != "5" && rc != "2";
  const std::vector<std::string_view> key =
      base::split(entry.attribute_or("transition-key", ""), ":");
  return rc != (key.size() > 2 ? key[2] : "0");
}

/// For each resource, where it is active: "node1 (promoted)".
std::map<std::string, std::vector<std::string>> places_of(const view::View& state) {
  std::map<std::string, std::vector<std::string>> places;
  for (const Placement& placement : placements_of(state)) {
    places[placement.resource].push_back(
        cat(placement.node, placement.promoted ? kPromotedMark : ""));
  }
  return places;
}

std::string place_text(const std::vector<std::string>& places) {
  return places.empty() ? "stopped" : cat("on ", base::join(places, ", "));
}

/// The resource, and the members of its group that each attempt takes along.
ResourceIds retried_beside(const view::View& state, const view::Resource& broken) {
  ResourceIds ids = {broken.configured_id};
  for (const view::Resource& other : state.resources) {
    if (other.is_retried && other.parent && other.parent == broken.parent)
      ids.insert(other.configured_id);
  }
  return ids;
}

/// Whether the change touches the resource, or a group or clone around it.
bool is_edited(const view::View& state, const view::Resource& resource, const ResourceIds& edited) {
  return edited.contains(resource.configured_id) ||
         (resource.parent && is_edited(state, state.resources[*resource.parent], edited));
}

/// What the cluster keeps trying whatever the change does, and what is down behind it. A step that
/// only starts such a resource is one more attempt.
std::set<std::string_view> retried_resources(const prediction::Prediction& prediction,
                                             const view::View& actual, const ResourceIds& edited) {
  ResourceIds retried = retried_in(prediction);
  // A prediction expects a broken service to work on a node that has just booted or resumed.
  for (const view::Resource& resource : actual.resources) {
    if (resource.is_retried && !is_edited(actual, resource, edited) &&
        std::ranges::count(prediction.before.fail_counts, resource.configured_id,
                           &view::FailCount::resource) > 0)
      retried.merge(retried_beside(actual, resource));
  }
  std::set<std::string_view> ids;
  if (retried.empty()) return ids;
  for (const view::Resource& resource : prediction.before.resources) {
    if (retried.contains(resource.configured_id) ||
        (resource.should_run() && resource.nodes.empty()))
      ids.insert(resource.configured_id);
  }
  for (const prediction::Step& step : prediction.steps) {
    if (step.interrupts || !retried.contains(step.configured_id)) ids.erase(step.configured_id);
  }
  return ids;
}

/// A start can be under way when a change disables its resource. Its result no longer matters.
bool is_overtaken(const Operation& operation, const view::View& predicted) {
  return operation.name == "start" &&
         std::ranges::any_of(predicted.resources, [&](const view::Resource& resource) {
           return resource.configured_id == configured_id(operation.resource) &&
                  resource.stop_reason == view::StopReason::kDisabled;
         });
}

/// Whether both have as many instances, and as many promoted ones.
bool have_same_roles(const std::vector<std::string>& left, const std::vector<std::string>& right) {
  const auto is_promoted = [](const std::string& place) { return place.ends_with(kPromotedMark); };
  return left.size() == right.size() &&
         std::ranges::count_if(left, is_promoted) == std::ranges::count_if(right, is_promoted);
}

/// The resources in `anywhere` may run on other nodes than predicted.
void compare_places(const view::View& predicted, const view::View& actual,
                    const std::set<std::string_view>& ignored,
                    const std::set<std::string_view>& anywhere,
                    std::vector<std::string>& differences) {
  auto expected = places_of(predicted);
  auto found = places_of(actual);
  for (const auto& entry : found) expected.try_emplace(entry.first);
  for (const auto& [resource, places] : expected) {
    if (places == found[resource] || ignored.contains(configured_id(resource))) continue;
    if (anywhere.contains(configured_id(resource)) && have_same_roles(places, found[resource]))
      continue;
    differences.push_back(
        cat(resource, " is ", place_text(found[resource]), "; predicted: ", place_text(places)));
  }
  // The reverse is no difference: a node that was fenced as predicted may have booted again.
  for (const view::Node& node : actual.nodes) {
    const auto should_be_online = [&](const view::Node& other) {
      return other.name == node.name && other.state == view::NodeState::kOnline;
    };
    if (node.state != view::NodeState::kOnline &&
        std::any_of(predicted.nodes.begin(), predicted.nodes.end(), should_be_online)) {
      differences.push_back(cat("node ", node.name, " is ", policy::render::name_of(node.state),
                                "; predicted: online"));
    }
  }
}

}  // namespace

std::string Operation::text() const {
  return cat(name, " of ", resource, " on ", node, failed ? " failed" : " succeeded",
             exit_reason.empty() ? "" : ": ", exit_reason);
}

OperationLog::OperationLog(xml::Element cib) {
  update(cib);
  operations_.clear();
  pending_at_commit_ = pending_;
}

std::vector<Operation> OperationLog::update(xml::Element cib) {
  const auto known = static_cast<std::ptrdiff_t>(operations_.size());
  pending_.clear();
  for (const xml::Element state : cib.first_child("status").children("node_state")) {
    const xml::Element resources = xml::at_path(state, "/node_state/lrm/lrm_resources");
    if (!resources) continue;
    for (const xml::Element resource : resources.children("lrm_resource")) {
      for (const xml::Element entry : resource.children("lrm_rsc_op")) {
        read(entry, resource.id(), state.attribute_or("uname", state.id()));
      }
    }
  }
  return {operations_.begin() + known, operations_.end()};
}

void OperationLog::read(xml::Element entry, std::string_view resource, std::string_view node) {
  const std::string key(entry.attribute_or("transition-key", ""));
  const std::string_view name = entry.attribute_or("operation", "");
  if (entry.attribute("op-status") == "-1") {
    pending_[key] = {std::string(resource), std::string(node), std::string(name)};
    return;
  }
  const bool failed = has_failed(entry);
  if (name == "monitor" && !failed) return;
  // A failure is recorded twice, as the last operation and as the last failure.
  if (!seen_.insert(cat(node, " ", resource, " ", key, " ", entry.attribute_or("call-id", "")))
           .second) {
    return;
  }
  operations_.push_back({std::string(resource), std::string(node), std::string(name), failed,
                         failed ? text::mask_text(entry.attribute_or("exit-reason", "")) : "",
                         pending_at_commit_.contains(key)});
}

std::vector<std::string> find_differences(const prediction::Prediction& prediction,
                                          const view::View& actual,
                                          const std::vector<Operation>& operations,
                                          const ResourceIds& edited, const ResourceIds& unrelated) {
  std::set<std::string_view> planned;
  for (const prediction::Step& step : prediction.steps) planned.insert(step.configured_id);
  std::set<std::string_view> ignored = retried_resources(prediction, actual, edited);
  ignored.insert(unrelated.begin(), unrelated.end());
  // A fence device goes to the node with the fewest resources, and works from any.
  const ResourceIds devices = fence_devices_in(prediction.after);
  std::set<std::string_view> touched;
  std::vector<std::string> differences;
  for (const Operation& operation : operations) {
    const std::string_view resource = configured_id(operation.resource);
    if (ignored.contains(resource) || is_overtaken(operation, prediction.after)) continue;
    touched.insert(resource);
    if (operation.failed) {
      differences.push_back(operation.text());
    } else if (!planned.contains(resource) && !devices.contains(resource) &&
               !operation.began_before_commit) {
      differences.push_back(cat(operation.name, " of ", operation.resource, " on ", operation.node,
                                " was not predicted"));
    }
  }
  // After a maintenance, a probe can find that a service already runs with its new definition.
  const bool was_adopted = std::ranges::any_of(prediction.steps, [&](const prediction::Step& step) {
    return step.action.reason == "resource definition change" &&
           !touched.contains(step.configured_id);
  });
  // Every other step shows in the final placement.
  for (const prediction::Step& step : prediction.steps) {
    if (step.action.kind == view::ActionKind::kRestart && !step.action.blocked && !was_adopted &&
        !unrelated.contains(step.configured_id) && !touched.contains(step.configured_id)) {
      differences.push_back(cat(step.configured_id, " was not restarted on ", step.action.node));
    }
  }
  std::set<std::string_view> anywhere(devices.begin(), devices.end());
  for (const prediction::Step& step : prediction.steps) {
    if (prediction.guesses_promotion && step.action.kind == view::ActionKind::kStart)
      anywhere.insert(step.configured_id);
  }
  // After a maintenance, the cluster adopts a resource wherever the administrator has left it.
  for (const view::Resource& resource : prediction.before.resources) {
    const std::string_view id = resource.configured_id;
    if (!planned.contains(id) && !touched.contains(id)) anywhere.insert(id);
  }
  // Only a probe shows whether a resource that is added in maintenance runs already.
  for (const view::Resource& resource : actual.resources) {
    if (!resource.managed && edited.contains(resource.configured_id) &&
        !planned.contains(resource.configured_id))
      ignored.insert(resource.configured_id);
  }
  compare_places(prediction.after, actual, ignored, anywhere, differences);
  return differences;
}

}  // namespace systole::crmd::change
