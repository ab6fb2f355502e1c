#pragma once

#include <map>
#include <string>
#include <vector>

#include "lib/import/keepalived/globals.h"

namespace systole::importer {

/// A script, a process, a file or an interface that changes the priority of a VRRP instance.
struct Tracker {
  Directive origin{};
  /// The resource ocf:systole:check that watches it. Its id is only a wish, and it has no
  /// attribute.
  Primitive probe{};
  /// 0 means that the node cannot have the addresses while the probe fails. A positive weight is
  /// added to the priority while the probe passes, and a negative one while it fails.
  int weight = 0;
  /// Exchanges passing and failing.
  bool is_reversed = false;
};

/// The blocks vrrp_script, vrrp_track_process and track_file of one node.
class TrackerDefinitions {
 public:
  /// Takes the definitions from `top`, the directives of the file.
  TrackerDefinitions(Conversion& conversion, Block& top, const KeepalivedGlobals& globals);

  /// Takes the lists track_script, track_process, track_file and track_interface from `block`.
  std::vector<Tracker> read_lists(Block& block);

  /// Reports the definitions that no list has named.
  void report_unused();

 private:
  struct Definition {
    const Directive* section = nullptr;
    Tracker tracker{};
    bool is_used = false;
  };

  Conversion& conversion_;
  /// By the keyword of the list that can name them, and their name.
  std::map<std::pair<std::string, std::string>, Definition> definitions_;
};

/// A tracker without weight for the carrier of the interface `nic`.
Tracker link_tracker(const Directive& origin, const std::string& nic);

}  // namespace systole::importer
