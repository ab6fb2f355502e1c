#include "lib/history/event_filter.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::history {
namespace {

/// Returns whether it found anything.
bool collect_members(xml::Element element, std::string_view id, bool inside,
                     std::set<std::string, std::less<>>& members) {
  inside = inside || element.id() == id;
  if (inside && (element.is("primitive") || element.is("group"))) members.emplace(element.id());
  bool found = inside;
  for (const xml::Element child : element.children()) {
    found = collect_members(child, id, inside, members) || found;
  }
  return found;
}

bool has_node(xml::Element element, std::string_view name) {
  if (element.is("node") || element.is("node_state")) {
    return base::equal_ignoring_case(element.attribute_or("uname", ""), name);
  }
  for (const xml::Element child : element.children()) {
    if (has_node(child, name)) return true;
  }
  return false;
}

/// Whether a hunk's path or lines contain `name` as the whole value of an attribute.
bool mentions(const ConfigurationChange& change, const std::string& name) {
  const std::string in_path = base::cat("'", name, "'");
  const std::string in_line = base::cat("=\"", name, "\"");
  return std::ranges::any_of(change.hunks, [&](const DiffHunk& hunk) {
    return hunk.path.find(in_path) != std::string::npos ||
           std::ranges::any_of(hunk.lines, [&](const std::string& line) {
             return line.find(in_line) != std::string::npos;
           });
  });
}

}  // namespace

EventFilter::EventFilter(Source& source, const std::string& resource, std::string node)
    : node_(std::move(node)) {
  if (resource.empty() && node_.empty()) return;
  if (!resource.empty()) resources_.insert(resource);
  // Without a state the name still matches a primitive, so errors are left to the query itself.
  const auto coverage = source.coverage();
  if (!coverage || coverage->empty()) return;
  const auto state = source.state_at(coverage->back().end);
  if (!state) return;
  const auto cib = xml::Document::parse(*state);
  const xml::Element configuration =
      cib ? cib->root().first_child("configuration") : xml::Element();
  if (!configuration) return;
  if (!resource.empty() && !collect_members(configuration, resource, false, resources_)) {
    unknown_ = base::cat("resource '", resource, "'");
  }
  if (!node_.empty() && !has_node(cib->root(), node_)) unknown_ = base::cat("node '", node_, "'");
}

bool EventFilter::is_resource(std::string_view id) const {
  return resources_.empty() || resources_.contains(id) ||
         resources_.contains(id.substr(0, id.rfind(':')));
}

bool EventFilter::is_node(std::string_view name) const {
  return node_.empty() || base::equal_ignoring_case(name, node_);
}

bool EventFilter::about_resource(const Event& event) const {
  if (resources_.empty()) return true;
  if (const auto* action = event.as<Action>()) return is_resource(action->resource);
  if (const auto* test = event.as<FenceTest>()) {
    return std::ranges::any_of(test->paths,
                               [&](const TestedPath& path) { return is_resource(path.device); });
  }
  if (const auto* change = event.as<NodeChange>()) {
    return std::ranges::any_of(
        change->resources, [&](const HostedResource& hosted) { return is_resource(hosted.id); });
  }
  if (const auto* decision = event.as<Decision>()) {
    return std::ranges::any_of(decision->steps,
                               [&](const DecisionStep& step) { return is_resource(step.subject); });
  }
  const auto* change = event.as<ConfigurationChange>();
  return change != nullptr && std::ranges::any_of(resources_, [&](const std::string& id) {
           return mentions(*change, id);
         });
}

bool EventFilter::about_node(const Event& event) const {
  if (node_.empty()) return true;
  if (const auto* action = event.as<Action>()) return is_node(action->node);
  if (const auto* change = event.as<NodeChange>()) return is_node(change->node);
  if (const auto* change = event.as<DcChange>()) return is_node(change->node);
  if (const auto* fencing = event.as<Fencing>()) return is_node(fencing->target);
  if (const auto* test = event.as<FenceTest>()) return is_node(test->target);
  if (const auto* notice = event.as<Notice>()) return is_node(notice->node);
  if (const auto* change = event.as<QuorumChange>()) {
    return std::ranges::any_of(change->members, [&](const auto& node) { return is_node(node); });
  }
  if (const auto* decision = event.as<Decision>()) {
    return std::ranges::any_of(decision->steps, [&](const DecisionStep& step) {
      return is_node(step.subject) || is_node(step.from) || is_node(step.to);
    });
  }
  const auto* change = event.as<ConfigurationChange>();
  return change != nullptr && (is_node(change->node) || mentions(*change, node_));
}

}  // namespace systole::history
