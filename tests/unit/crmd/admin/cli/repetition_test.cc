// What a command must not take for a change: the attempts of a failing service, and a slow moment.
#include <gmock/gmock.h>

#include "crmd/admin/change/own_actions.h"
#include "crmd/admin/fences/profiles.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

TEST(MovedByAttempts, HasOnlyTheMembersThatHaveChanged) {
  policy::view::View earlier;
  for (const char* id : {"wiki", "address", "mount", "guest", "other"}) {
    policy::view::Resource& resource = earlier.resources.emplace_back();
    resource.id = resource.configured_id = id;
  }
  for (const std::size_t member : {1U, 2U, 3U}) earlier.resources[member].parent.emplace(0);
  policy::view::View present = earlier;
  present.resources[2].nodes = present.resources[4].nodes = {"b"};
  EXPECT_THAT(change::moved_by_attempts({"guest"}, earlier, present),
              testing::ElementsAre("guest", "mount"));
}

xml::Document with_fence_device(std::string_view address, std::string_view setting) {
  return *xml::Document::parse(base::cat(
      R"(<configuration><resources><primitive id="ipmi" class="stonith" type="fence_ipmilan">)",
      R"(<instance_attributes id="i"><nvpair id="ip" name="ip" value=")", address,
      R"("/></instance_attributes><meta_attributes id="m"><nvpair id="t" value="1s" name=")",
      setting, R"("/></meta_attributes></primitive></resources></configuration>)"));
}

TEST(AnswerTime, IsMeasuredOnlyForANewOrChangedDevice) {
  const xml::Document measured = with_fence_device("192.0.2.1", "fence-answer-time");
  const xml::Document rewired = with_fence_device("192.0.2.2", "fence-answer-time");
  const xml::Document by_hand = with_fence_device("192.0.2.1", "description");
  EXPECT_TRUE(fences::is_measured_already(measured.root(), measured.root(), "ipmi"));
  EXPECT_FALSE(fences::is_measured_already(measured.root(), rewired.root(), "ipmi"));
  EXPECT_FALSE(fences::is_measured_already(by_hand.root(), by_hand.root(), "ipmi"));
}

}  // namespace
}  // namespace systole::crmd
