#include "crmd/health/judge.h"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "crmd/health/parts.h"
#include "crmd/health/table.h"
#include "policy/render/service_messages.h"

namespace systole::crmd::health {
namespace {

/// Mail servers refuse long lines, and nobody reads them.
constexpr std::size_t kMostTextsInOneMessage = 3;

/// The text of some problems with the same advice, followed by that advice.
std::string message_of(const View& view, const std::vector<const Problem*>& problems) {
  const Problem& first = *problems.front();
  // The beginning is not repeated: "web is not ready for a failover: A; B".
  const std::string heading = first.text.substr(0, first.text.find(": ")) + ": ";
  std::vector<std::string> texts;
  std::vector<Finding> findings;
  std::size_t omitted = 0;
  for (const Problem* each : problems) {
    if (each->finding) omitted += each->finding->omitted;
    if (texts.size() == kMostTextsInOneMessage) {
      ++omitted;
      continue;
    }
    const bool repeats = !texts.empty() && each->text.starts_with(heading);
    texts.push_back(each->text.substr(repeats ? heading.size() : 0));
    if (each->finding) findings.push_back(*each->finding);
  }
  if (omitted > 0) texts.push_back(cat("systole check lists ", omitted, " more"));
  std::string advice = first.advice;
  if (!findings.empty()) {
    advice += cat(advice.empty() ? "" : "; ", "to accept ",
                  findings.size() == 1 ? "it" : cat("these ", findings.size()), ", run ",
                  policy::render::accept_command(view, findings));
  }
  return base::join(texts, "; ") + (advice.empty() ? "" : cat(" (", advice, ")"));
}

/// A problem with a time keeps a line of its own, which shows that time.
void merge_equal_repairs(View& view) {
  std::map<std::pair<Health, std::string_view>, std::size_t> firsts;
  std::vector<std::vector<const Problem*>> groups(view.problems.size());
  for (std::size_t i = 0; i < view.problems.size(); ++i) {
    Problem& problem = view.problems[i];
    problem.shown_with = i;
    if (!problem.advice.empty() && !problem.since)
      problem.shown_with = firsts.try_emplace({problem.severity, problem.advice}, i).first->second;
    groups[problem.shown_with].push_back(&problem);
  }
  for (std::size_t i = 0; i < groups.size(); ++i)
    view.problems[i].shown = groups[i].empty() ? "" : message_of(view, groups[i]);
}

void judge_services(View& view) {
  std::unordered_map<std::string_view, Service*> by_mirror;
  for (Service& service : view.services) {
    service.problems.clear();
    service.health = view.resources[service.main].health;
    if (service.mirror) by_mirror.emplace(*service.mirror, &service);
  }
  if (view.problems.empty()) return;
  std::unordered_map<std::string_view, Service*> by_resource;
  for (const Resource& resource : view.resources) {
    if (!resource.service) continue;
    by_resource.emplace(resource.id, &view.services[*resource.service]);
    by_resource.emplace(resource.configured_id, &view.services[*resource.service]);
  }
  for (std::size_t i = 0; i < view.problems.size(); ++i) {
    const Problem& problem = view.problems[i];
    const auto& index = problem.mirror.empty() ? by_resource : by_mirror;
    const auto found =
        index.find(problem.mirror.empty() ? problem.resource.value_or("") : problem.mirror);
    if (found == index.end()) continue;
    Service& service = *found->second;
    service.problems.push_back(i);
    // Only the main resource tells whether clients are served.
    service.health = std::max(service.health, Health::kDegraded);
  }
}

/// Whether `member` is the resource `id`, or lies inside it.
bool belongs_to(const View& view, const std::string& member, std::string_view id) {
  for (const Resource& resource : view.resources) {
    if (resource.id != member && resource.configured_id != member) continue;
    for (const Resource* at = &resource; at != nullptr;
         at = at->parent ? &view.resources[*at->parent] : nullptr) {
      if (at->id == id || at->configured_id == id) return true;
    }
  }
  return false;
}

}  // namespace

void judge(View& view) {
  view.problems.clear();
  for (const Row& row : table()) {
    if (row.find == nullptr || (view.partial && row.has(kNeedsWholeCib))) continue;
    for (Problem& problem : row.find(view)) {
      problem.id = row.id;
      problem.needs_person = problem.needs_person || row.has(kNeedsPerson);
      problem.is_event = row.has(kIsEvent);
      problem.message = message_of(view, {&problem});
      view.problems.push_back(std::move(problem));
    }
  }
  std::ranges::stable_sort(view.problems, std::greater(), &Problem::severity);
  summarize(view);
}

void summarize(View& view) {
  merge_equal_repairs(view);
  judge_services(view);
  view.health = view.problems.empty() ? Health::kHealthy : view.problems.front().severity;
}

std::vector<std::string> waiting_messages(View view, std::string_view resource) {
  judge(view);
  std::vector<std::string> messages;
  for (const Problem& each : view.problems) {
    if (each.needs_person && (!each.resource || belongs_to(view, *each.resource, resource)))
      messages.push_back(each.message);
  }
  return messages;
}

}  // namespace systole::crmd::health
