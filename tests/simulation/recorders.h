#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "lib/history/record.h"
#include "tests/simulation/world.h"

namespace systole::simulation {

/// The history that a node has once it has copied everything from the others.
class MergedHistory : public history::Source {
 public:
  base::Result<std::vector<history::Event>> events(const history::Selection& selection) override;
  base::Result<history::Coverage> coverage() override { return periods; }
  base::Result<std::string> state_at(history::Time time) override;

  std::map<history::Position, history::Record> records;
  history::Coverage periods;
  std::map<history::Time, std::string> states;
  /// What no node knows: when each event was really recorded.
  std::unordered_map<history::EventId, Microseconds> true_times;
  /// The events of which no record has survived.
  std::vector<std::pair<Microseconds, history::Event>> lost;
};

/// A model of the recorders of all nodes, and of what they lose. A controller's last batch dies
/// with it, and a power cut takes the last seconds of a database. In some runs one node has no
/// recorder, and in some all recorders hang until their controllers drop events.
class Recorders {
 public:
  /// They draw from a stream of their own, so they change nothing else that a seed does.
  Recorders(const World& world, std::uint64_t seed, std::uint32_t nodes);

  /// `peers` are the nodes to which the recorder can announce it. `urgent` sends the batch at once.
  void add(const std::string& node, history::Record record, const std::vector<std::string>& peers,
           bool urgent);
  /// Notes a record that has reached no recorder.
  void add_lost(const std::string& node, history::Record record);
  /// Whether note_state() needs the CIB, because a stream begins.
  bool wants_state(const std::string& node, history::Time wall) const;
  /// The controller has changed its CIB, which is valid.
  void note_state(const std::string& node, history::Time wall, std::string cib);
  /// With `orderly`, the controller sends its last batch.
  void controller_ended(const std::string& node, history::Time wall, bool orderly);
  void power_lost(const std::string& node);

  /// `cib` is the one in effect, and `walls` are the clocks of the nodes.
  MergedHistory merge(const std::string& cib,
                      const std::map<std::string, history::Time>& walls) const;

 private:
  struct Entry {
    history::Record record;
    std::string node;
    Microseconds made_at{};
    Microseconds stored_at{};
    std::set<std::string> holders;
  };
  struct Stream {
    std::string node;
    std::string first_state;
    /// The true and the node's time of its items; empty if it was lost altogether.
    std::vector<std::pair<Microseconds, history::Time>> items;
  };

  bool takes_items(const std::string& node) const;

  const World& world_;
  Random random_;
  std::string without_recorder_;
  Microseconds hang_begin_{};
  Microseconds hang_end_{};
  std::vector<Entry> entries_;
  std::vector<Stream> streams_;
  std::map<std::string, std::size_t> live_;  ///< the place of each node's current stream
};

}  // namespace systole::simulation
