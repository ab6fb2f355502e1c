#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "lib/history/event.h"
#include "lib/history/source.h"

namespace systole::history {

/// Finds the starts on remote and guest nodes whose results may have been lost.
///
/// A remote node answers only through the connection that gave the order. If that connection breaks
/// first, the service runs without any event until the cluster looks at it again.
class LostStarts {
 public:
  /// A period in which a service may have run.
  struct Loss {
    std::string subject;  ///< as the decision names it
    Period period;
  };

  /// Events must be added in their order. Returns the periods that this event ends.
  std::vector<Loss> add(const Event& event);

 private:
  /// A start that a decision has ordered, and that has no result yet.
  struct Order {
    std::string subject;
    Time since{};              ///< it cannot have begun earlier
    bool is_doubtful = false;  ///< its connection may have broken
    bool is_lost = false;      ///< its node was connected again, so its result cannot arrive
  };
  using Key = std::pair<std::string, std::string>;  ///< a resource without instance, and a node

  void add_decision(const Decision& decision, Time time);
  std::vector<Loss> add_node_change(const NodeChange& change, Time time);
  std::vector<Loss> add_action(const Action& action, Time time);
  void doubt_connection(const std::string& node, Time time);

  std::map<Key, Order> orders_;
  std::map<std::string, bool> is_connected_;  ///< by remote node
};

}  // namespace systole::history
