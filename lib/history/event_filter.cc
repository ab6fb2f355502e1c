#include "lib/history/event_filter.h"

#include <algorithm>
#include <utility>
#include <variant>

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

/// The `node` or `node_state` element with this name; null if there is none.
xml::Element find_node(xml::Element element, std::string_view name) {
  if (element.is("node") || element.is("node_state")) {
    const bool same = base::equal_ignoring_case(element.attribute_or("uname", ""), name);
    return same ? element : xml::Element();
  }
  for (const xml::Element child : element.children()) {
    if (const xml::Element found = find_node(child, name)) return found;
  }
  return {};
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

struct AboutResource {
  const EventFilter& filter;
  const std::set<std::string, std::less<>>& resources;

  bool any(const auto& items, auto field) const {
    return std::ranges::any_of(
        items, [&](const auto& id) { return filter.is_resource(id); }, field);
  }
  bool operator()(const NodeChange& it) const { return any(it.resources, &HostedResource::id); }
  bool operator()(const QuorumChange&) const { return false; }
  bool operator()(const DcChange&) const { return false; }
  bool operator()(const Decision& it) const { return any(it.steps, &DecisionStep::subject); }
  bool operator()(const Action& it) const { return filter.is_resource(it.resource); }
  bool operator()(const Fencing&) const { return false; }
  bool operator()(const ConfigurationChange& it) const {
    return std::ranges::any_of(resources, [&](const std::string& id) { return mentions(it, id); });
  }
  bool operator()(const Notice& it) const { return any(it.unavailable, std::identity()); }
  bool operator()(const FenceTest& it) const { return any(it.paths, &TestedPath::device); }
  bool operator()(const LinkChange&) const { return false; }
  bool operator()(const NearMiss&) const { return false; }
  bool operator()(const RollCall&) const { return false; }
};

struct AboutNode {
  const std::string& node;
  const std::string& path_step;

  bool is(std::string_view name) const { return base::equal_ignoring_case(name, node); }
  bool operator()(const NodeChange& it) const { return is(it.node); }
  bool operator()(const QuorumChange& it) const {
    return std::ranges::any_of(it.members, [&](const std::string& name) { return is(name); });
  }
  bool operator()(const DcChange& it) const { return is(it.node); }
  bool operator()(const Decision& it) const {
    return std::ranges::any_of(it.steps, [&](const DecisionStep& step) {
      return is(step.subject) || is(step.from) || is(step.to);
    });
  }
  bool operator()(const Action& it) const { return is(it.node); }
  bool operator()(const Fencing& it) const { return is(it.target); }
  bool operator()(const ConfigurationChange& it) const {
    const auto in_entry = [&](const DiffHunk& hunk) {
      return !path_step.empty() && hunk.path.find(path_step) != std::string::npos;
    };
    return is(it.node) || mentions(it, node) || std::ranges::any_of(it.hunks, in_entry);
  }
  bool operator()(const Notice& it) const { return is(it.node); }
  bool operator()(const FenceTest& it) const { return is(it.target); }
  bool operator()(const LinkChange& it) const { return is(it.node) || is(it.peer); }
  bool operator()(const NearMiss& it) const { return is(it.node); }
  bool operator()(const RollCall& it) const {
    return (*this)(QuorumChange{it.quorate, it.members});
  }
};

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
  if (node_.empty()) return;
  if (const xml::Element entry = find_node(cib->root(), node_)) {
    node_step_ = base::cat("/node[@id='", entry.id(), "']");
  } else {
    unknown_ = base::cat("node '", node_, "'");
  }
}

bool EventFilter::is_resource(std::string_view id) const {
  return resources_.empty() || resources_.contains(id) ||
         resources_.contains(id.substr(0, id.rfind(':')));
}

bool EventFilter::is_node(std::string_view name) const {
  return node_.empty() || base::equal_ignoring_case(name, node_);
}

bool EventFilter::about_resource(const Event& event) const {
  return resources_.empty() || std::visit(AboutResource{*this, resources_}, event.details);
}

bool EventFilter::about_node(const Event& event) const {
  return node_.empty() || std::visit(AboutNode{node_, node_step_}, event.details);
}

}  // namespace systole::history
