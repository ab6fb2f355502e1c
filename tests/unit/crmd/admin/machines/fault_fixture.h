#pragma once

#include <gtest/gtest.h>
#include "lib/process/unique_fd.h"
#include "tests/unit/crmd/admin/machines/fake_site.h"

namespace systole::crmd::fake {

inline constexpr const char* kCreate = "cluster create node1=192.0.2.11 node2=192.0.2.12";
inline constexpr const char* kConsent = " --yes --allow-interruption --timeout 10s";

struct Outcome {
  int code = 0;
  std::string out{};
  std::string err{};
  Words changes{};  ///< see FakeSite::changes()
  std::string saved_file{};

  bool says(std::string_view text) const { return (out + err).find(text) != std::string::npos; }
};

struct Expectations {
  /// False for a command that does its work each time, such as a restart.
  bool is_idempotent = true;
  /// Called after each failure, before the command is repeated.
  std::function<void(const Fault&, const Outcome&)> after_failure{};
  /// For a command that refuses to be repeated: what it says when its work is done.
  std::string refusal_when_done{};
  /// A removed service's guards have no effect, so a command deletes them only if it can.
  bool may_leave_guards = false;
  /// What must be the same in the end as after an undisturbed run.
  Facts (*goal_of)(const World&) = visible_state;
};

/// Three new machines. Node N has the addresses 192.0.2.1N and 203.0.113.1N.
class FaultFixture : public testing::Test {
 protected:
  FaultFixture();

  /// Runs a real command with JSON output. `line` has the words after "systole".
  Outcome run(const std::string& line, Fault fault = {});
  /// The same for a command that must succeed.
  Outcome given(const std::string& line);
  /// A cluster of node1 and node2 that fences with sbd.
  void given_fenced_pair();

  void expect_unchanged_by(const std::string& line);
  /// Fails the command at each request that changes something. If it then says that the
  /// machines are as before, they must be. In any case, the same command must finish the job. The
  /// world is left as after an undisturbed run.
  void expect_survives_faults(const std::string& line, const Expectations& expected = {});

  Host& host(const std::string& name) { return world_.hosts.at(name); }
  World& world() { return world_; }
  /// The path of a real file with this content, which lasts until the next call.
  std::string file_with(const std::string& content);

 private:
  void try_fault(const std::string& line, Fault fault, const Facts& goal,
                 const Expectations& expected);

  World world_;
  process::UniqueFd file_;
};

}  // namespace systole::crmd::fake
