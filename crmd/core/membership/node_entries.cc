#include "crmd/core/membership/node_entries.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/request.h"
#include "lib/cib/sections.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

/// What becomes of the ids of attribute sets, which tools derive from the id of the node.
enum class SetIds : std::uint8_t { kFollowTheNode, kStay };

xml::Element nodes_section(const Replica& replica) {
  return cib::find_section(replica.document.root(), *cib::section_named("nodes"));
}

/// The cluster node that an entry names.
std::optional<NodeNumber> node_of_entry(const MembershipContext& state, xml::Element entry) {
  const std::string name(entry.attribute_or("uname", ""));
  const std::optional<NodeNumber> node =
      node_number(state.replica, known_spelling(state.replica, name));
  // A former cluster node may have become a remote node.
  if (node && is_remote_entry(entry) && !in_view(state.agreement, *node)) return std::nullopt;
  return node;
}

/// Otherwise a tool could not create the set "nodes-2" for the node that now has the id 2.
void replace_id_prefix(xml::Element parent, const std::string& from, const std::string& to) {
  for (xml::Element child : parent.children()) {
    const std::string_view id = child.id();
    if (id == from || id.starts_with(from + "-")) {
      child.set_attribute("id", base::cat(to, id.substr(from.size())));
    }
    replace_id_prefix(child, from, to);
  }
}

/// For each node the entry that stays: one with attributes, and among those the one with its id.
std::map<NodeNumber, xml::Element> choose_entries(const MembershipContext& state,
                                                  xml::Element nodes) {
  std::map<NodeNumber, xml::Element> chosen;
  for (const xml::Element entry : nodes.children("node")) {
    const std::optional<NodeNumber> node = node_of_entry(state, entry);
    if (!node) continue;
    const auto rank = [&](xml::Element one) {
      return std::make_pair(static_cast<bool>(one.first_child()), one.id() == node_id(*node));
    };
    xml::Element& best = chosen.try_emplace(*node, entry).first->second;
    if (rank(entry) > rank(best)) best = entry;
  }
  return chosen;
}

xml::Document corrected_nodes(const MembershipContext& state, SetIds set_ids) {
  xml::Document nodes = xml::Document::copy_of(nodes_section(state.replica));
  const std::map<NodeNumber, xml::Element> chosen = choose_entries(state, nodes.root());
  std::vector<xml::Element> stale;
  for (const xml::Element entry : nodes.root().children("node")) {
    const std::optional<NodeNumber> node = node_of_entry(state, entry);
    const bool id_is_taken = std::ranges::any_of(
        chosen, [&](const auto& other) { return entry.id() == node_id(other.first); });
    if (node ? chosen.at(*node) != entry : id_is_taken) stale.push_back(entry);
  }
  for (xml::Element entry : stale) entry.remove();
  for (auto [node, entry] : chosen) {
    if (set_ids == SetIds::kFollowTheNode) {
      replace_id_prefix(entry, base::cat("nodes-", entry.id()), base::cat("nodes-", node.value()));
    }
    entry.set_attribute("id", node_id(node));
    entry.set_attribute("uname", node_name(state.replica, node));
    if (is_remote_entry(entry)) entry.remove_attribute("type");
  }
  return nodes;
}

}  // namespace

std::vector<xml::Element> node_entries(const Replica& replica) {
  std::vector<xml::Element> entries;
  if (const xml::Element nodes = nodes_section(replica)) {
    for (const xml::Element entry : nodes.children("node")) entries.push_back(entry);
  }
  return entries;
}

bool is_remote_entry(xml::Element entry) {
  return entry.attribute("type") == "remote";
}

void request_deletion(const Step& state, const std::string& path) {
  CibRequest request;
  request.operation = "cib_delete";
  request.section = path;
  request.options = (cib::CallOption::kXpath | cib::CallOption::kQuorumOverride).bits();
  request.user = "hacluster";
  request.client = "crmd";
  state.multicast(message::CibChange{0, state.now, std::move(request)});
}

void correct_node_entries(const MembershipContext& state, const std::string& node, const Now& now) {
  if (!nodes_section(state.replica)) return;
  std::string failure;
  // New ids of attribute sets make the configuration invalid if something refers to the old ones.
  for (const SetIds set_ids : {SetIds::kFollowTheNode, SetIds::kStay}) {
    const xml::Document nodes = corrected_nodes(state, set_ids);
    if (xml::same_content(nodes.root(), nodes_section(state.replica))) return;
    CibRequest whose;
    whose.client = "crmd";
    whose.user = "hacluster";
    cib::Request request;
    request.operation = cib::Operation::kReplace;
    request.target = "nodes";
    request.options = cib::CallOption::kQuorumOverride;
    request.input = nodes.root();
    request.origin = origin_of(node, whose, now);
    const cib::Outcome outcome = apply_change(state, request, Cause::kOutside);
    if (outcome.verdict) {
      state.log(base::LogLevel::kNotice,
                "corrected node entries whose ids or names differed from those of the cluster");
      return;
    }
    failure = outcome.verdict.error().message;
  }
  state.log(base::LogLevel::kError, base::cat("cannot correct the node entries: ", failure));
}

}  // namespace systole::crmd
