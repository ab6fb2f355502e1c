#include "crmd/observer/jobs/core/agreement.h"

#include <gtest/gtest.h>

#include <map>
#include <vector>

namespace systole::observer {
namespace {

using enum JobVerdict;
using enum ServicePlace;

DueRun run_at(DueTime due, int waited = 0) {
  return {{"crontab:bob", "bob", "1"}, due, std::chrono::seconds(waited)};
}

class JobAgreement : public testing::Test {
 protected:
  JobAgreement() { join({1, 2}); }

  Agreement& node(std::uint32_t number) {
    return nodes_.try_emplace(number, number, "").first->second;
  }
  void join(const std::set<std::uint32_t>& members) {
    members_ = members;
    std::map<std::uint32_t, std::string> ledgers;
    for (const std::uint32_t each : members) ledgers[each] = node(each).on_view(members, true, {});
    for (const auto& [sender, message] : ledgers) send(sender, message);
  }
  void lose(std::uint32_t lost) {
    members_.erase(lost);
    for (const std::uint32_t each : members_) node(each).on_view(members_, false, {lost});
  }
  bool send(std::uint32_t sender, const std::string& message) {
    bool has_won = false;
    for (const std::uint32_t each : members_)
      has_won |= node(each).on_message(sender, message).value_or({}).has_won;
    return has_won;
  }
  bool claim(std::uint32_t sender, DueTime due) {
    return send(sender, Agreement::claim(run_at(due), 1));
  }
  std::string failure(std::uint32_t number) {
    return node(number).ledger().records().at(run_at(0).key).failure;
  }

  std::map<std::uint32_t, Agreement> nodes_;
  std::set<std::uint32_t> members_;
};

TEST_F(JobAgreement, OneNodeWins_WhenBothClaim) {
  EXPECT_EQ(node(1).judge(run_at(60), kHere), kClaim);
  EXPECT_EQ(node(2).judge(run_at(60), kElsewhere), kWait);
  EXPECT_TRUE(claim(2, 60));
  EXPECT_FALSE(claim(1, 60));
  EXPECT_EQ(node(1).judge(run_at(60), kHere), kSkip);
  EXPECT_EQ(node(1).judge(run_at(120), kHere), kClaim);
}

TEST_F(JobAgreement, AnotherUserTakesNothing) {
  DueRun forged = run_at(60);
  forged.key.user = "eve";
  send(1, Agreement::claim(forged, 1));
  EXPECT_TRUE(claim(1, 60));
}

TEST_F(JobAgreement, AReturningNodeWaitsForTheOthersLedger) {
  lose(2);
  claim(1, 60);
  node(2).on_message(2, node(2).on_view({1, 2}, true, {}));
  EXPECT_EQ(node(2).judge(run_at(60), kHere), kWait);
  join({1, 2});
  EXPECT_EQ(node(2).judge(run_at(60), kHere), kSkip);
}

TEST_F(JobAgreement, TheWaitForALedgerEnds_WhenItsNodeLeaves) {
  node(2).on_message(2, node(2).on_view({1, 2}, true, {}));
  lose(1);
  EXPECT_EQ(node(2).judge(run_at(60), kHere), kClaim);
}

TEST_F(JobAgreement, SurvivesARestartOfAllNodes) {
  claim(1, 60);
  EXPECT_EQ(Agreement(1, node(1).ledger().to_text()).judge(run_at(60), kHere), kSkip);
}

TEST_F(JobAgreement, AnInterruptedRunHasFailed_AndIsNotRepeated) {
  claim(1, 60);
  lose(1);
  EXPECT_NE(failure(2), "");
  EXPECT_EQ(node(2).judge(run_at(60), kHere), kSkip);
  join({1, 2});
  EXPECT_NE(failure(1), "");
  send(2, Agreement::report(run_at(0).key, ""));
  EXPECT_EQ(failure(1), "");
}

TEST_F(JobAgreement, LateRunsFollowEachOther) {
  claim(1, 60);
  EXPECT_EQ(node(1).judge(run_at(120, 70), kHere), kWait);
  EXPECT_EQ(node(1).judge(run_at(180), kHere), kClaim);
  send(1, Agreement::report(run_at(0).key, ""));
  EXPECT_EQ(node(1).judge(run_at(120, 70), kHere), kClaim);
}

TEST_F(JobAgreement, AClockThatWasAheadStopsNothing) {
  for (DueTime due = 1000000; due < 1000100; ++due) claim(1, due);
  EXPECT_TRUE(claim(1, 60));
  EXPECT_FALSE(claim(2, 60));
}

TEST_F(JobAgreement, ThePlaceOfTheServiceDecides) {
  EXPECT_EQ(node(1).judge(run_at(60), kStopped), kSkip);
  EXPECT_EQ(node(1).judge(run_at(60), kNoService), kWait);
  EXPECT_EQ(node(1).judge(run_at(60), kOwnJob), kRun);
  EXPECT_EQ(node(1).judge(run_at(60), kHereWithoutQuorum), kWait);
  EXPECT_EQ(node(1).judge(run_at(60, 60), kHereWithoutQuorum), kClaim);
  EXPECT_EQ(node(1).judge(run_at(kNoDueTime), kHere), kRun);
  EXPECT_EQ(node(1).judge(run_at(kNoDueTime), kElsewhere), kSkip);
}

TEST(JobLedger, StaysSmall_WhenAUserInventsCommands) {
  Ledger ledger;
  ledger.take({"/etc/cron.d/a", "root", "1"}, 1, 1);
  for (int i = 0; i < 1000; ++i) ledger.take({"/etc/cron.d/a", "eve", std::to_string(i)}, 60, 1);
  EXPECT_EQ(ledger.records().size(), Ledger::kMostCommandsOfUser + 1);
  EXPECT_TRUE(ledger.is_taken({"/etc/cron.d/a", "root", "1"}, 1));
}

}  // namespace
}  // namespace systole::observer
