#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/simulation/administrator.h"
#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Replaces the saboteur with Options::devices: two nodes lose contact while some of their fence
/// devices are slow, silent, limited to one session, or wrong.
///
/// The promises: the node that the status has named wins, and the other one never fences it.
class DeviceTrial {
 public:
  using Done = std::function<void(const fencing::ActionResult&)>;

  DeviceTrial(Installation& installation, Administrator& administrator)
      : at_(installation), world_(installation.world), administrator_(administrator) {}

  /// `settle` waits until the cluster is whole and at rest, and returns whether it is.
  void run(const std::function<bool()>& settle);

  /// See Surroundings.
  void run_agent(const fencing::RunAgent& order, const std::function<bool()>& runs,
                 const Done& done);

 private:
  enum class Condition : std::uint8_t { kWorks, kSilent, kUnreachable, kRefusesLogin, kWrong };

  void keep_monitoring(const RackDevice& device);
  void serve(const RackDevice& device, fencing::Action action, const std::function<bool()>& runs,
             const Done& done);
  void cut_power(Host& victim);
  void break_devices();
  void silence_spare_devices();
  std::optional<std::string> named_winner() const;
  void split();

  Installation& at_;
  World& world_;
  Administrator& administrator_;
  std::map<std::string, Condition> conditions_;  ///< by device
  std::map<int, std::function<bool()>>
      sessions_;                  ///< by level: whether the last user is still there
  std::set<std::string> fenced_;  ///< in the current split
};

}  // namespace systole::simulation
