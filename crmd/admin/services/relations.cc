#include "crmd/admin/services/relations.h"

#include <algorithm>
#include <array>
#include <set>

#include "crmd/admin/change/cluster_parts.h"
#include "crmd/admin/change/operations.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

/// Both outweigh the stickiness of a service, and neither outweighs --needs.
constexpr std::string_view kPreferenceScore = "3000";
constexpr std::string_view kApartScore = "-4000";

/// How one kind of constraint names the resource that depends, and the other one.
struct Link {
  std::string_view tag;
  std::string_view dependent;
  std::string_view other;
};
constexpr Link kColocation{"rsc_colocation", "rsc", "with-rsc"};
constexpr Link kOrder{"rsc_order", "then", "first"};

struct RelationRow {
  std::vector<std::string> Relations::*names;
  Link link;
  std::string_view score;  ///< empty for an order
};
constexpr std::array kRelationRows = {RelationRow{&Relations::with, kColocation, "INFINITY"},
                                      RelationRow{&Relations::apart_from, kColocation, kApartScore},
                                      RelationRow{&Relations::after, kOrder, ""}};

std::string link_id(const Link& link, std::string_view dependent, std::string_view other) {
  return base::cat(dependent, link.tag == kOrder.tag ? "-after-" : "-with-", other);
}

xml::Element find_link(xml::Element configuration, const Link& link, std::string_view dependent,
                       std::string_view other) {
  for (const xml::Element each : configuration.first_child("constraints").children(link.tag)) {
    if (each.attribute(link.dependent) == dependent && each.attribute(link.other) == other)
      return each;
  }
  return {};
}

xml::Element put_link(xml::Element configuration, const Link& link, xml::Element resource,
                      xml::Element other) {
  xml::Element found = find_link(configuration, link, resource.id(), other.id());
  if (found) return found;
  found = change::append_with_id(configuration.first_child("constraints"), link.tag,
                                 link_id(link, resource.id(), other.id()));
  found.set_attribute(link.dependent, resource.id());
  found.set_attribute(link.other, other.id());
  return found;
}

bool depends_on(xml::Element configuration, const Link& link, std::string_view dependent,
                std::string_view other) {
  std::set<std::string_view> reached = {dependent};
  for (std::size_t before = 0; before != reached.size();) {
    before = reached.size();
    for (const xml::Element each : configuration.first_child("constraints").children(link.tag)) {
      if (reached.contains(each.attribute_or(link.dependent, ""))) {
        reached.insert(each.attribute_or(link.other, ""));
      }
    }
  }
  return reached.contains(other);
}

base::Result<void> put_preference(xml::Element configuration, xml::Element resource,
                                  const std::string& node) {
  const xml::Element constraints = configuration.first_child("constraints");
  const std::string id = base::cat(resource.id(), "-prefers");
  xml::Element location = constraints.first_child("rsc_location", id);
  if (!change::has_node(configuration, node)) {
    if (node != "none") {
      return {base::Errc::kNotFound, base::cat("the configuration has no node '", node, "'")};
    }
    if (location) location.remove();
    return {};
  }
  const xml::Element entry = change::find_node(configuration, node);
  if (!location) location = change::append_with_id(constraints, "rsc_location", id);
  location.set_attribute("rsc", resource.id());
  location.set_attribute("node", entry ? entry.attribute_or("uname", node) : node);
  location.set_attribute("score", kPreferenceScore);
  if (is_promotable(resource)) location.set_attribute("role", change::promoted_role(configuration));
  return {};
}

/// An empty score stands for an order.
base::Result<void> relate(xml::Element configuration, xml::Element resource,
                          const std::string& name, std::string_view score) {
  const auto other = change::find_resource(configuration, name);
  if (!other) return other.error();
  if (!other->parent().is("resources")) {
    return {base::Errc::kUsage,
            base::cat(name, " is a part of ", other->parent().id(), "; name that")};
  }
  if (depends_on(configuration, score.empty() ? kOrder : kColocation, name, resource.id())) {
    return {base::Errc::kUsage,
            base::cat(resource.id(), " cannot depend on ", name, ", because that would be a loop")};
  }
  if (score.empty()) {
    put_order(configuration, resource, *other);
  } else {
    put_colocation(configuration, resource, *other, score);
  }
  return {};
}

std::string describe_location(xml::Element location) {
  const std::string_view node = location.attribute_or("node", "");
  const std::string_view score = location.attribute_or("score", "");
  if (node.empty()) return base::cat("follows the rule ", location.id());
  if (score == "-INFINITY") return base::cat("never runs on ", node);
  return base::cat(score.starts_with('-') ? "avoids " : "prefers ", node);
}

}  // namespace

bool is_promotable(xml::Element resource) {
  const auto value = change::value_of(resource, change::kMeta, "promotable");
  return resource.is("master") || base::parse_bool(value.value_or("")).value_or(false);
}

