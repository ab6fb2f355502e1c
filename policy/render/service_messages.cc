#include "policy/render/service_messages.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"

namespace systole::policy::render {
namespace {

/// The list of problems has the whole sentence, which is too long for a row.
std::string problem_label(const view::Problem& problem, const view::Service& service) {
  std::string label(problem.id);
  std::ranges::replace(label, '-', ' ');
  std::vector<std::string> place;
  if (problem.resource && *problem.resource != service.name) place.push_back(*problem.resource);
  if (problem.node) place.push_back(*problem.node);
  return place.empty() ? label : base::cat(label, " (", base::join(place, " on "), ")");
}

}  // namespace

const view::Resource* first_stopped_member(const view::View& view, view::ResourceIndex group) {
  if (view.resources[group].kind != model::ResourceKind::kGroup) return nullptr;
  for (std::size_t i = group + 1; i < view.resources.size(); ++i) {
    const view::Resource& member = view.resources[i];
    if (member.parent != group) break;
    if (member.stop_reason) return &member;
  }
  return nullptr;
}

std::string mirror_summary(const view::View& view, const view::Service& service) {
  if (!service.mirror) return {};
  std::vector<std::string> current;
  std::vector<std::string> others;
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    if (copy.mirror != *service.mirror) continue;
    if (copy.is_current()) {
      current.push_back(copy.node);
    } else {
      others.push_back(base::cat(copy.node, " ", copy.state,
                                 copy.percent ? base::cat(", ", *copy.percent, " %") : ""));
    }
  }
  if (!others.empty()) return base::join(others, "; ");
  if (current.empty()) return "unknown";
  return current.size() == 1 ? "only on " + current.front() : "current";
}

std::string service_notes(const view::View& view, const view::Service& service) {
  const view::Resource& top = view.resources[service.main];
  std::vector<std::string> notes;
  if (top.stop_reason) {
    notes.emplace_back(stop_reason_text(*top.stop_reason));
  } else if (const view::Resource* member = first_stopped_member(view, service.main);
             member != nullptr && member->stop_reason) {
    notes.push_back(
        base::cat(member->id, " stopped (", stop_reason_text(*member->stop_reason), ")"));
  }
  if (!top.managed && !top.blocked)
    notes.emplace_back(top.maintenance ? "maintenance" : "unmanaged");
  for (const view::Resource& each : view.resources | std::views::drop(service.main)) {
    if (&each != &top && each.parent != service.main) break;
    if (each.is_unmonitored) notes.push_back(each.id + " is not monitored");
  }
  std::size_t count = 0;
  for (const std::size_t index : service.problems) {
    const view::Problem& problem = view.problems[index];
    if (problem.id == "resource-unmanaged" && !top.managed) continue;
    if (problem.shown.empty() && std::ranges::count(service.problems, problem.shown_with) > 0)
      continue;
    if (++count == 1) notes.push_back(problem_label(problem, service));
  }
  if (count > 1) notes.push_back(base::cat(count - 1, " more problem", count > 2 ? "s" : ""));
  return base::join(notes, ", ");
}

std::string standby_text(const view::Service& service) {
  std::string text(service.standby ? name_of(*service.standby) : "");
  std::ranges::replace(text, '_', ' ');
  return text;
}

std::string accept_command(const view::View& view, const std::vector<view::Finding>& findings) {
  const auto accepted = base::split(view.accepted, ", \t\r\n");
  std::vector<std::string> entries(accepted.begin(), accepted.end());
  for (const view::Finding& finding : findings) {
    std::string entry = model::acceptance_of(finding.rule, finding.subject);
    if (std::ranges::count(entries, entry) == 0) entries.push_back(std::move(entry));
  }
  return base::cat("systole set cluster ", model::kAcceptedProperty, "=",
                   base::shell_quote(base::join(entries, " ")));
}

}  // namespace systole::policy::render
