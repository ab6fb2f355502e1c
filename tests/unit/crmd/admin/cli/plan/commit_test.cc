#include "crmd/admin/change/commit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/cib/document.h"
#include "lib/xml/xpath.h"

namespace systole::crmd::change {
namespace {

using ::testing::HasSubstr;

constexpr cib_model::ReadOptions kNow{.now = 1700000000};

constexpr std::string_view kCluster = R"(
<cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes><resources/><constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>)";

/// The real document, with a rival who acts at the worst moment: after a read, before the patch.
class RacedCib : public client::CibClient {
 public:
  base::Result<client::CibAnswer> call(const client::CibCall& call) override {
    cib::Request request;
    request.operation = call.operation;
    request.options = call.options;
    request.input = call.input;
    const cib::Outcome outcome = document.apply(request);
    client::CibAnswer answer;
    answer.verdict = outcome.verdict;
    if (outcome.output) answer.data = xml::Document::copy_of(outcome.output);
    if (call.operation == cib::Operation::kQuery) rival(call);
    return answer;
  }
  client::CibPlace place() const override { return client::CibPlace::kHere; }

  void modify(const std::string& section, const std::string& text) {
    const xml::Document input = xml::Document::parse(text).value();
    cib::Request request;
    request.operation = cib::Operation::kModify;
    request.target = section;
    request.options = cib::CallOption::kCanCreate;
    request.input = input.root();
    request.origin = {"n2", "cibadmin", "ann", ""};
    ASSERT_TRUE(document.apply(request).verdict);
  }
  void touch_status() {
    modify("status", "<node_state id='1' note='" + std::to_string(++touches) + "'/>");
  }

  cib::Document document = cib::Document::adopt(xml::Document::parse(kCluster).value()).value();
  std::function<void(const client::CibCall&)> rival = [](const client::CibCall&) {};
  int touches = 0;
};

class CommitTest : public ::testing::Test {
 protected:
  static constexpr const char* kWeb =
      "<primitive id='web' class='ocf' provider='heartbeat' type='Dummy'/>";

  base::Result<Commit> add_web() {
    Preview preview{.cib = cluster.document.xml().clone(),
                    .configuration = xml::Document::copy_of(cluster.document.root().first_child())};
    preview.configuration.root()
        .first_child("resources")
        .append_copy(xml::Document::parse(kWeb).value().root());
    preview.read_options = kNow;
    preview.prediction =
        predict_with(preview.cib.root(), preview.configuration.root(), kNow).value();
    EXPECT_THAT(action_list(preview.prediction, {"other"}),
                ::testing::ElementsAre("Start web on n1"));
    return commit(cluster, preview, [] { return kNow; });
  }
  bool has(std::string_view tag, std::string_view id) const {
    return static_cast<bool>(xml::find(cluster.document.root(), tag, id));
  }

  RacedCib cluster;
};

TEST_F(CommitTest, Succeeds_WhenTheStatusChangesAfterEveryFullRead) {
  cluster.rival = [&](const client::CibCall& call) {
    if (!call.options.has(cib::CallOption::kNoChildren)) cluster.touch_status();
  };
  const auto done = add_web();
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_TRUE(has("primitive", "web"));
  EXPECT_EQ(done->version, cluster.document.version());
}

TEST_F(CommitTest, GivesUp_WhenItLosesEveryRace) {
  cluster.rival = [&](const client::CibCall&) { cluster.touch_status(); };
  EXPECT_EQ(add_web().error().code, base::Errc::kBusy);
  EXPECT_FALSE(has("primitive", "web"));
}

TEST_F(CommitTest, NamesTheRival_WhoChangesTheConfigurationDuringAnyAttempt) {
  for (int reads = 0; reads < 8; ++reads) {
    cluster = RacedCib();
    cluster.rival = [&](const client::CibCall&) {
      if (cluster.touches == reads) cluster.modify("constraints", "<rsc_ticket id='t'/>");
      cluster.touch_status();
    };
    EXPECT_THAT(add_web().error().message, HasSubstr("ann on n2 (cibadmin) changed"));
    EXPECT_FALSE(has("primitive", "web"));
  }
}

TEST_F(CommitTest, Fails_WhenTheStatusChangesTheActions) {
  cluster.rival = [&](const client::CibCall&) {
    cluster.modify("status", "<node_state id='1' in_ccm='false' crmd='offline' join='down'/>");
  };
  EXPECT_THAT(add_web().error().message, HasSubstr("no longer: Start web on n1"));
  EXPECT_FALSE(has("primitive", "web"));
}

TEST_F(CommitTest, KeepsAPropertyThatTheClusterSetsMeanwhile) {
  cluster.rival = [&](const client::CibCall&) {
    cluster.modify(
        "crm_config",
        "<cluster_property_set id='cib-bootstrap-options'>"
        "<nvpair id='refresh' name='last-lrm-refresh' value='1'/></cluster_property_set>");
  };
  EXPECT_TRUE(add_web());
  EXPECT_TRUE(has("primitive", "web") && has("nvpair", "refresh"));
}

TEST_F(CommitTest, WritesNothing_WhenTheRivalMadeTheSameChange) {
  cluster.rival = [&](const client::CibCall&) { cluster.modify("resources", kWeb); };
  EXPECT_TRUE(add_web()->redundant);
  EXPECT_EQ(cluster.document.version().epoch, 8);
}

TEST_F(CommitTest, Succeeds_WhenAnUnrelatedStartHasEndedMeanwhile) {
  for (const std::string agent : {"class='stonith' type='fence_x'", "class='lsb' type='x'"}) {
    cluster = RacedCib();
    cluster.modify("resources", "<primitive id='other' " + agent + "/>");
    cluster.rival = [&](const client::CibCall&) {
      cluster.modify(
          "status",
          "<node_state id='1'><lrm id='1'><lrm_resources><lrm_resource id='other' " + agent +
              "><lrm_rsc_op id='other_last_0' operation='start' call-id='1' rc-code='0' "
              "op-status='0' "
              "interval='0' "
              "transition-key='1:1:0:x'/></lrm_resource></lrm_resources></lrm></node_state>");
    };
    const auto done = add_web();
    EXPECT_TRUE(done) << done.error().message;
  }
}

}  // namespace
}  // namespace systole::crmd::change
