#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// Why planned actions do not start yet. The coordinator shows this in the status section, because
/// only it knows of limits, notifications, fencings and earlier ties (decision 0032).
namespace systole::model {

enum class WaitReason : std::uint8_t {
  kOperation,        ///< it depends on an operation
  kCapacity,         ///< an operation may change the load of a node
  kEdit,             ///< an operation began before an edit, and may still be tied to it
  kFencing,          ///< a node is being fenced or unfenced
  kFencingRetry,     ///< the last fencing of the node has failed a moment ago
  kNodeActionLimit,  ///< of the node
  kBatchLimit,
  kMigrationLimit,  ///< of the node
  kController,      ///< the node's controller is being restarted
  kNextPlan,        ///< only a later plan knows the result of a probe, connection or restart
  kStartup,         ///< dc-deadtime: some nodes have not been seen yet
  kTransitionDelay,
  /// The interlock has refused the operation, because the resource may be running on the node.
  /// Without a resource, the node's state is unknown. Without a node, there is no quorum.
  kInterlock,
  /// No action waits yet, but a recovery would: the resource has a claim on the node that no probe
  /// has released. The subject is that of no action.
  kLeftoverClaim,
};

/// The names are part of the status section and of the JSON of `systole status`.
std::string_view to_string(WaitReason reason);
std::optional<WaitReason> parse_wait_reason(std::string_view name);

/// Fields that do not apply to the reason are empty or 0.
struct Wait {
  WaitReason reason = WaitReason::kOperation;
  std::string resource{};   ///< of the awaited operation, as the executor knows it
  std::string operation{};  ///< its task
  std::string node{};
  std::size_t limit = 0;

  auto operator<=>(const Wait&) const = default;
};

/// The subject of the actions of a resource on a node. Without a resource it stands for the node's
/// fencing or shutdown.
std::string wait_subject(std::string_view resource, std::string_view node);
/// The subject that stands for all actions.
inline constexpr std::string_view kEverySubject = "*";

/// By subject.
using Waits = std::map<std::string, Wait, std::less<>>;

/// The element of the status section, and its child for each distinct Wait.
inline constexpr std::string_view kWaitsElement = "waits";
inline constexpr std::string_view kWaitElement = "wait";
inline constexpr std::string_view kWaitsVersion = "1";

/// The words that follow "waits for", for example "the start of web on node1".
std::string describe(const Wait& wait);

}  // namespace systole::model
