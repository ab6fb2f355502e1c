// The first `service add` waits for the observers, whose answers these tests script.
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using base::Errc;

constexpr const char* kPeer = "peer,node2";
constexpr const char* kAligned = "align peer,node2";
/// A pause of the fake site takes 25 s, so this many answers take over four minutes.
constexpr int kMany = 10;

std::string refusal(Errc code) {
  return cat("error,", base::legacy_number(code), ",no");
}

std::string difference(std::string_view key, std::string_view reason, std::string_view text = "") {
  return cat(" difference,", key, ",", reason, ",node1,node2,", text);
}

class FirstCopy : public FaultFixture {
 protected:
  void SetUp() override { given_fenced_pair(); }

  void given_answers(const std::string& answer, int count = 1) {
    std::string& answers = host("node1").memory["files"];
    for (int i = 0; i < count; ++i) answers += cat(answers.empty() ? "" : "\n", answer);
  }

  Outcome add() { return run(cat("service add web --unit nginx", kConsent)); }

  void expect_waits_for_last_answer() {
    given_answers(kPeer);
    const Outcome added = add();
    EXPECT_EQ(added.code, 0) << added.out << added.err;
    EXPECT_EQ(host("node1").recall("files"), kPeer);
  }

  void expect_gives_up(std::string_view reason) {
    const Outcome added = add();
    EXPECT_EQ(added.code, 4);
    EXPECT_TRUE(added.says(cat("The files of node1 have not all arrived: ", reason)))
        << added.out << added.err;
  }
};

TEST_F(FirstCopy, WaitsForALongComparison) {
  given_answers(refusal(Errc::kNotFound), 2);
  given_answers(refusal(Errc::kBusy), kMany);
  given_answers(kAligned + difference("/etc/a", "follows"));
  // A new folder makes the observers compare again.
  given_answers(refusal(Errc::kBusy), kMany);
  host("node2").memory["files"] = "peer,node1";
  expect_waits_for_last_answer();
}

TEST_F(FirstCopy, WaitsWhileCopiesArrive) {
  for (int left = kMany; left > 0; --left) {
    std::string answer = kAligned;
    for (int i = 0; i < left; ++i) answer += difference(cat("/etc/", i), "follows");
    given_answers(answer);
  }
  host("node2").memory["files"] = "peer,node1";
  expect_waits_for_last_answer();
}

TEST_F(FirstCopy, WaitsForTheEndOfAnInstallation) {
  given_answers(kAligned + difference("/etc/a", "paused", "node2%20is%20installing%20packages"), 3);
  host("node2").memory["files"] = "peer,node1";
  expect_waits_for_last_answer();
}

TEST_F(FirstCopy, LeavesFailedAndPausedCopiesToTheStatus) {
  given_answers(kAligned + difference("/etc/a", "follows") + difference("/etc/b", "follows") +
                difference("/etc/c", "paused", "node2%20is%20drained"));
  host("node2").memory["files"] =
      "peer,node1" + difference("/etc/a", "blocked") + difference("/etc/b", "not_applicable");
  EXPECT_EQ(add().code, 0);
}

TEST_F(FirstCopy, IsNotAwaitedWithNoWait) {
  given_answers(refusal(Errc::kBusy));
  EXPECT_EQ(run(cat("service add web --unit nginx --no-wait", kConsent)).code, 0);
}

TEST_F(FirstCopy, ReportsACopyThatStalls) {
  given_answers(kAligned + difference("/etc/a", "follows"));
  host("node2").memory["files"] = "peer,node1" + difference("/etc/a", "follows");
  expect_gives_up("node2 lacks 1 of them");
}

TEST_F(FirstCopy, ReportsAnObserverThatLeaves) {
  given_answers(kAligned + difference("/etc/a", "follows"));
  given_answers("");
  host("node2").memory["files"] = "peer,node1";
  expect_gives_up("node2 does not compare its files");
}

TEST_F(FirstCopy, ReportsAComparisonThatDoesNotEnd) {
  given_answers(refusal(Errc::kBusy));
  expect_gives_up("the nodes are still comparing their files");
}

}  // namespace
}  // namespace systole::crmd::fake
