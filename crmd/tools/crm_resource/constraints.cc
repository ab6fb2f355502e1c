#include <map>
#include <set>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/strings.h"
#include "lib/cli/printable_line.h"
#include "policy/placement/locations.h"
#include "policy/placement/placement.h"
#include "policy/status/queries.h"

namespace systole::crmd::crm_resource {
namespace {

using cli::ExitCode;
using policy::RscId;

/// Nothing for the roles in which everything runs.
std::string role_text(std::string_view introduction, policy::Role role) {
  const bool says_something = role == policy::Role::kPromoted || role == policy::Role::kUnpromoted;
  return says_something ? base::cat(", ", introduction, " role=", policy::to_string(role)) : "";
}

class Printer {
 public:
  Printer(Context& context, bool recursive)
      : context_(context),
        recursive_(recursive),
        placement_(policy::place(context.status())),
        locations_(policy::location_constraints(context.status())) {}

  void show(RscId resource) {
    locations(resource, "");
    for (const Side side : {Side::kDependents, Side::kPrimaries}) {
      visited_ = {resource};
      colocations(resource, "", side);
    }
  }

 private:
  /// Who is shown: those that want to be with a resource, or those that it wants to be with.
  enum class Side { kDependents, kPrimaries };

  /// The last constraint first.
  void locations(RscId resource, const std::string& indent) {
    bool is_first = true;
    for (auto location = locations_.rbegin(); location != locations_.rend(); ++location) {
      if (location->resource != resource) continue;
      const std::map<policy::NodeId, base::Score> scores(location->scores.begin(),
                                                         location->scores.end());
      for (const policy::NodeId node : context_.status().node_order) {
        const auto score = scores.find(node);
        if (score == scores.end()) continue;
        if (is_first && !context_.out.is_structured()) {
          cli::print_line(context_.out, heading(indent, "Locations:"));
        }
        is_first = false;
        preference(*location, node, score->second, indent);
      }
    }
  }

  void preference(const policy::Location& location, policy::NodeId node, base::Score score,
                  const std::string& indent) {
    const std::string_view name = context_.status().node(node).name;
    const std::string_view resource = name_of(location.resource);
    const std::string_view id = location.why.rule.empty() ? location.why.detail : location.why.rule;
    if (context_.out.is_structured()) {
      cli::Element& element = root().add("rsc_location");
      element.set("node", name).set("rsc", resource).set("id", id);
      element.set("score", base::to_string(score));
      return;
    }
    cli::print_line(context_.out,
                    base::cat(indent, "  * Node ", name, " (score=", base::to_string(score),
                              ", id=", id, ", rsc=", resource, ")"));
  }

  void colocations(RscId resource, const std::string& indent, Side side) {
    const auto& lists = side == Side::kDependents ? placement_.with_this : placement_.this_with;
    bool is_first = true;
    for (const policy::Colocation* colocation : lists[resource.value()]) {
      if (!colocation->configured) continue;
      if (is_first && !context_.out.is_structured()) {
        cli::print_line(
            context_.out,
            heading(indent,
                    side == Side::kDependents
                        ? base::cat("Resources colocated with ", name_of(resource), ":")
                        : base::cat("Resources ", name_of(resource), " is colocated with:")));
      }
      is_first = false;
      one(*colocation, indent, side);
    }
  }

  void one(const policy::Colocation& colocation, const std::string& indent, Side side) {
    const bool shows_dependent = side == Side::kDependents;
    const RscId other = shows_dependent ? colocation.dependent : colocation.primary;
    const bool is_loop = recursive_ && !visited_.insert(other).second;
    if (context_.out.is_structured()) {
      add_element(colocation);
    } else if (is_loop) {
      cli::print_line(context_.out, base::cat(indent, "  * ", name_of(other),
                                              " (id=", colocation.id, " - loop)"));
    } else {
      cli::print_line(
          context_.out,
          base::cat(indent, "  * ", name_of(other), " (score=", base::to_string(colocation.score),
                    role_text(shows_dependent ? "needs" : "with", colocation.primary_role),
                    ", id=", colocation.id, ")"));
    }
    if (is_loop) return;
    locations(other, indent + "    ");
    if (recursive_) colocations(other, indent + "    ", side);
  }

  void add_element(const policy::Colocation& colocation) {
    cli::Element& element = root().add("rsc_colocation");
    element.set("id", colocation.id).set("rsc", name_of(colocation.dependent));
    element.set("with-rsc", name_of(colocation.primary));
    element.set("score", base::to_string(colocation.score));
    if (!colocation.node_attribute.empty()) {
      element.set("node-attribute", colocation.node_attribute);
    }
    if (colocation.dependent_role != policy::Role::kUnknown) {
      element.set("rsc-role", policy::to_string(colocation.dependent_role));
    }
    if (colocation.primary_role != policy::Role::kUnknown) {
      element.set("with-rsc-role", policy::to_string(colocation.primary_role));
    }
  }

  std::string_view name_of(RscId resource) const { return context_.status().resource(resource).id; }

  static std::string heading(const std::string& indent, std::string_view text) {
    return indent.empty() ? std::string(text) : base::cat(indent, "* ", text);
  }

  cli::Element& root() {
    std::vector<cli::Element>& children = context_.out.root().children();
    if (children.empty()) context_.out.root().add("constraints");
    return children.front();
  }

  Context& context_;
  bool recursive_;
  policy::Placement placement_;
  std::vector<policy::Location> locations_;
  std::set<RscId> visited_;
};

}  // namespace

ExitCode show_constraints(Context& context) {
  const bool recursive = context.line.has(kRecursive) || context.line.has(kStack);
  RscId resource = context.resource_id();
  if (!context.force()) resource = policy::top_of(context.status(), resource);
  if (context.out.is_structured()) context.out.root().add("constraints");
  Printer(context, recursive).show(resource);
  return ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
