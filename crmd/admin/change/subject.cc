#include "crmd/admin/change/subject.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/view/build_view.h"

namespace systole::crmd::change {
namespace {

using policy::view::View;

const policy::view::Resource& outermost(const View& view, const policy::view::Resource& resource) {
  return resource.parent ? outermost(view, view.resources[*resource.parent]) : resource;
}

}  // namespace

std::vector<std::string> nodes_of(const View& view, const std::string& top, bool promoted) {
  std::vector<std::string> nodes;
  for (const policy::view::Resource& resource : view.resources) {
    if (!resource.agent || outermost(view, resource).id != top) continue;
    if (promoted && resource.role != policy::Role::kPromoted) continue;
    nodes.insert(nodes.end(), resource.nodes.begin(), resource.nodes.end());
  }
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

base::Result<View> read_view(const facts::Source& source) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  return policy::view::build_view(policy::plan(*cib->snapshot));
}

base::Result<Subject> find_subject(const View& view, const std::string& id) {
  const auto found = std::ranges::find(view.resources, id, &policy::view::Resource::configured_id);
  if (found == view.resources.end()) {
    return {base::Errc::kNotFound, base::cat("the configuration has no resource '", id, "'")};
  }
  const policy::view::Resource& top = outermost(view, *found);
  const bool promotable =
      top.instances && (top.instances->promoted > 0 || top.instances->promoted_expected > 0);
  Subject subject{id, top.id, top.instances.has_value(), promotable, nodes_of(view, top.id, false)};
  if (!subject.nodes.empty()) return subject;
  return {base::Errc::kInvalidArgument, base::cat(id, " is not running; see systole explain ", id)};
}

bool has_arrived(const View& view, const Subject& subject, const TemporaryLocation& wanted) {
  const std::vector<std::string> nodes = nodes_of(view, subject.top, wanted.promoted_role);
  return !nodes.empty() && (std::ranges::count(nodes, wanted.node) > 0) != wanted.is_ban;
}

TemporaryLocation steer_towards(const facts::Source& source, const Subject& subject,
                                const std::string& node) {
  TemporaryLocation wanted{.node = node, .promoted_role = subject.is_promotable};
  for (const bool bans_others : {false, true}) {
    wanted.bans_others = bans_others;
    const auto preview = make_preview({set_temporary({}, subject.top, wanted), source});
    if (preview && has_arrived(preview->prediction.after, subject, wanted)) return wanted;
  }
  wanted.bans_others = false;
  return wanted;
}

}  // namespace systole::crmd::change
