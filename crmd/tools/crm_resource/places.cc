#include "crmd/tools/crm_resource/places.h"

#include <algorithm>
#include <ctime>
#include <set>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/iso8601.h"
#include "lib/base/strings.h"
#include "lib/cib/sections.h"
#include "lib/cli/local_time.h"
#include "policy/status/queries.h"

namespace systole::crmd::crm_resource {
namespace {

using base::Errc;
using base::Result;
using cli::ExitCode;

constexpr std::string_view kForbid = "-INFINITY";
constexpr std::string_view kPrefer = "INFINITY";

/// The ids that the parts of a constraint with a lifetime have.
struct RuleIds {
  std::string rule;
  std::string expression;
  std::string lifetime;
};

constexpr std::string_view kPreferPrefix = "cli-prefer-";
constexpr std::string_view kBanPrefix = "cli-ban-";

std::string prefer_id(const std::string& resource) {
  return base::cat(kPreferPrefix, resource);
}

std::string ban_id(const std::string& resource, const std::string& node) {
  return base::cat(kBanPrefix, resource, "-on-", node);
}

/// The constraint by which a restart keeps the resource from a node. Not that of a ban, which is
/// the administrator's.
std::string pause_id(const std::string& resource, const std::string& node) {
  return base::cat("cli-restart-", resource, "-on-", node);
}

/// A constraint between a resource and one node.
struct Location {
  std::string id;
  std::string resource;
  std::string node;
  std::string_view score;
  std::string_view role = {};  ///< empty: every role
  std::string end = {};        ///< of its lifetime, which makes it a rule; empty: none
  RuleIds ids = {};
};

/// When a lifetime that begins now ends; empty when none was asked for. kUsage for text that is no
/// duration.
Result<std::string> end_of_lifetime(Context& context) {
  const std::optional<std::string> text = context.line.value(kLifetime);
  if (!text) return std::string();
  const Result<base::CalendarPeriod> period = base::parse_period(*text);
  if (!period) {
    context.out.error(base::cat("Invalid duration specified: ", *text));
    context.out.error(
        "Please refer to https://en.wikipedia.org/wiki/ISO_8601#Durations for examples of valid "
        "durations");
    return {Errc::kUsage, ""};
  }
  return base::format_timestamp(base::add(cli::local_now(), *period));
}

void tell_end(Context& context, const std::string& end) {
  if (end.empty() || context.quiet()) return;
  context.out.line("Migration will take effect until: " + end);
}

void append(xml::Element constraints, const Location& location) {
  xml::Element root = constraints.append("rsc_location");
  root.set_attribute("id", location.id);
  root.set_attribute("rsc", location.resource);
  if (!location.role.empty()) root.set_attribute("role", location.role);
  if (location.end.empty()) {
    root.set_attribute("node", location.node);
    root.set_attribute("score", location.score);
    return;
  }
  xml::Element rule = root.append("rule");
  rule.set_attribute("id", location.ids.rule);
  rule.set_attribute("score", location.score);
  rule.set_attribute("boolean-op", "and");
  xml::Element place = rule.append("expression");
  place.set_attribute("id", location.ids.expression);
  place.set_attribute("attribute", "#uname");
  place.set_attribute("operation", "eq");
  place.set_attribute("value", location.node);
  place.set_attribute("type", "string");
  xml::Element time = rule.append("date_expression");
  time.set_attribute("id", location.ids.lifetime);
  time.set_attribute("operation", "lt");
  time.set_attribute("end", location.end);
}

/// Whether the CIB has the constraint with a lifetime and `location` has none, or the reverse: the
/// two cannot be merged.
bool has_other_form(const Context& context, const Location& location) {
  const xml::Element section = cib::section_or_root(context.document(), "constraints");
  const xml::Element existing =
      section ? section.first_child("rsc_location", location.id) : xml::Element();
  return existing && static_cast<bool>(existing.first_child("rule")) == location.end.empty();
}

/// Deletes constraints and makes others or brings them up to date, in one change.
Result<void> write_constraints(Context& context, std::vector<std::string> removed,
                               const std::vector<Location>& wanted) {
  for (const Location& location : wanted) {
    if (has_other_form(context, location)) removed.push_back(location.id);
  }
  xml::Document input = xml::Document::create("constraints");
  for (const std::string& id : removed) {
    xml::Element mark = input.root().append("rsc_location");
    mark.set_attribute("id", id);
    mark.set_attribute("__delete__", "true");
  }
  for (const Location& location : wanted) append(input.root(), location);
  cib::CallOptions options = cib::CallOption::kCanCreate;
  if (!removed.empty()) options = options | cib::CallOption::kMixedUpdate;
  return context.change({.operation = cib::Operation::kModify,
                         .target = "constraints",
                         .options = options,
                         .input = input.root()});
}

std::string_view wanted_role(const Context& context) {
  return context.line.has(kPromoted) ? "Promoted" : "Started";
}

void warn_of_ban(Context& context, const std::string& resource, const std::string& node) {
  if (context.quiet()) return;
  const std::string_view what = context.line.has(kPromoted) ? "being promoted" : "running";
  context.out.line(base::cat("WARNING: Creating rsc_location constraint '", ban_id(resource, node),
                             "' with a score of -INFINITY for resource ", resource, " on ", node,
                             "."));
  context.out.line(base::cat("\tThis will prevent ", resource, " from ", what, " on ", node,
                             " until the constraint is removed using the clear option or by "
                             "editing the CIB with an appropriate tool"));
  context.out.line(
      base::cat("\tThis will be the case even if ", node, " is the last node in the cluster"));
}

/// The ban that the command line asks for, after telling what it means.
Location announced_ban(Context& context, const std::string& node, const std::string& end) {
  tell_end(context, end);
  warn_of_ban(context, context.id(), node);
  const std::string id = ban_id(context.id(), node);
  return {.id = id,
          .resource = context.id(),
          .node = node,
          .score = kForbid,
          .role = wanted_role(context),
          .end = end,
          .ids = {id + "-rule", id + "-expr", id + "-lifetime"}};
}

Location announced_preference(Context& context, const std::string& node, const std::string& end) {
  tell_end(context, end);
  const std::string& resource = context.id();
  return {.id = prefer_id(resource),
          .resource = resource,
          .node = node,
          .score = kPrefer,
          .role = wanted_role(context),
          .end = end,
          .ids = {"cli-prefer-rule-" + resource, "cli-prefer-expr-" + resource,
                  "cli-prefer-lifetime-end-" + resource}};
}

ExitCode ban_node(Context& context, const std::string& node) {
  const Result<std::string> end = end_of_lifetime(context);
  if (!end) return ExitCode::kUsage;
  const Result<void> banned = write_constraints(context, {}, {announced_ban(context, node, *end)});
  return banned ? ExitCode::kOk : fail(context.out, banned.error());
}

/// The nodes where the resource is active; of a promotable clone that is promoted on one node, that
/// node.
std::vector<std::string> decisive_nodes(const Context& context) {
  const policy::Status& status = context.status();
  const std::vector<Place> places = places_of(status, {context.resource_id()});
  std::vector<std::string> all;
  std::vector<std::string> promoted;
  for (const Place& place : places) {
    const std::string name(status.node(place.node).name);
    all.push_back(name);
    if (place.promoted) promoted.push_back(name);
  }
  const bool is_promotable = context.resource().is_clone() && context.resource().clone.promotable;
  if (is_promotable && (promoted.size() == 1 || context.line.has(kPromoted))) return promoted;
  return all;
}

ExitCode ban_where_it_is(Context& context) {
  const std::vector<std::string> nodes = decisive_nodes(context);
  if (nodes.size() != 1) {
    return fail(context.out, ExitCode::kUsage,
                base::cat("Resource '", context.id(), "' not moved: active in ", nodes.size(),
                          " locations.\nTo prevent '", context.id(),
                          "' from running on a specific location, specify a node."));
  }
  return ban_node(context, nodes.front());
}

/// The node that a constraint of ours is about.
std::string constraint_node(xml::Element constraint) {
  if (const auto node = constraint.attribute("node"); node) return std::string(*node);
  const xml::Element rule = constraint.first_child("rule");
  if (!rule) return "";
  for (const xml::Element expression : rule.children("expression")) {
    if (expression.attribute_or("attribute", "") == "#uname") {
      return std::string(expression.attribute_or("value", ""));
    }
  }
  return "";
}

bool has_expired(xml::Element constraint, std::int64_t now) {
  const xml::Element rule = constraint.first_child("rule");
  const xml::Element date = rule ? rule.first_child("date_expression") : xml::Element();
  if (!date || date.attribute_or("operation", "") != "lt") return false;
  const Result<base::Timestamp> end =
      base::parse_timestamp(date.attribute_or("end", ""), cli::local_time(now));
  return end && end->seconds < now;
}

/// Which of the constraints made by earlier moves and bans are meant.
struct ClearFilter {
  std::string node = {};        ///< only about this node; empty: about any
  bool any_preference = false;  ///< moves to other nodes too
  bool expired_only = false;    ///< only those whose lifetime has ended
  bool promoted_only = false;   ///< only those about the promoted role
};

bool is_about_promotion(xml::Element constraint) {
  return policy::parse_role(constraint.attribute_or("role", "")) == policy::Role::kPromoted;
}

/// The ids of those that are there, for the resource or, if none is named, for all resources.
std::vector<std::string> earlier_constraints(const Context& context, const ClearFilter& filter) {
  const xml::Element section = cib::section_or_root(context.document(), "constraints");
  std::vector<std::string> found;
  if (!section.is("constraints")) return found;
  std::set<std::string> bans;
  for (const policy::Node& node : context.status().nodes) {
    if (!filter.node.empty() && node.name != filter.node) continue;
    bans.insert(ban_id(context.id(), std::string(node.name)));
    // Left by a restart that was killed.
    bans.insert(pause_id(context.id(), std::string(node.name)));
  }
  const std::int64_t now = std::time(nullptr);
  for (const xml::Element constraint : section.children("rsc_location")) {
    const std::string id(constraint.id());
    const bool of_any_resource = context.id().empty();
    const bool other_node = !filter.node.empty() && constraint_node(constraint) != filter.node;
    const bool is_preference =
        of_any_resource ? id.starts_with(kPreferPrefix) : id == prefer_id(context.id());
    const bool is_ban =
        of_any_resource ? id.starts_with(kBanPrefix) && !other_node : bans.contains(id);
    if (!is_preference && !is_ban) continue;
    if (is_preference && other_node && !filter.any_preference) continue;
    if (filter.expired_only && !has_expired(constraint, now)) continue;
    if (filter.promoted_only && !is_about_promotion(constraint)) continue;
    found.push_back(id);
  }
  return found;
}

Result<void> delete_constraints(Context& context, const std::vector<std::string>& ids) {
  if (ids.empty()) return {};
  xml::Document objects = xml::Document::create("constraints");
  for (const std::string& id : ids) {
    objects.root().append("rsc_location").set_attribute("id", id);
  }
  return context.change(
      {.operation = cib::Operation::kDelete, .target = "constraints", .input = objects.root()});
}

ExitCode move_to(Context& context, const std::string& node) {
  const std::vector<std::string> nodes = decisive_nodes(context);
  const bool is_there = nodes.size() == 1 && nodes.front() == node;
  if (is_there && !context.force()) {
    context.out.error(
        base::cat("crm_resource: Error performing operation: ", cli::exit_text(ExitCode::kExists)));
    return ExitCode::kExists;
  }
  const Result<std::string> end = end_of_lifetime(context);
  if (!end) return ExitCode::kUsage;
  std::vector<Location> wanted = {announced_preference(context, node, *end)};
  const bool is_forced = context.force() && !is_there;
  if (is_forced && nodes.size() == 1) {
    wanted.push_back(announced_ban(context, nodes.front(), *end));
  }
  // Whatever an earlier move or ban said about this resource and node is no longer wanted.
  const Result<void> moved = write_constraints(
      context, earlier_constraints(context, {.node = node, .any_preference = true}), wanted);
  if (!moved) return fail(context.out, moved.error());
  if (is_forced && nodes.size() > 1) {
    context.out.line(base::cat("Resource '", context.id(), "' is currently active in ",
                               nodes.size(), " locations.  One may now move to ", node));
    context.out.line(base::cat("To prevent '", context.id(),
                               "' from being active at a specific location, specify a node."));
  }
  return ExitCode::kOk;
}

}  // namespace

bool is_instance(const Context& context) {
  return context.resource().instance >= 0 && context.resource().id == context.id() &&
         context.resource().id != context.resource().base_id;
}

ExitCode refuse_instance(Context& context) {
  return fail(context.out, ExitCode::kInvalidParameter,
              base::cat("Cannot operate on clone resource instance '", context.id(), "'"));
}

Result<void> pause_on_node(Context& context, const std::string& resource, const std::string& node) {
  return write_constraints(
      context, {},
      {{.id = pause_id(resource, node), .resource = resource, .node = node, .score = kForbid}});
}

Result<void> end_pause(Context& context, const std::string& resource, const std::string& node) {
  return delete_constraints(context, {pause_id(resource, node)});
}

std::string command_to_end_pause(const std::string& resource, const std::string& node) {
  return base::cat("cibadmin --delete --scope constraints --xml-text '<rsc_location id=\"",
                   pause_id(resource, node), "\"/>'");
}

ExitCode move(Context& context) {
  if (is_instance(context)) return refuse_instance(context);
  if (!context.node()) return ban_where_it_is(context);
  return move_to(context, context.node_name());
}

ExitCode ban(Context& context) {
  if (is_instance(context)) return refuse_instance(context);
  if (!context.node()) return ban_where_it_is(context);
  return ban_node(context, context.node_name());
}

ExitCode clear(Context& context) {
  const std::vector<std::string> ids =
      earlier_constraints(context, {.node = context.node_name(),
                                    .any_preference = context.force(),
                                    .expired_only = context.line.has(kExpired),
                                    .promoted_only = context.line.has(kPromoted)});
  const Result<void> removed = delete_constraints(context, ids);
  if (!removed) return fail(context.out, removed.error());
  if (context.quiet()) return ExitCode::kOk;
  for (const std::string& id : ids) context.out.line("Removing constraint: " + id);
  return ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
