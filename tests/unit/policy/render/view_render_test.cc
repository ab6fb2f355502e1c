#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "policy/render/view_json.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_text.h"
#include "policy/view/build_view.h"
#include "tests/unit/crmd/health/judged.h"
#include "tests/unit/policy/cluster.h"

namespace systole::policy::render {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

view::View failed_start(const std::string& exit_reason) {
  const Cluster cluster{.resources = primitive("web"),
                        .history_a = history("web", done("web", "start", 1, 1))};
  view::View view = view::build_view(plan_for(cluster).plan);
  view.failures.at(0).exit_reason = exit_reason;
  return judged(view);
}

TEST(ViewText, NamesTheRemedyOfEachRefusal_EvenWithoutSuchAPlannedAction) {
  constexpr auto kReason = model::WaitReason::kInterlock;
  const view::View view = judged(view::build_view(plan_for(Cluster{}.xml()).plan, {},
                                                  {{"db@a", {kReason, "old", "promote", "b"}},
                                                   {"ip@a", {kReason, "", "start", "b"}},
                                                   {"vm@a", {kReason, "", "migrate_to", ""}},
                                                   {"web@a", {model::WaitReason::kBatchLimit}}}));
  ASSERT_EQ(view.problems.size(), 3U);
  EXPECT_EQ(view.problems[0].node, "b");
  EXPECT_THAT(view.problems[0].message, HasSubstr("systole claims release old b"));
  EXPECT_THAT(view.problems[1].message, HasSubstr("systole fence node b"));
  EXPECT_THAT(view.problems[2].message, HasSubstr("systole cluster unblock"));
}

std::string message_of(std::string_view id, const view::View& view) {
  const std::vector<view::Problem> problems = judged(view).problems;
  const auto found = std::ranges::find(problems, id, &view::Problem::id);
  return found == problems.end() ? "no such problem" : found->message;
}

TEST(ViewMessages, NameTheCleanupOfAFailureOnceItsResourceRunsAgain) {
  view::View view;
  view.resources.emplace_back().configured_id = view.failures.emplace_back().resource = "web";
  view.resources[0].state = view::ResourceState::kFailed;
  EXPECT_THAT(message_of("operation-failed", view), ::testing::Not(HasSubstr("cleanup")));
  view.resources[0].state = view::ResourceState::kRunning;
  EXPECT_THAT(message_of("operation-failed", view), HasSubstr("(systole cleanup web forgets"));
}

std::string first_mirror_message(view::View view, std::vector<view::MirrorCopy> copies) {
  view.mirror_copies = std::move(copies);
  return message_of("mirror-not-current", view);
}

TEST(ViewText, NamesTheIdleCopyOfASplitBrainAsTheOneToDiscard) {
  const std::vector<view::MirrorCopy> split = {{"db", "a", "standalone", {}},
                                               {"db", "b", "standalone", {}}};
  Cluster cluster{.resources = "<group id='db'>" + primitive("ip") + "</group>"};
  EXPECT_THAT(first_mirror_message(judged(view::build_view(plan_for(cluster).plan)), split),
              Not(HasSubstr("discard")));
  cluster.history_a = history("ip", done("ip", "start", 1));
  EXPECT_THAT(first_mirror_message(judged(view::build_view(plan_for(cluster).plan)), split),
              HasSubstr("systole mirror discard db b)"));
}

TEST(ViewText, SaysWhatADisconnectedCopyWaitsFor) {
  const view::MirrorCopy copy{"db", "a", "disconnected", {}};
  view::View view = judged(view::build_view(plan_for(Cluster{}.xml()).plan));
  EXPECT_THAT(first_mirror_message(view, {copy, {"db", "b", "current", {}}}),
              testing::EndsWith("cannot take over"));
  view.nodes.at(1).state = view::NodeState::kUnclean;
  EXPECT_THAT(first_mirror_message(view, {copy}), HasSubstr("before b is fenced"));
  view.nodes.at(1).state = view::NodeState::kOffline;
  EXPECT_THAT(first_mirror_message(view, {copy}), HasSubstr("systole mirror --help"));
  view.planned_actions.emplace_back();
  EXPECT_THAT(first_mirror_message(view, {copy}), Not(HasSubstr("systole mirror --help")));
}

TEST(ViewText, HasServicesThenProblemsThenActionsThenTables) {
  const Cluster cluster{
      .resources = "<group id='site'>" + primitive("ip") + primitive("web") + "</group>",
      .history_a = history("ip", done("ip", "start", 1))};
  EXPECT_EQ(view_text(judged(view::build_view(plan_for(cluster).plan))),
            "Cluster has resources DOWN (DC a, quorum, fencing disabled)\n"
            "\n"
            "HEALTH  SERVICE  STATE    NODE  ADDRESS  MIRROR  STANDBY  NOTES\n"
            "DOWN    site     partial  a     -        -       -        resource down (web)\n"
            "\n"
            "Problems:\n"
            "  * DOWN: web should run but is stopped\n"
            "\n"
            "Next:\n"
            "  * Start web on a\n"
            "\n"
            "RESOURCE  TYPE            STATE    NODE  NOTES\n"
            "site      group           partial\n"
            "  ip      ocf:test:Agent  running  a\n"
            "  web     ocf:test:Agent  stopped\n"
            "\n"
            "NODE  STATE   RESOURCES  NOTES\n"
            "a     online  1          DC\n"
            "b     online  0\n");
}

TEST(ViewText, ShowsATime_OnlyWhereOneIsKnown) {
  view::View view = failed_start("");
  EXPECT_THAT(view_text(view), Not(HasSubstr("since")));
  view.problems.at(0).since = view::Time(std::chrono::seconds(1700000000));
  EXPECT_THAT(view_text(view), HasSubstr("web has failed on a, since 2023-11-1"));
}

TEST(ViewText, EscapesControlCharacters) {
  EXPECT_THAT(view_text(failed_start("one\ntwo\x1b[2J\xc2\x9bm ü")),
              HasSubstr(R"((one\ntwo\x1b[2J\u009bm ü))"));
}

/// The view when the two nodes have these transient attributes.
view::View with_attributes(const std::string& of_a, const std::string& of_b) {
  std::string xml = Cluster{.attributes_a = of_a}.xml();
  xml.insert(xml.rfind("</instance_attributes>"), of_b);
  return judged(view::build_view(plan_for(xml).plan));
}

TEST(ViewText, NamesTheVersions_WithoutChangingTheHealth) {
  const std::string old = nvpair("#feature-set", "3.16.1");
  const std::string current = old + nvpair("#systole-version", "0.3.0");
  EXPECT_THAT(view_text(with_attributes(current, current)),
              HasSubstr(")\nAll online nodes run Systole 0.3.0\n"));
  EXPECT_THAT(view_text(with_attributes(current, "")), Not(HasSubstr("different")))
      << "just joined";
  EXPECT_THAT(view_text(with_attributes(old, old)), Not(HasSubstr("Systole"))) << "maybe Pacemaker";
  const view::View mixed = with_attributes(current, old);
  EXPECT_THAT(view_text(mixed),
              HasSubstr("different versions of Systole: 0.2 or older on b; 0.3.0 on a\n"));
  EXPECT_THAT(view_json(mixed), HasSubstr(R"("version": null)"));
  EXPECT_EQ(mixed.health, view::Health::kHealthy);
}

TEST(ViewJson, HasTypedValues) {
  const std::string json = view_json(failed_start("no disk"));
  for (const char* field : {R"("version": 1,)", R"("time": "2023-11-14T22:13:20Z")",
                            R"("health": "down")", R"("quorate": true)", R"("exit_code": 1,)",
                            R"("since": null)", R"("attributes": {})", R"("tickets": [])"}) {
    EXPECT_THAT(json, HasSubstr(field));
  }
}

TEST(ViewJson, ReplacesInvalidUtf8) {
  const std::string json = view_json(failed_start("\"x\xff\"\n\xc3"));
  EXPECT_THAT(json, HasSubstr("\"exit_reason\": \"\\\"x\uFFFD\\\"\\n\uFFFD\""));
  EXPECT_THAT(json, Not(HasSubstr("\xff")));
}

}  // namespace
}  // namespace systole::policy::render
