#include "lib/model/kept_ties.h"

#include <algorithm>

#include "lib/base/fnv.h"
#include "lib/base/strings.h"
#include "lib/model/plan_units.h"

namespace systole::model {
namespace {

constexpr std::string_view kKeptTiesVersion = "1";
/// By direction.
constexpr std::array<char, 2> kTieMarks = {'<', '>'};

}  // namespace

std::optional<KeptTies> read_kept_ties(std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " ");
  if (words.size() < 2 || words.front() != kKeptTiesVersion) return std::nullopt;
  KeptTies ties;
  for (auto word = words.begin() + 2; word != words.end(); ++word) {
    if (word->starts_with(kTieMarks[PlanUnits::kUp])) {
      ties.dependencies.push_back(word->substr(1));
    } else if (word->starts_with(kTieMarks[PlanUnits::kDown])) {
      ties.dependents.push_back(word->substr(1));
    } else {
      return std::nullopt;
    }
  }
  return ties;
}

TieWriter::TieWriter(const Ties& ties) : units_(ties.units.size()) {
  for (Ties::UnitId id = 0; id < ties.units.size(); ++id) {
    const Ties::Unit& unit = ties.units[id];
    units_[id].digest = unit.orders_digest;
    // The remote nodes on which a resource runs change without any edit.
    for (std::size_t i = 0; i + unit.remote_ties < unit.depends_on.size(); ++i) {
      units_[id].ties[PlanUnits::kUp].push_back(unit.depends_on[i]);
      units_[unit.depends_on[i]].ties[PlanUnits::kDown].push_back(id);
    }
  }
  for (const auto& [name, id] : ties.primitives) {
    unit_by_name_.emplace(name, id);
    units_[id].names.push_back(name);
    units_[id].bytes += name.size() + 2;
    units_[id].digest += base::fnv1a(name);
  }
}

const std::string& TieWriter::text_for(std::string_view resource) {
  static const std::string kNone;
  const auto found = unit_by_name_.find(without_instance(resource));
  if (found == unit_by_name_.end()) return kNone;
  std::optional<std::string>& text = units_[found->second].text;
  if (!text) text = write(found->second);
  return *text;
}

std::vector<Ties::UnitId> TieWriter::reachable(Ties::UnitId from, std::size_t direction) const {
  std::vector<Ties::UnitId> found = {from};
  std::vector<bool> seen(units_.size());
  seen[from] = true;
  for (std::size_t next = 0; next < found.size(); ++next) {
    for (const Ties::UnitId id : units_[found[next]].ties[direction]) {
      if (!seen[id]) found.push_back(id);
      seen[id] = true;
    }
  }
  return found;
}

std::string TieWriter::write(Ties::UnitId id) const {
  std::array tied = {reachable(id, PlanUnits::kUp), reachable(id, PlanUnits::kDown)};
  tied[PlanUnits::kDown].erase(tied[PlanUnits::kDown].begin());
  if (tied[PlanUnits::kUp].size() + tied[PlanUnits::kDown].size() == 1 &&
      units_[id].names.size() == 1) {
    return {};
  }
  // Sums do not depend on the order of the resources in the configuration.
  std::array<std::uint64_t, 2> sums = {};
  std::size_t bytes = 0;
  for (std::size_t direction = 0; direction < tied.size(); ++direction) {
    for (const Ties::UnitId other : tied[direction]) {
      sums[direction] += units_[other].digest;
      bytes += units_[other].bytes;
    }
  }
  const std::string head =
      base::cat(kKeptTiesVersion, " ", base::fnv1a(base::cat(sums[0], " ", sums[1])), " ");
  if (bytes > kMaxKeptTiesBytes) return head + "*";
  std::vector<std::string> words;
  for (std::size_t direction = 0; direction < tied.size(); ++direction) {
    for (const Ties::UnitId other : tied[direction]) {
      for (const std::string_view name : units_[other].names) {
        words.push_back(base::cat(kTieMarks[direction], name));
      }
    }
  }
  std::ranges::sort(words);
  return head + base::join(words, " ");
}

}  // namespace systole::model
