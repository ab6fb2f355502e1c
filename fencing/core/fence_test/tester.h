#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "fencing/core/state.h"
#include "lib/model/fence_test.h"

/// Fence tests: every node asks each of its devices for the power status of each target.
///
/// This is a state machine beside the fencer's own, whose state it only reads. Its messages use a
/// process group of their own. A fencer of an earlier release is no member of that group, so it
/// gets no message that it does not know, and the view shows who can answer. Nothing is replicated:
/// the node on which a test was requested collects the reports.
namespace systole::fencing::fence_test {

// Messages.

struct Ask {
  std::string id;
  std::vector<std::string> targets;
  milliseconds timeout{0};  ///< for one run of an agent, unless the device has its own
};
/// Sent at once, and after each run of an agent.
struct Report {
  std::string id;
  std::vector<model::FencePath> paths;  ///< new since the previous report
  bool complete = false;
  milliseconds patience{0};  ///< the longest time until the next report
};
/// The result, so that every node can record it.
struct Outcome {
  model::FenceTest test;
};
using Message = std::variant<Ask, Report, Outcome>;

// Effects.

struct Send {
  Message message;
};
/// To be fed to the fencer's core. The action is always list, status or monitor.
struct Execute {
  ExecRequested request;
};
/// Call on_timeout() after that time, in place of an earlier Wait for the same test.
struct Wait {
  std::string id;
  milliseconds time{0};
};
/// The end of a test that this node requested.
struct Finished {
  model::FenceTest test;
};
/// The end of any test.
struct Announce {
  model::FenceTest test;
};
using Effect = std::variant<Send, Execute, Wait, Finished, Announce>;
using Effects = std::vector<Effect>;

/// What a step may look at.
struct World {
  const State& fencer;
  SteadyTime steady;
  WallTime wall;
};

/// The tokens of Execute have this bit set; those of clients never reach it.
inline constexpr std::uint64_t kTokenBit = std::uint64_t{1} << 63U;

/// This node's part in the tests: it runs its devices, each for one target at a time.
class Prober {
 public:
  void on_ask(const World& world, const Ask& ask, Effects& effects);
  void on_reply(const World& world, const ExecReply& reply, Effects& effects);

 private:
  struct Job {
    std::string test;
    std::string target;
    milliseconds timeout{0};
    Action action = Action::kStatus;  ///< that runs, or is next
    Token token{};                    ///< zero until it runs
    SteadyTime started{};
    bool listed = false;  ///< the device has named the target in its list
    /// Of a device that may not know the target, while its monitor shows whether it works at all.
    std::optional<model::FencePath> failed_status{};
  };

  void start_next(const World& world, const std::string& device, Effects& effects);
  /// Returns the path if the job has ended with one, and sets `again` if it needs another run.
  static std::optional<model::FencePath> judge(const World& world, Job& job, const ExecReply& reply,
                                               bool& again);
  void report(const World& world, const std::string& test, std::vector<model::FencePath> paths,
              Effects& effects) const;

  std::map<std::string, std::deque<Job>> jobs_;  ///< by device; the first one runs
  std::uint64_t last_token_ = kTokenBit;
};

class Tester {
 public:
  /// Begins a test. Errors: kBusy with too many tests under way, kInvalidArgument.
  Result<Effects> request(const World& world, Ask ask);

  Effects on_view(const World& world, std::set<NodeNumber> members,
                  const std::set<NodeNumber>& left);
  Effects on_message(const World& world, NodeNumber sender, const Message& message);
  Effects on_reply(const World& world, const ExecReply& reply);
  Effects on_timeout(const World& world, const std::string& id);

 private:
  struct Test {
    std::vector<std::string> targets;
    std::map<NodeNumber, milliseconds> awaited;  ///< with their patience
    std::set<NodeNumber> answered;
    std::set<NodeNumber> capable;  ///< the members when the Ask was delivered
    std::vector<model::FencePath> paths;
  };

  void advance(const World& world, const std::string& id, Effects& effects);
  void finish(const World& world, const std::string& id, Effects& effects);

  std::set<NodeNumber> members_;
  std::map<std::string, Test> tests_;  ///< requested on this node
  Prober prober_;
};

}  // namespace systole::fencing::fence_test
