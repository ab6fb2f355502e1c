#include "crmd/admin/services/first_copy.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "crmd/admin/machines/site.h"
#include "crmd/admin/services/follower_request.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using machines::Machine;
using machines::Site;
using Rows = std::vector<model::Row>;

constexpr std::chrono::milliseconds kShortestPause{250};
constexpr std::chrono::seconds kLongestPause{15};
constexpr std::chrono::minutes kSilentWait{1};
constexpr std::chrono::minutes kLongestStall{2};
constexpr std::chrono::minutes kLongestWait{30};

/// What the copy is waiting for.
struct Obstacle {
  std::string text{};    ///< empty if the copy is complete; it changes as the copy proceeds
  bool is_busy = false;  ///< an observer is at work, although the text stays the same
};

base::Result<Obstacle> obstacle_of(const base::Error& refusal) {
  switch (refusal.code) {
    case base::Errc::kBusy:
      return Obstacle{"the nodes are still comparing their files", true};
    case base::Errc::kNotFound:
      return Obstacle{"its observer has not noticed the service"};
    case base::Errc::kUnsupported:
      // Files never follow on this node.
      return Obstacle();
    default:
      return refusal;
  }
}

bool is_due(const model::Row& row) {
  return row[0] == "difference" &&
         (row[2] == "follows" || (row[2] == "paused" && row[5].ends_with(model::kPackagesPause)));
}

/// How many of the source's differences are still on their way to `target`.
base::Result<std::size_t> count_due(const Rows& of_source, Machine& target) {
  std::set<std::string> keys;
  for (const model::Row& row : of_source) {
    if (is_due(row) && row[4] == target.name()) keys.insert(row[1]);
  }
  if (keys.empty()) return 0UZ;
  // Only the node that has tried knows of a failed copy.
  const auto own = ask_follower(target, {"list"});
  if (!own) return own.error();
  for (const model::Row& row : *own) {
    if (row[2] == "blocked" || row[2] == "not_applicable") keys.erase(row[1]);
  }
  return keys.size();
}

base::Result<Obstacle> find_obstacle(Machine& source, const std::vector<Machine*>& targets) {
  // In this order, because the list has the copies only once the order is gone.
  const auto order = source.read(model::kAlignmentOrder);
  if (!order) return order.error();
  const auto rows = ask_follower(source, {"list"});
  if (!rows) return obstacle_of(rows.error());
  for (const Machine* target : targets) {
    // The list has no differences from a node whose observer is absent.
    const auto is_target = [&](const model::Row& row) {
      return row[0] == "peer" && row[1] == target->name();
    };
    if (std::ranges::none_of(*rows, is_target))
      return Obstacle{cat(target->name(), " does not compare its files")};
  }
  if (order->has_value()) return Obstacle{"the copy has not begun"};
  for (Machine* target : targets) {
    const auto count = count_due(*rows, *target);
    if (!count) return obstacle_of(count.error());
    if (*count == 0) continue;
    // The length of a list that is cut off shows no progress.
    return Obstacle{cat(target->name(), " lacks ", *count, " of them"),
                    rows->back()[0] == "omitted"};
  }
  return Obstacle();
}

class FirstCopy {
 public:
  FirstCopy(Machine& source, Nodes& nodes) : source_(source), nodes_(nodes) {}

  base::Result<bool> wait_silently() {
    const auto seen = machines::observe(source_);
    if (!seen) return seen.error();
    nodes_.ask([&](Machine& each) {
      if (each.name() != source_.name() && seen->is_online(each.name())) targets_.push_back(&each);
      return base::Result<void>();
    });
    last_progress_ = Site::current().now();
    return targets_.empty() ? true : wait(kSilentWait);
  }

  base::Result<void> wait_to_the_end() {
    const auto is_complete = wait(kLongestWait);
    if (!is_complete) return is_complete.error();
    if (*is_complete) return {};
    return {base::Errc::kTimeout,
            cat("The files of ", source_.name(), " have not all arrived: ", obstacle_,
                ". A failover can fail until they have; see systole files.")};
  }

 private:
  base::Result<bool> wait(std::chrono::minutes limit) {
    Site& site = Site::current();
    for (const auto end = site.now() + limit;;) {
      const auto asked = site.now();
      const auto found = find_obstacle(source_, targets_);
      if (!found) return found.error();
      if (found->text.empty()) return true;
      if (std::exchange(obstacle_, found->text) != found->text || found->is_busy)
        last_progress_ = site.now();
      if (site.now() >= std::min(end, last_progress_ + kLongestStall)) return false;
      // The observers have a low priority. On a slow node, our requests must leave them the
      // processor.
      const auto cost = std::chrono::duration_cast<base::Milliseconds>(site.now() - asked);
      site.sleep(std::clamp<base::Milliseconds>(4 * cost, kShortestPause, kLongestPause));
    }
  }

  Machine& source_;
  Nodes& nodes_;
  std::vector<Machine*> targets_;
  std::string obstacle_;
  std::chrono::steady_clock::time_point last_progress_;
};

}  // namespace

machines::Step await_first_copy(Machine& source, Nodes& nodes) {
  const auto copy = std::make_shared<FirstCopy>(source, nodes);
  return {
      .description = cat("Waiting until the other nodes have the files of ", source.name(), "."),
      .is_done = [copy] { return copy->wait_silently(); },
      .run = [copy] { return copy->wait_to_the_end(); }};
}

}  // namespace systole::crmd::services