void put_colocation(xml::Element configuration, xml::Element resource, xml::Element other,
                    std::string_view score) {
  xml::Element colocation = put_link(configuration, kColocation, resource, other);
  colocation.set_attribute("score", score);
  const std::string_view promoted = change::promoted_role(configuration);
  if (is_promotable(resource)) colocation.set_attribute("rsc-role", promoted);
  if (is_promotable(other)) colocation.set_attribute("with-rsc-role", promoted);
}

void put_order(xml::Element configuration, xml::Element resource, xml::Element other) {
  xml::Element order = put_link(configuration, kOrder, resource, other);
  if (!is_promotable(other)) return;
  order.set_attribute("first-action", "promote");
  order.set_attribute("then-action", "start");
}

base::Result<void> put_relations(xml::Element configuration, const std::string& service,
                                 const Relations& relations) {
  const auto resource = change::find_resource(configuration, service);
  if (!resource) return resource.error();
  const Relations present = read_relations(configuration, service);
  for (const RelationRow& row : kRelationRows) {
    for (const std::string& name : relations.*row.names) {
      if (std::ranges::count(present.*row.names, name) > 0) continue;
      if (row.score == kApartScore && std::ranges::count(relations.with, name) > 0) {
        return {base::Errc::kUsage,
                base::cat(service, " cannot run both with ", name, " and apart from it")};
      }
      if (auto done = relate(configuration, *resource, name, row.score); !done) return done;
    }
  }
  if (!relations.prefer || relations.prefer == present.prefer) return {};
  return put_preference(configuration, *resource, *relations.prefer);
}

Relations read_relations(xml::Element configuration, const std::string& service) {
  Relations relations;
  const xml::Element constraints = configuration.first_child("constraints");
  if (!constraints) return relations;
  const xml::Element location = constraints.first_child("rsc_location", service + "-prefers");
  if (location && location.attribute("score") == kPreferenceScore)
    relations.prefer = location.attribute("node");
  const std::vector<xml::Element> companions = cib::find_companions(configuration, service);
  for (const RelationRow& row : kRelationRows) {
    for (const xml::Element each : constraints.children(row.link.tag)) {
      const std::string_view other = each.attribute_or(row.link.other, "");
      const bool is_plain = each.attribute_or("score", "") == row.score &&
                            !each.attribute("kind") && !each.attribute("symmetrical") &&
                            !each.attribute("node-attribute");
      if (is_plain && each.attribute(row.link.dependent) == service &&
          each.id() == link_id(row.link, service, other) &&
          std::ranges::count(companions, other, &xml::Element::id) == 0) {
        (relations.*row.names).emplace_back(other);
      }
    }
  }
  return relations;
}

void drop_relations(xml::Element configuration, const std::string& service, const Relations& before,
                    const Relations& after) {
  const auto drop = [&](std::string_view tag, const std::string& id) {
    if (xml::Element found = configuration.first_child("constraints").first_child(tag, id))
      found.remove();
  };
  if (before.prefer && !after.prefer) drop("rsc_location", service + "-prefers");
  for (const RelationRow& row : kRelationRows) {
    for (const std::string& name : before.*row.names) {
      if (std::ranges::count(after.*row.names, name) == 0)
        drop(row.link.tag, link_id(row.link, service, name));
    }
  }
}

base::Result<void> make_independent(xml::Element configuration, const std::string& service,
                                    const std::string& other) {
  if (const auto found = change::find_resource(configuration, other); !found) return found.error();
  for (const Link& link : {kColocation, kOrder}) {
    if (xml::Element found = find_link(configuration, link, service, other)) found.remove();
  }
  return {};
}

std::vector<std::string> describe_relations(xml::Element configuration, xml::Element resource) {
  std::set<std::string_view> ids;
  for (const xml::Element element : change::elements_in(resource)) ids.insert(element.id());
  ids.erase("");
  std::vector<std::string> clauses;
  const xml::Element constraints = configuration.first_child("constraints");
  if (!constraints) return clauses;
  for (const xml::Element each : constraints.children()) {
    const auto names_it = [&](xml::Element part) {
      return part.is("resource_ref") && ids.contains(part.id());
    };
    if (each.is("rsc_order") && ids.contains(each.attribute_or("then", ""))) {
      clauses.push_back(base::cat("starts after ", each.attribute_or("first", "")));
    } else if (!ids.contains(each.attribute_or("rsc", ""))) {
      if (std::ranges::any_of(change::elements_in(each), names_it)) {
        clauses.push_back(base::cat("is in the constraint ", each.id()));
      }
    } else if (each.is("rsc_colocation")) {
      const bool is_apart = each.attribute_or("score", "").starts_with('-');
      clauses.push_back(base::cat(is_apart ? "runs apart from " : "runs with ",
                                  each.attribute_or("with-rsc", "")));
    } else if (each.is("rsc_location")) {
      clauses.push_back(describe_location(each));
    } else {
      clauses.push_back(base::cat("needs the ticket ", each.attribute_or("ticket", "")));
    }
  }
  return clauses;
}

}  // namespace systole::crmd::services
