#include "crmd/observer/jobs/assignments.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::observer {
namespace {

constexpr const char* kStarted = R"(<lrm_rsc_op operation="start" call-id="5" rc-code="0"/>)";

/// The first member has started, and `operations` are those of the second.
ServicePlace place_with(const std::string& operations, const std::string& job = "crontab:bob",
                        const std::string& join = "member") {
  const auto configuration = xml::Document::parse(R"(<configuration><crm_config/><resources>
    <group id="app"><meta_attributes id="m">
      <nvpair id="j" name="systole-jobs-1" value="crontab:bob a.timer"/></meta_attributes>
      <primitive id="db" class="systemd" type="db"/><primitive id="web" class="systemd" type="web"/>
    </group></resources></configuration>)");
  const auto state = xml::Document::parse(base::cat(
      "<node_state join='", join, "'><lrm><lrm_resource id='db'>", kStarted,
      "</lrm_resource><lrm_resource id='web'>", operations, "</lrm_resource></lrm></node_state>"));
  Assignments assignments;
  assignments.read_configuration(configuration->root());
  assignments.read_state(state->root(), true);
  return assignments.place_of(job);
}

TEST(JobAssignments, AServiceIsHere_OnlyWhileAllItsUnitsRun) {
  EXPECT_EQ(place_with(kStarted), ServicePlace::kHere);
  for (const std::string later : {R"(operation="stop" call-id="-1" op-status="-1")",
                                  R"(operation="stop" call-id="6" rc-code="0")",
                                  R"(operation="monitor" call-id="6" rc-code="7")"}) {
    EXPECT_EQ(place_with(base::cat(kStarted, "<lrm_rsc_op ", later, "/>")),
              ServicePlace::kElsewhere)
        << later;
  }
  EXPECT_EQ(place_with(""), ServicePlace::kElsewhere);
  EXPECT_EQ(place_with(kStarted, "a.timer", "down"), ServicePlace::kElsewhere);
  EXPECT_EQ(place_with(kStarted, "b.timer"), ServicePlace::kNoService);
}

}  // namespace
}  // namespace systole::observer
