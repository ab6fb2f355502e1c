#include "crmd/shell/history/status_notice.h"

#include <string>
#include <utility>

#include "crmd/core/attributes/planned_attributes.h"
#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

using base::cat;
using history::Notice;
using Weight = StatusChange::Weight;

/// The id in the step `tag[@id='ID']` of a path; empty without such a step.
std::string id_in_path(std::string_view path, std::string_view tag) {
  const std::string step = cat("/", tag, "[@id='");
  const std::size_t begin = path.find(step);
  if (begin == std::string_view::npos) return {};
  path.remove_prefix(begin + step.size());
  return std::string(path.substr(0, path.find('\'')));
}

xml::Element first_below(xml::Element element, std::string_view tag) {
  if (element.is(tag)) return element;
  for (const xml::Element child : element.children()) {
    if (const xml::Element found = first_below(child, tag)) return found;
  }
  return {};
}

/// `name` may come from an id, in which '#' has become '.'.
std::optional<StatusChange> attribute_change(xml::Element cib, std::string_view name,
                                             Notice notice) {
  // No plan depends on the attributes that carry warnings.
  if (name.starts_with("#systole-") || name.starts_with(".systole-")) return std::nullopt;
  const bool routine = name.starts_with("master-") || name.starts_with('#') ||
                       name.starts_with('.') || name.starts_with("fail-count-") ||
                       name.starts_with("last-failure-") || name == "shutdown";
  if (routine && !name.starts_with("#health"))
    return StatusChange{std::move(notice), Weight::kRoutine};
  if (cib && name.find('.') == std::string_view::npos && !plans_may_read(cib, name))
    return std::nullopt;
  const bool command = name == "standby" || name == "maintenance" || name == "terminate";
  return StatusChange{std::move(notice), Weight::kExternal, !command};
}

std::optional<StatusChange> change_of(xml::Element change, xml::Element cib) {
  const std::string_view path = change.attribute_or("path", "");
  if (!path.starts_with("/cib/status")) return std::nullopt;
  const std::string node = id_in_path(path, "node_state");
  if (const xml::Element ticket = first_below(change, "ticket_state")) {
    const bool granted = base::parse_bool(ticket.attribute_or("granted", "")).value_or(false);
    const bool standby = base::parse_bool(ticket.attribute_or("standby", "")).value_or(false);
    return StatusChange{{Notice::Kind::kTicket, "",
                         cat("ticket ", ticket.id(),
                             granted ? (standby ? " put in standby" : " granted") : " revoked")}};
  }
  if (const xml::Element pair = first_below(change, "nvpair"); pair && !node.empty()) {
    const std::string_view name = pair.attribute_or("name", "");
    const std::string_view value = pair.attribute_or("value", "");
    if (name == "shutdown" && value != "0") {
      return StatusChange{{Notice::Kind::kShutdown, node, "shutdown requested on "},
                          Weight::kShutdown};
    }
    return attribute_change(
        cib, name,
        {Notice::Kind::kAttribute, node, cat("attribute ", name, " set to ", value, " on ")});
  }
  if (change.attribute("operation") != "delete" || node.empty()) return std::nullopt;
  if (const std::string resource = id_in_path(path, "lrm_resource"); !resource.empty()) {
    // The cluster deletes single entries itself, for example that of a cancelled monitor.
    const bool whole = id_in_path(path, "lrm_rsc_op").empty();
    return StatusChange{{Notice::Kind::kCleanup, node, cat(resource, " cleaned up on ")},
                        whole ? Weight::kExternal : Weight::kRoutine};
  }
  // The ids of transient attributes are "status-NODE-NAME".
  std::string name = id_in_path(path, "nvpair");
  if (const std::string prefix = cat("status-", node, "-"); name.starts_with(prefix)) {
    name.erase(0, prefix.size());
  }
  if (name.empty()) return std::nullopt;
  if (name.starts_with("fail-count-") || name.starts_with("last-failure-")) {
    return StatusChange{{Notice::Kind::kCleanup, node, "failures cleared on "}};
  }
  return attribute_change(
      cib, name, {Notice::Kind::kAttribute, node, cat("attribute ", name, " deleted on ")});
}

}  // namespace

std::optional<StatusChange> status_change(std::string_view patchset, xml::Element cib) {
  // Most patches are results of operations, and the DC must not parse each of them.
  const auto has = [&](std::string_view text) {
    return patchset.find(text) != std::string_view::npos;
  };
  if (!has("\"/cib/status") ||
      !(has("nvpair") || has("ticket_state") || has("operation=\"delete\""))) {
    return std::nullopt;
  }
  auto patch = xml::Document::parse(patchset);
  if (!patch) return std::nullopt;
  text::mask_xml(patch->root());
  std::optional<StatusChange> best;
  for (const xml::Element change : patch->root().children("change")) {
    std::optional<StatusChange> found = change_of(change, cib);
    if (found && (!best || found->weight > best->weight)) best = std::move(found);
  }
  return best;
}

}  // namespace systole::crmd
