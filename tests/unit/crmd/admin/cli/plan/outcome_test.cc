#include "crmd/admin/change/outcome.h"

#include <gtest/gtest.h>

namespace systole::crmd::change {
namespace {

namespace view = policy::view;

view::View with_address_on(std::vector<std::string> nodes) {
  view::View state;
  view::Resource& address = state.resources.emplace_back();
  address.id = address.configured_id = "address";
  address.kind = model::ResourceKind::kPrimitive;
  address.nodes = std::move(nodes);
  return state;
}

TEST(Outcome, AfterAGuessedPromotionANewResourceMayStartOnAnyNode) {
  prediction::Prediction prediction;
  prediction.after = with_address_on({"n1"});
  prediction::Step& start = prediction.steps.emplace_back();
  start.configured_id = "address";
  start.action.kind = view::ActionKind::kStart;
  EXPECT_EQ(find_differences(prediction, with_address_on({"n2"}), {}).size(), 1U);

  prediction.guesses_promotion = true;
  EXPECT_EQ(find_differences(prediction, with_address_on({"n2"}), {}).size(), 0U);
  EXPECT_EQ(find_differences(prediction, with_address_on({}), {}).size(), 1U);
  prediction.steps.clear();
  EXPECT_EQ(find_differences(prediction, with_address_on({"n2"}), {}).size(), 1U);
}

TEST(Outcome, AServiceThatWasAlreadyBrokenMayFailOnAResumedNode) {
  prediction::Prediction prediction;
  prediction.before = with_address_on({});
  prediction.after = with_address_on({"n2"});
  prediction::Step& start = prediction.steps.emplace_back();
  start.configured_id = "address";
  start.action.kind = view::ActionKind::kStart;
  view::View actual = with_address_on({});
  actual.resources[0].is_retried = true;
  const std::vector<Operation> failed = {{"address", "n2", "start", true}};
  EXPECT_EQ(find_differences(prediction, actual, failed).size(), 2U);

  prediction.before.fail_counts.emplace_back().resource = "address";
  EXPECT_EQ(find_differences(prediction, actual, failed).size(), 0U);

  // A change of the service itself is meant to repair it.
  EXPECT_EQ(find_differences(prediction, actual, failed, {"address"}).size(), 2U);
  EXPECT_EQ(find_differences(prediction, actual, failed, {"other"}).size(), 0U);

  start.interrupts = true;
  EXPECT_EQ(find_differences(prediction, actual, failed).size(), 2U);
}

TEST(Outcome, AStopSucceedsAlthoughTheStartBeforeItFails) {
  prediction::Prediction prediction;
  prediction.before = with_address_on({"n1"});
  prediction.after = with_address_on({});
  prediction.after.resources[0].stop_reason = view::StopReason::kDisabled;
  EXPECT_EQ(
      find_differences(prediction, prediction.after, {{"address", "n1", "start", true}}).size(),
      0U);
  EXPECT_EQ(
      find_differences(prediction, prediction.after, {{"address", "n1", "stop", true}}).size(), 1U);
}

}  // namespace
}  // namespace systole::crmd::change
