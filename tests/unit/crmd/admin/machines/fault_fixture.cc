#include "tests/unit/crmd/admin/machines/fault_fixture.h"

#include <sys/mman.h>
#include <algorithm>
#include <array>
#include <cstdlib>

#include "lib/base/strings.h"
#include "lib/model/start_condition.h"
#include "lib/process/file.h"

namespace systole::crmd::apply_command {
cli::Command command();
}
namespace systole::crmd::backup_command {
cli::Command command();
}
namespace systole::crmd::cluster_command {
cli::Command command();
}
namespace systole::crmd::emergency_command {
cli::Command command();
}
namespace systole::crmd::fence_command {
cli::Command command();
}
namespace systole::crmd::mirror_command {
cli::Command command();
}
namespace systole::crmd::restore_command {
cli::Command command();
}
namespace systole::crmd::service_command {
cli::Command command();
}
namespace systole::crmd::sync_command {
cli::Command command();
}

namespace systole::crmd::fake {
namespace {

/// The long test tries each kind at each request. Otherwise the kinds take turns, except at a
/// commit.
std::vector<Fault::Kind> kinds_for(std::size_t change, const std::string& request) {
  std::vector all = {Fault::Kind::kRefused, Fault::Kind::kUnanswered, Fault::Kind::kCutOff};
  if (request == "commit" || std::getenv("SYSTOLE_ALL_SEEDS") != nullptr) return all;
  return {all[change % all.size()]};
}

std::string differences(const Facts& found, const Facts& wanted) {
  std::string text;
  for (const auto& [key, value] : wanted) {
    if (!found.contains(key)) text += base::cat("missing: ", key, "; ");
  }
  for (const auto& [key, value] : found) {
    if (!wanted.contains(key)) {
      text += base::cat("unexpected: ", key, "; ");
    } else if (wanted.at(key) != value) {
      text += base::cat(key, " is '", value, "' instead of '", wanted.at(key), "'; ");
    }
  }
  return text;
}

}  // namespace

FaultFixture::FaultFixture() {
  ::setenv("PCMK_schema_directory", SYSTOLE_BINARY_DIR "/schemas", 1);
  for (const std::string number : {"1", "2", "3"})
    world_.hosts["node" + number].addresses = {"192.0.2.1" + number, "203.0.113.1" + number};
}

Outcome FaultFixture::run(const std::string& line, Fault fault) {
  static const std::array commands = {
      apply_command::command(),   backup_command::command(), cluster_command::command(),
      fence_command::command(),   mirror_command::command(), restore_command::command(),
      service_command::command(), sync_command::command(),   emergency_command::command()};
  Words words = {"systole"};
  for (const std::string_view word : base::split(line, " ")) words.emplace_back(word);
  words.emplace_back("--output-as=json");
  std::vector<char*> argv(words.size() + 1);
  std::ranges::transform(words, argv.begin(), [](std::string& word) { return word.data(); });
  FakeSite site(world_, fault);
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int code = cli::run_commands(commands, static_cast<int>(words.size()), argv.data());
  return {code, testing::internal::GetCapturedStdout(), testing::internal::GetCapturedStderr(),
          site.changes(), site.saved_file()};
}

Outcome FaultFixture::given(const std::string& line) {
  const bool had_failed = HasFailure();
  Outcome outcome = run(line);
  // The fake's own complaints are in the captured output.
  EXPECT_TRUE(outcome.code == 0 && HasFailure() == had_failed)
      << line << ": " << outcome.code << "\n"
      << outcome.err << outcome.out.substr(0, 1000);
  return outcome;
}

void FaultFixture::given_fenced_pair() {
  given(kCreate);
  given(base::cat("fence add sbd /dev/shared", kConsent));
}

void FaultFixture::expect_unchanged_by(const std::string& line) {
  const Outcome again = given(line);
  EXPECT_EQ(again.changes, Words()) << line;
  EXPECT_TRUE(again.says(R"("changed": false)") && again.says(R"("result": "unchanged")"))
      << line << "\n"
      << again.out.substr(0, 1000);
}

void FaultFixture::try_fault(const std::string& line, Fault fault, const Facts& goal,
                             const Expectations& expected) {
  const Facts start = visible_state(world_);
  const Outcome failed = run(line, fault);
  SCOPED_TRACE(failed.err);
  ASSERT_FALSE(HasFailure()) << failed.out;
  ASSERT_GE(failed.changes.size(), fault.change);
  if (failed.code != 0) {
    if (failed.says("as they were before") || failed.says("No machine was changed")) {
      EXPECT_EQ(differences(visible_state(world_), start), "") << "after the failure";
    }
    if (expected.after_failure) expected.after_failure(fault, failed);
    if (HasFailure()) return;
    const Outcome again = run(line);
    const std::string& refusal = expected.refusal_when_done;
    EXPECT_TRUE(!HasFailure() && (again.code == 0 || (!refusal.empty() && again.says(refusal))))
        << again.err << again.out.substr(0, 1000);
  }
  Facts end = expected.goal_of(world_);
  std::erase_if(end, [&](const auto& fact) {
    return expected.may_leave_guards && !goal.contains(fact.first) &&
           ((fact.first + fact.second).find(model::kConditionDropIn) != std::string::npos ||
            (fact.first + fact.second).find(model::kLastConditionDropIn) != std::string::npos);
  });
  EXPECT_EQ(differences(end, goal), "") << "in the end";
}

void FaultFixture::expect_survives_faults(const std::string& line, const Expectations& expected) {
  if (HasFailure()) return;
  const World start = world_;
  const Outcome undisturbed = given(line);
  ASSERT_FALSE(undisturbed.changes.empty());
  EXPECT_TRUE(undisturbed.says(R"("changed": true)")) << line;
  const World end = world_;
  const Facts goal = expected.goal_of(end);
  if (expected.is_idempotent) expect_unchanged_by(line);
  for (std::size_t change = 1; change <= undisturbed.changes.size(); ++change) {
    for (const auto kind : kinds_for(change, undisturbed.changes[change - 1])) {
      if (HasFailure()) return;
      SCOPED_TRACE(base::cat(line, ": fault ", static_cast<int>(kind), " at change ", change, ", ",
                             undisturbed.changes[change - 1]));
      world_ = start;
      try_fault(line, {kind, change}, goal, expected);
    }
  }
  world_ = end;
}

std::string FaultFixture::file_with(const std::string& content) {
  file_ = process::UniqueFd(::memfd_create("input", MFD_CLOEXEC));
  EXPECT_TRUE(process::write_all(file_.get(), content));
  return base::cat("/proc/self/fd/", file_.get());
}

}  // namespace systole::crmd::fake
