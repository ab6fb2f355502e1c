#pragma once

#include <gtest/gtest.h>

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/history/availability.h"
#include "lib/history/event_order.h"
#include "tests/unit/lib/history/timeline.h"

namespace systole::history::testing {

using Kind = NodeChange::Kind;

inline constexpr Presence kOnlyInstance{.active = true};
inline constexpr std::int64_t kOneHour = 3'600'000;

/// A history that was recorded from 0 to 100 s, unless a test changes that.
class HistoryOfACluster : public ::testing::Test, public Source, public Timeline {
 protected:
  base::Result<std::vector<Event>> events(const Selection& selection) override {
    std::vector<Event> found;
    for (const Event& event : Timeline::events) {
      const Record record = to_record(event, true);
      if (record.position >= selection.begin && record.position < selection.end &&
          record.subset >= selection.subset) {
        found.push_back(to_event(record.position, record.body).value());
      }
    }
    std::ranges::sort(found, {}, position_of);
    if (selection.newest && found.size() > selection.limit) {
      found.erase(found.begin(), found.end() - static_cast<std::ptrdiff_t>(selection.limit));
    }
    events_read_ += found.size();
    return found;
  }
  base::Result<Coverage> coverage() override { return coverage_; }
  base::Result<std::string> state_at(Time /*time*/) override {
    return base::cat(R"(<cib><configuration><nodes><node id="2" uname="node2"/></nodes><resources>
        <primitive id="web"/><group id="site"><primitive id="ip"/><primitive id="app"/></group>
        </resources></configuration><status>)",
                     status_, "</status></cib>");
  }

  Report report(const Query& query) {
    return run_query(*this, query, coverage_.back().end).value();
  }
  Availability row(const std::string& resource, std::optional<Time> since = {}) {
    for (const Availability& entry : report({View::kAvailability, since}).availability) {
      if (entry.resource == resource) return entry;
    }
    return {};
  }
  std::vector<std::string> lines() {
    std::vector<std::string> found;
    for (const Incident& incident : report({}).incidents) found.push_back(incident.summary);
    return found;
  }

  EventId start(std::int64_t time, const std::string& resource, const std::string& node,
                EventId cause = {}) {
    Action started = action("start", resource, node);
    started.first_instance = true;
    return add(time, started, cause);
  }
  EventId fail(std::int64_t time, const std::string& operation, const std::string& resource,
               const std::string& node, EventId cause = {}) {
    Action failed = action(operation, resource, node, {.active = operation == "monitor"});
    failed.failed = true;
    failed.exit_code = 1;
    return add(time, failed, cause);
  }
  EventId probe(std::int64_t time, const std::string& resource, const std::string& node,
                bool runs) {
    Action probed = action("monitor", resource, node);
    probed.exit_code = runs ? 0 : 7;
    return add(time, probed);
  }
  EventId change(std::int64_t time, Kind kind, const std::string& node, bool quorate,
                 std::vector<std::string> members, std::vector<HostedResource> resources = {}) {
    return add(time, NodeChange{kind, node, quorate, Milliseconds(kind == Kind::kLost ? 2000 : 0),
                                std::move(resources), EventId(time + 1), std::move(members)});
  }
  EventId edit(std::int64_t time, const std::string& path, std::vector<std::string> diff) {
    return add(
        time,
        ConfigurationChange{
            "node1", "ann", "crm", "0.5.0", {{"/cib/configuration/" + path, std::move(diff)}}});
  }
  EventId set_role(std::int64_t time, const std::string& owner, const std::string& role) {
    return edit(time, "resources/" + owner + "/meta_attributes[@id='m']/nvpair[@id='r']",
                {R"(+ <nvpair id="r" name="target-role" value=")" + role + R"("/>)"});
  }
  /// Links the events as a controller does, and then sets the clock from the event `first` on.
  void link_and_shift(std::size_t first, std::int64_t offset) {
    std::vector<Event>& all = Timeline::events;
    for (std::size_t i = 1; i < all.size(); ++i) {
      all[i].previous = all[i - 1].id;
      all[i].elapsed = all[i].time - all[i - 1].time;
    }
    for (std::size_t i = first; i < all.size(); ++i) all[i].time += Milliseconds(offset);
  }

  Coverage coverage_{{at(0), at(100'000)}};
  std::string status_;
  std::size_t events_read_ = 0;
};

}  // namespace systole::history::testing
