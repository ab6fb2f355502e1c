#include "lib/history/access_filter.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/xml/xpath.h"

namespace systole::history {
namespace {

using cib::Access;

void restrict(std::map<std::string, bool, std::less<>>& visible, std::string_view name, bool seen) {
  bool& entry = visible.try_emplace(std::string(name), true).first->second;
  entry = entry && seen;
}

/// Whether any of the user's rules denies, even if it matches nothing in today's CIB. To find out,
/// every denying rule is pointed at the root.
bool has_denial(const cib::Subject& subject, xml::Element cib) {
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element acls = configuration ? configuration.first_child("acls") : xml::Element();
  if (!acls) return false;
  const xml::Document rules = xml::Document::create("cib");
  rules.root().append("configuration").append_copy(acls);
  const auto denials = xml::xpath(rules.root(), "//acl_permission[@kind='deny'] | //deny");
  if (!denials) return true;
  for (xml::Element denial : *denials) denial.set_attribute("xpath", "/cib");
  return cib::Permissions::of(subject, rules.root()).own(rules.root()) == Access::kDeny;
}

}  // namespace

AccessFilter::AccessFilter(cib::Subject subject, xml::Element cib)
    : subject_(std::move(subject)), cib_(cib), permissions_(cib::Permissions::of(subject_, cib)) {
  survey(cib, Access::kDeny);
  if (has_denial(subject_, cib)) return;
  const xml::Element configuration = cib.first_child("configuration");
  sees_everything_ = permissions_.may_read(cib);
  sees_all_configuration_ = configuration && permissions_.may_read(configuration);
}

void AccessFilter::survey(xml::Element element, Access inherited) {
  const Access access = permissions_.own(element).value_or(inherited);
  const bool seen = access != Access::kDeny;
  allows_anything_ = allows_anything_ || seen;
  if (element.is("node_state")) restrict(nodes_, element.attribute_or("uname", ""), seen);
  if (element.is("primitive") || element.is("lrm_resource")) {
    restrict(resources_, element.id(), seen);
  }
  for (const xml::Element child : element.children()) survey(child, access);
}

bool AccessFilter::sees_node(const std::string& name) const {
  const auto found = nodes_.find(name);
  return found == nodes_.end() ? sees_everything_ : found->second;
}

bool AccessFilter::sees_resource(const std::string& id) const {
  const auto found = resources_.find(std::string_view(id).substr(0, id.rfind(':')));
  return found == resources_.end() ? sees_everything_ : found->second;
}

/// A rule such as //nvpair[@name='x'] may match a part that was deleted since. Only a single
/// element that still exists can be checked, so larger hunks need access to everything.
bool AccessFilter::sees_hunk(const DiffHunk& hunk) const {
  if (sees_all_configuration_) return true;
  const xml::Element element = xml::at_path(cib_, hunk.path);
  const bool one_element =
      std::ranges::all_of(hunk.lines, [](const std::string& line) { return line.ends_with("/>"); });
  return element && one_element && permissions_.may_read(element);
}

struct AccessFilter::Visitor {
  const AccessFilter& filter;

  bool sees_root() const { return filter.permissions_.may_read(filter.cib_); }

  bool operator()(NodeChange& change) const {
    std::erase_if(change.resources,
                  [&](const HostedResource& hosted) { return !filter.sees_resource(hosted.id); });
    std::erase_if(change.members, [&](const std::string& node) { return !filter.sees_node(node); });
    return filter.sees_node(change.node);
  }
  bool operator()(QuorumChange& change) const {
    std::erase_if(change.members, [&](const std::string& node) { return !filter.sees_node(node); });
    return sees_root();
  }
  bool operator()(RollCall& call) const {
    std::erase_if(call.members, [&](const std::string& node) { return !filter.sees_node(node); });
    std::erase_if(call.instances, [&](const RollCall::Instance& instance) {
      return !filter.sees_node(instance.node) || !filter.sees_resource(instance.resource);
    });
    return sees_root();
  }
  bool operator()(const DcChange& change) const {
    return sees_root() && filter.sees_node(change.node);
  }
  bool operator()(Decision& decision) const {
    if (filter.sees_everything_) return true;
    std::erase_if(decision.steps, [&](const DecisionStep& step) {
      const auto hides = [&](const std::string& node) {
        return !node.empty() && !filter.sees_node(node);
      };
      return !(filter.sees_resource(step.subject) || filter.sees_node(step.subject)) ||
             hides(step.from) || hides(step.to);
    });
    // A reason names other resources and nodes.
    for (DecisionStep& step : decision.steps) step.reason.clear();
    if (!filter.sees_node(decision.dc)) decision.dc.clear();
    return !decision.steps.empty();
  }
  bool operator()(const Action& action) const {
    return filter.sees_node(action.node) && filter.sees_resource(action.resource);
  }
  bool operator()(Fencing& fencing) const {
    if (!sees_root()) fencing.sudo_user.clear();
    return filter.sees_node(fencing.target);
  }
  bool operator()(FenceTest& test) const {
    std::erase_if(test.paths, [&](const TestedPath& path) {
      return !filter.sees_node(path.executor) || !filter.sees_resource(path.device);
    });
    // An agent's error message may quote its parameters.
    for (TestedPath& path : test.paths) {
      if (!filter.sees_all_configuration_) path.reason.clear();
    }
    if (!filter.sees_node(test.origin)) test.origin.clear();
    return filter.sees_node(test.target);
  }
  bool operator()(ConfigurationChange& change) const {
    std::erase_if(change.hunks, [&](const DiffHunk& hunk) { return !filter.sees_hunk(hunk); });
    // The root of the CIB says who changed it last.
    if (!sees_root()) change.user = change.sudo_user = change.client = change.node = "";
    return sees_root() || !change.hunks.empty();
  }
  bool operator()(const LinkChange& change) const {
    return filter.sees_node(change.node) && filter.sees_node(change.peer);
  }
  bool operator()(const NearMiss& miss) const { return filter.sees_node(miss.node); }
  /// Its text may contain the value of any attribute.
  bool operator()(const Notice& /*notice*/) const { return filter.sees_everything_; }
};

bool AccessFilter::filter(Event& event) const {
  return std::visit(Visitor{*this}, event.details);
}

base::Result<std::string> AccessFilter::filter_state(xml::Element past) const {
  const auto part = cib::readable_part(past, cib::Permissions::of(subject_, cib_, past));
  if (!part) {
    return {base::Errc::kPermission, base::cat("user ", subject_.user, " may not read the CIB")};
  }
  return part->compact();
}

}  // namespace systole::history
