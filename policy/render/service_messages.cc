#include "policy/render/service_messages.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"

namespace systole::policy::render {
namespace {

/// The list of problems has the whole sentence, which is too long for a row.
std::string problem_label(const view::Problem& problem, const view::Service& service) {
  std::string label(name_of(problem.kind));
  std::ranges::replace(label, '_', ' ');
  std::vector<std::string> place;
  if (problem.resource && *problem.resource != service.name) place.push_back(*problem.resource);
  if (problem.node) place.push_back(*problem.node);
  return place.empty() ? label : base::cat(label, " (", base::join(place, " on "), ")");
}

}  // namespace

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
  if (top.stop_reason) notes.emplace_back(stop_reason_text(*top.stop_reason));
  if (!top.managed && !top.blocked)
    notes.emplace_back(top.maintenance ? "maintenance" : "unmanaged");
  std::size_t count = 0;
  for (const std::size_t index : service.problems) {
    const view::Problem& problem = view.problems[index];
    if (problem.kind == view::ProblemKind::kResourceUnmanaged && !top.managed) continue;
    if (++count == 1) notes.push_back(problem_label(problem, service));
  }
  if (count > 1) notes.push_back(base::cat(count - 1, " more problem", count > 2 ? "s" : ""));
  return base::join(notes, ", ");
}

}  // namespace systole::policy::render
