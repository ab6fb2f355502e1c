#include "crmd/tickler/core/conflicts.h"

#include <gtest/gtest.h>

namespace systole::tickler {
namespace {

class AddressConflicts : public testing::Test {
 protected:
  const Address address_{std::array<std::uint8_t, 4>{192, 0, 2, 1}};
  Conflicts conflicts_;
};

TEST_F(AddressConflicts, AreAnsweredOnceInARound) {
  EXPECT_TRUE(conflicts_.note_claim(address_, "printer"));
  EXPECT_FALSE(conflicts_.note_claim(address_, "camera"));
  EXPECT_EQ(conflicts_.all().at(address_), "camera");
  conflicts_.begin_round();
  EXPECT_TRUE(conflicts_.note_claim(address_, "camera"));
}

TEST_F(AddressConflicts, EndAfterTwoRoundsWithoutAClaim) {
  conflicts_.note_claim(address_, "printer");
  conflicts_.begin_round();
  conflicts_.begin_round();
  EXPECT_FALSE(conflicts_.all().empty());
  conflicts_.begin_round();
  EXPECT_TRUE(conflicts_.all().empty());
}

TEST_F(AddressConflicts, LeaveOutAProxy_InWhicheverOrderItAnswers) {
  conflicts_.note_claim(address_, "router");
  conflicts_.note_proxy("router");
  EXPECT_FALSE(conflicts_.note_claim(address_, "router"));
  EXPECT_TRUE(conflicts_.all().empty());
  EXPECT_TRUE(conflicts_.note_claim(address_, "printer"));
}

}  // namespace
}  // namespace systole::tickler
