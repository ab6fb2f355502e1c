#include "crmd/what_if/by_service.h"

#include <algorithm>
#include <map>
#include <set>

namespace systole::crmd::what_if {
namespace {

void extend_place(Place& place, const Place& more) {
  const auto extend = [](NodeNames& names, const NodeNames& added) {
    for (const std::string& name : added) {
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
  };
  extend(place.nodes, more.nodes);
  extend(place.promoted, more.promoted);
}

class ServiceColumns {
 public:
  explicit ServiceColumns(const std::vector<Service>& parts) : parts_(parts) {
    std::set<std::string_view> running;
    for (const Service& part : parts) {
      if (!part.is_companion) running.insert(part.owner);
    }
    std::map<std::string_view, std::size_t> by_name;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const Service& part = parts[i];
      const std::string& name = running.contains(part.owner) ? part.owner : part.id;
      const std::size_t column = by_name.emplace(name, columns_.size()).first->second;
      if (column == columns_.size()) {
        columns_.push_back({name, {}, name});
        members_.emplace_back();
      }
      column_of_.push_back(column);
      if (!is_member(i)) continue;
      members_[column].push_back(i);
      extend_place(columns_[column].place, part.place);
    }
  }

  const std::vector<Service>& columns() const { return columns_; }

  std::vector<Change> join(const std::vector<Change>& changes) const {
    std::map<std::size_t, Change> worst;
    for (const Change& change : changes) {
      if (!is_member(change.service) && !change.is_outage()) continue;
      Change& known = worst[column_of_[change.service]];
      if (change.effect > known.effect) known = change;
    }
    std::vector<Change> joined;
    for (auto& [column, change] : worst) {
      change.service = column;
      change.place = place_after(changes, column);
      joined.push_back(std::move(change));
    }
    return joined;
  }

 private:
  /// False for a companion in the column of its service.
  bool is_member(std::size_t part) const {
    return !parts_[part].is_companion || columns_[column_of_[part]].id == parts_[part].id;
  }

  Place place_after(const std::vector<Change>& changes, std::size_t column) const {
    Place place;
    for (const std::size_t part : members_[column]) {
      const auto change = std::ranges::lower_bound(changes, part, {}, &Change::service);
      const bool has_changed = change != changes.end() && change->service == part;
      extend_place(place, has_changed ? change->place : parts_[part].place);
    }
    return place;
  }

  const std::vector<Service>& parts_;
  std::vector<Service> columns_;
  std::vector<std::size_t> column_of_;             ///< for each part
  std::vector<std::vector<std::size_t>> members_;  ///< for each column
};

}  // namespace

Report by_service(const Report& report) {
  const ServiceColumns columns(report.services);
  Report joined = report;
  joined.services = columns.columns();
  for (Scenario& scenario : joined.scenarios) {
    for (Outcome& outcome : scenario.outcomes) outcome.changes = columns.join(outcome.changes);
  }
  return joined;
}

}  // namespace systole::crmd::what_if
