#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "crmd/what_if/baseline.h"

namespace systole::crmd::what_if {

/// What becomes of the services after a failure. It collects the predictions of all partitions
/// whose nodes survive, and compares their sum with the baseline.
class Ending {
 public:
  explicit Ending(const Baseline& baseline)
      : baseline_(baseline), fates_(baseline.services.size()) {}

  /// Adds a partition. Of several reasons for an outage, the first one is kept.
  void add(const prediction::Prediction& partition);
  /// The cluster believes that the service runs on `node`, or keeps trying, but it does not work.
  void discount(std::size_t service, const std::string& node, const std::string& reason);
  /// The witness's guard suspends the services of `node` that need a lease.
  void hold(const std::string& node, const std::string& reason);
  /// The service has nothing to do with the outcome, like the connection to the failed node.
  void exempt(std::size_t service) { fates_[service].exempt = true; }
  /// Gives a reason to the services that have none yet, in case they turn out to be down.
  void blame(prediction::OutageCause cause, const std::string& reason);

  Outcome finish(NodeNames fenced) const;

 private:
  struct Fate {
    Place place;
    int partitions = 0;  ///< in which it is active
    bool interrupted = false;
    bool exempt = false;
    std::optional<prediction::OutageCause> cause;
    std::string reason;
  };

  Change change_of(std::size_t service) const;
  std::optional<std::string> duplication(std::size_t service) const;

  const Baseline& baseline_;
  std::vector<Fate> fates_;
};

}  // namespace systole::crmd::what_if
