// Random lives of two and three nodes. SYSTOLE_FIRST_SEED chooses other seeds.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/observer/follow/world.h"
#include "tests/unit/seeds.h"

namespace systole::observer::follow::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::array kKeys = {"/etc/a", "/etc/b", "/opt/x", "/opt/x/1", "/opt/x/2", "/opt/y/z/3"};

class Life {
 public:
  explicit Life(std::uint64_t seed)
      : world_(2 + static_cast<int>(seed % 2), seed), has_one_writer_(seed % 5 == 0) {
    for (const auto& node : world_.nodes) node->write("/etc/a", "as installed");
    world_[0].facts.serves = true;
    world_.boot_all();
    world_.run(10s);
    for (const auto& node : world_.nodes) node->flushed = node->disk.ledger;
  }

  /// Returns what has gone wrong.
  std::vector<std::string> run() {
    for (int event = 0; event < 60; ++event) {
      happen();
      if (below(3) == 0) {
        world_.run_steps(static_cast<int>(below(20)));
      } else {
        world_.run(std::chrono::seconds(1 + below(70)));
        world_.run_steps(static_cast<int>(below(20)));
      }
    }
    for (const auto& node : world_.nodes) {
      world_.move_to(*node, 0);
      node->change([](NodeFacts& facts) { facts.pause.clear(); });
    }
    world_.boot_all();
    world_.run(15min);
    check_equal(!has_one_writer_);
    world_[below(world_.nodes.size())].keep({"/"});
    world_.run(15min);
    check_equal(false);
    return world_.violations;
  }

 private:
  std::size_t below(std::size_t limit) { return world_.random() % limit; }

  std::string new_content() {
    return base::cat("text ", ++world_.serial, " ", std::string(below(30) == 0 ? 100'000 : 0, '.'));
  }

  void happen() {
    Node& node = world_[below(world_.nodes.size())];
    Node& writer = has_one_writer_ ? world_[0] : node;
    const std::string key = kKeys[below(kKeys.size())];
    const std::size_t choice = below(has_one_writer_ ? 16 : 22);
    if (choice < 6) return writer.write(key, new_content());
    if (choice < 8) return writer.write(key, "");
    if (choice < 10) return world_.move_to(node, static_cast<int>(below(2)));
    if (choice < 13) return world_.boot(node);
    if (choice == 13)
      return node.change(
          [&](NodeFacts& facts) { facts.pause = below(2) == 0 ? "is drained" : ""; });
    if (choice == 14) node.flushed = node.disk.ledger;
    // A ledger that has lost a change can only report a conflict, where none was necessary.
    if (choice == 15 && has_one_writer_) node.flushed = node.disk.ledger;
    if (choice == 15) return world_.cut_power(node);
    if (choice == 16) snapshots_[&node] = node.disk;
    if (choice == 17 || choice == 18) return restore(node, choice == 17);
    if (choice == 19) return rebuild(node);
    if (choice == 20) {
      const std::string content = new_content();
      for (const auto& each : world_.nodes) each->write(key, content);
    }
    if (choice == 21 && node.replica && !node.replica->is_comparing()) node.keep({});
  }

  /// The whole machine returns to its snapshot, or only its files come back from a backup.
  void restore(Node& node, bool is_whole) {
    if (!snapshots_.contains(&node)) return;
    const Disk& old = snapshots_[&node];
    if (is_whole) {
      node.flushed = old.ledger;
      world_.cut_power(node);
      node.disk = old;
      return;
    }
    for (const auto& [key, file] : old.files) {
      if (lies_in(key, "/etc") && key != "/etc" && file.content != node.content(key)) {
        // Nobody can tell this from an edit if the node has never recorded anything later.
        const Version recorded = node.flushed.rows[key].own.version;
        if (recorded.modified <= file.modified)
          world_.edits[key].emplace(recorded.state.digest, file.content);
        node.put_back(key, file);
      }
    }
  }

  /// It is installed anew, with the files of its last backup.
  void rebuild(Node& node) {
    world_.cut_power(node);
    node.disk = {snapshots_.contains(&node) ? snapshots_[&node].files : node.disk.files, {}};
    node.flushed = {};
    world_.boot(node);
    world_.run(1s);
    node.flushed = node.disk.ledger;
  }

  void check_equal(bool may_report) {
    const auto is_reported = [&](const std::string& key) {
      // A folder stays if it has a file that is reported.
      return std::ranges::any_of(world_.nodes, [&](const auto& node) {
        return std::ranges::any_of(node->replica->differences(), [&](const auto& each) {
          return lies_in(each.first, key) && each.second.verdict.reason >= Reason::kOff;
        });
      });
    };
    for (const auto& node : world_.nodes) {
      for (const auto& [key, file] : node->disk.files) {
        for (const auto& other : world_.nodes) {
          if (other->content(key) == file.content || (may_report && is_reported(key))) continue;
          world_.violations.push_back(base::cat(
              key, " differs on ", node->facts.name, " and ", other->facts.name,
              may_report ? " without a report: " : " in the end: ",
              static_cast<int>(node->reason(key)), " ", static_cast<int>(other->reason(key))));
        }
      }
    }
  }

  World world_;
  bool has_one_writer_;
  std::map<Node*, Disk> snapshots_;
};

TEST(FollowingLife, LosesNoVersionAndEndsEqualOrReported) {
  const char* chosen = std::getenv("SYSTOLE_FIRST_SEED");
  const auto first =
      base::parse_integer<std::uint64_t>(chosen == nullptr ? "" : chosen).value_or(1);
  const unsigned count = tests::seed_count(300, 5000);
  for (std::uint64_t seed = first; seed < first + count; ++seed)
    EXPECT_THAT(Life(seed).run(), testing::IsEmpty()) << "seed " << seed;
}

}  // namespace
}  // namespace systole::observer::follow::sim
