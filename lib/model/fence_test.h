#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// The result of a fence test, which asks fence devices about nodes without fencing them. The names
/// of the enumerators are sent between nodes, stored in the history and printed as JSON.
namespace systole::model {

/// One way to fence a target: a device, used by another node.
struct FencePath {
  enum class Result : std::uint8_t {
    kOn,         ///< the device reports that the target is on
    kOff,        ///< the device reports that it is off, and it is no member
    kReachable,  ///< the device answers, but its agent cannot report the power status
    kReady,      ///< watchdog fencing is set up; it cannot be tried without a reset
    kWrong,      ///< the device reports that the target is off, but it is a running member
    kFailed,
    kSkipped,  ///< the device was not asked
  };
  static constexpr std::array<std::string_view, 7> kResultNames = {
      "on", "off", "reachable", "ready", "wrong", "failed", "skipped"};

  std::string target;
  std::string executor;
  std::string device;
  Result result = Result::kSkipped;
  std::chrono::milliseconds duration{};
  std::string reason{};  ///< why it does not work

  bool works() const { return result <= Result::kReady; }
  std::string_view result_name() const { return kResultNames[static_cast<std::size_t>(result)]; }
  bool operator==(const FencePath&) const = default;
};

struct FenceTestTarget {
  enum class Verdict : std::uint8_t {
    kWorking,   ///< it can be fenced, and every path works
    kDegraded,  ///< it can be fenced, but some path does not work
    kUnknown,   ///< no working path was found, but a device or a running node was not asked
    kNoPath,
    kUnsafe,  ///< a device would report success without fencing it
  };
  static constexpr std::array<std::string_view, 5> kVerdictNames = {"working", "degraded",
                                                                    "unknown", "no-path", "unsafe"};

  std::string name;
  Verdict verdict = Verdict::kUnknown;
  std::vector<FencePath> paths{};

  bool can_be_fenced() const { return verdict <= Verdict::kDegraded; }
  std::string_view verdict_name() const { return kVerdictNames[static_cast<std::size_t>(verdict)]; }
  bool operator==(const FenceTestTarget&) const = default;
};

/// A cluster node whose devices were not tested.
struct AbsentTester {
  enum class Reason : std::uint8_t {
    kOffline,
    kUnsupported,  ///< its fencer is of a release without fence tests
    kNoAnswer,     ///< its fencer does not run, left during the test, or did not answer in time
  };
  static constexpr std::array<std::string_view, 3> kReasonNames = {"offline", "unsupported",
                                                                   "no-answer"};

  std::string node;
  Reason reason = Reason::kNoAnswer;

  std::string_view reason_name() const { return kReasonNames[static_cast<std::size_t>(reason)]; }
  bool operator==(const AbsentTester&) const = default;
};

struct FenceTest {
  std::string id;            ///< unique in the cluster
  std::string origin;        ///< the node on which it was requested
  std::int64_t time_ms = 0;  ///< when it ended, since the epoch, by the clock of `origin`
  std::vector<FenceTestTarget> targets;
  std::vector<AbsentTester> absent;

  bool operator==(const FenceTest&) const = default;
};

}  // namespace systole::model
