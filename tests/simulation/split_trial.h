#pragma once

#include <functional>
#include <set>
#include <string>

#include "tests/simulation/administrator.h"
#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Replaces the saboteur with Options::splits: two nodes lose contact several times. Their fence
/// devices cut the power slowly, and may be behind the failed network.
///
/// The promises: a node always survives; an outage that also hides the devices fences nobody; and
/// a node that is drained, idle or without its service network loses against one that can serve.
class SplitTrial {
 public:
  SplitTrial(Installation& installation, Administrator& administrator)
      : at_(installation), world_(installation.world), administrator_(administrator) {}

  /// `settle` waits until the cluster is whole and at rest, and returns whether it is.
  void run(const std::function<bool()>& settle);

  /// The fence devices; see Surroundings.
  void run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                       const std::function<bool()>& runs, const std::function<void(bool)>& done);

 private:
  struct Request {
    std::string target;
    bool cuts_power = false;
    Microseconds gives_up_at{};
    std::function<bool()> runs;
    std::function<void(bool)> done;
  };

  void send(const Request& request);
  void expect_fenced(const Machine& loser, std::string_view because);
  bool runs_more(Machine& machine, Machine& other) const;

  void restart_switch();
  void split_for_long();
  void pull_cable();
  void split_during_drain();
  void split_with_late_devices();

  Installation& at_;
  World& world_;
  Administrator& administrator_;
  std::set<std::string> unreachable_;  ///< nodes whose devices do not answer
  std::set<std::string> fenced_;       ///< in the current split
};

/// The nodes notice it up to a second apart.
void separate_two_nodes(Installation& at);

/// It is a violation if the other node is off too.
void cut_power_in_split(Installation& at, Host& victim);

}  // namespace systole::simulation
