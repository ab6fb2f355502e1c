#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/import/keepalived/globals.h"

namespace systole::importer {

/// A script, a process, a file or an interface that changes the priority of a VRRP instance.
struct Tracker {
  Directive origin{};
  /// The list that can name it, such as track_script, and its name there.
  std::string list{};
  std::string name{};
  /// The resource ocf:systole:check that watches it. Its id is only a wish, and it has no
  /// attribute.
  Primitive probe{};
  /// What is added to the priority while the tracker applies. 0 means that the node then cannot
  /// have the addresses.
  int weight = 0;
  /// Whether it applies while the probe passes, and not while it fails.
  bool applies_on_pass = false;
};

/// The trackers that count. keepalived counts each object once: a tracker without a weight wins,
/// and otherwise the later one.
std::vector<const Tracker*> effective_trackers(const std::vector<Tracker>& trackers);

/// The blocks vrrp_script, vrrp_track_process, track_file and interface_up_down_delays of one node.
class TrackerDefinitions {
 public:
  /// Takes the definitions from `top`, the directives of the file.
  TrackerDefinitions(Conversion& conversion, Block& top, const KeepalivedGlobals& globals);

  /// Takes the lists track_script, track_process, track_file and track_interface from `block`,
  /// which is the block of `section`, one of the directives of the file.
  std::vector<Tracker> read_lists(const Directive& section, Block& block);

  /// A tracker without weight for the carrier of the interface `nic`.
  Tracker link_tracker(const Directive& origin, const std::string& nic) const;

  /// Reports the definitions that no list has named.
  void report_unused();

 private:
  /// `weight NUMBER [reverse]`, as the source has it.
  struct Weight {
    int number = 0;
    bool is_reversed = false;
  };
  struct Definition {
    const Directive* section = nullptr;
    Primitive probe{};
    Weight weight{};
    bool is_used = false;
  };

  void read_definition(const Directive& section, const KeepalivedGlobals& globals);
  void read_link_delays(const Directive& section);
  /// Reads the values of `line`, beginning at `first`, and reports faults for `origin`.
  void read_weight(const Directive& origin, const Directive& line, std::size_t first,
                   Weight& weight);
  std::optional<Tracker> read_item(const Directive& section, const Directive& list,
                                   const Directive& line);

  Conversion& conversion_;
  /// By the keyword of the list that can name them, and their name.
  std::map<std::pair<std::string, std::string>, Definition> definitions_;
  /// The parameters fall and rise of the interfaces that have delays.
  std::map<std::string, Parameters> link_delays_;
};

/// A tracker without weight that applies while `nic` is missing or disabled. Its list is empty,
/// because keepalived has no such tracker.
Tracker presence_tracker(const Directive& origin, const std::string& nic);

}  // namespace systole::importer
