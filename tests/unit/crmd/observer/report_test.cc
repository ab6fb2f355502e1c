#include <gmock/gmock.h>

#include "crmd/observer/core/exchange.h"
#include "crmd/observer/core/report_filter.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::observer {
namespace {

using namespace std::chrono_literals;

model::ReadinessReport report_on(const std::vector<std::string>& paths) {
  model::ReadinessReport report{.services = {{"web", "a", true}}};
  for (const std::string& path : paths)
    report.services[0].findings.push_back({"file-differs", path, "It differs, 100%"});
  return report;
}

model::ReadinessReport unconfirmed() {
  return {.services = {
              {.service = "web", .source = "a", .gap = "a new difference is being confirmed"}}};
}

TEST(ReadinessReport, SurvivesTheAttribute_WithAnyBytes) {
  const model::ReadinessReport report = report_on({"/a b,c%41\n\xff"});
  EXPECT_EQ(model::parse_readiness_value(model::readiness_value(report)), report);
  EXPECT_EQ(model::parse_readiness_value(model::readiness_value(unconfirmed())), unconfirmed());
  EXPECT_EQ(model::parse_readiness_value("readiness,2 service,web,a"), model::ReadinessReport());
}

TEST(ObservedService, KnowsThePortOfItsCheck_AndWhetherItIsStateless) {
  const auto configuration = xml::Document::parse(R"(<configuration><resources><group id="web">
    <primitive id="check" class="ocf" provider="systole" type="url">
      <instance_attributes id="i"><nvpair id="u" name="url" value="https://shop.example/"/>
        <nvpair id="a" name="address" value="192.0.2.9"/></instance_attributes>
      <meta_attributes id="m"><nvpair id="s" name="stateless" value="true"/></meta_attributes>
    </primitive></group><primitive id="db" class="systemd" type="db"/></resources></configuration>)");
  const std::vector<Service> services = read_services(configuration->root());
  ASSERT_EQ(services.size(), 2U);
  EXPECT_THAT(services[0].names_of(Member::Kind::kCheck), testing::ElementsAre("192.0.2.9 443"));
  EXPECT_TRUE(services[0].is_stateless);
  EXPECT_FALSE(services[1].is_stateless);
  EXPECT_EQ(parse_request(to_text(Request{services[0]})).value_or(Request{}).service, services[0]);
}

TEST(ReportFilter, SaysUnknown_UntilAFindingHasLasted) {
  ReportFilter filter;
  EXPECT_EQ(filter.apply(report_on({"/a"}), "", 0s), unconfirmed());
  EXPECT_EQ(filter.apply(report_on({}), "", 30s), report_on({}));
  EXPECT_EQ(filter.apply(report_on({"/a"}), "", 60s), unconfirmed());
  EXPECT_EQ(filter.apply(report_on({"/a"}), "", 120s), report_on({"/a"}));
}

TEST(ReportFilter, PublishesYoungerFindings_OnlyTogetherWithOneThatHasJustLasted) {
  ReportFilter filter;
  EXPECT_EQ(filter.apply(report_on({"/a"}), "", 0s), unconfirmed());
  EXPECT_EQ(filter.apply(report_on({"/a", "/b"}), "", 60s), report_on({"/a", "/b"}));
  EXPECT_EQ(filter.apply(report_on({"/a", "/b", "/c"}), "", 90s).services.at(0).findings.size(),
            2U);
}

TEST(ReportFilter, ConfirmsNothingWithAnAcceptedFinding) {
  ReportFilter filter;
  EXPECT_EQ(filter.apply(report_on({"/a"}), "file-differs:/a", 0s), report_on({}));
  EXPECT_EQ(filter.apply(report_on({"/a", "/b"}), "file-differs:/a", 60s), unconfirmed());
}

TEST(ReportFilter, KeepsAFinding_AfterARestart) {
  EXPECT_EQ(ReportFilter(report_on({"/a"})).apply(report_on({"/a", "/a/b"}), "", 1s),
            report_on({"/a"}));
}

TEST(ReportFilter, SaysReady_IfEverythingIsAccepted) {
  const std::string accepted =
      "single-link,file-differs:/etc/x/ " + model::acceptance_of("file-differs", "/a b");
  EXPECT_EQ(ReportFilter().apply(report_on({"/etc/x/y", "/a b"}), accepted, 0s), report_on({}));
  EXPECT_FALSE(model::is_accepted(accepted, "file-differs", "/etc/xy"));
  EXPECT_FALSE(model::is_accepted(accepted, "data-outside", "/etc/x"));
}

TEST(ReportFilter, CountsTheFindingsBeyondItsLimit) {
  std::vector<std::string> paths(kMostPublishedFindings + 5);
  for (std::size_t i = 0; i < paths.size(); ++i) paths[i] = base::cat("/", i);
  EXPECT_EQ(ReportFilter(report_on(paths)).apply(report_on(paths), "", 1s).services.at(0).omitted,
            5U);
}

TEST(Exchange, SendsAProfileOnce_AndKeepsItOnlyWhileItIsAnnounced) {
  Exchange serving;
  Exchange standby;
  const auto round = [&](const Exchange::Profiles& profiles, Exchange::Time now) {
    const std::vector<std::string> messages = serving.announce(profiles);
    for (const std::string& each : messages) standby.receive(base::NodeNumber(1), each, now);
    return messages.size();
  };
  EXPECT_EQ(round({{"web", "a b"}}, 100s), 2U);
  EXPECT_EQ(round({{"web", "a b"}}, 180s), 1U);
  EXPECT_EQ(standby.profile_of("web", 260s), "a b");
  EXPECT_EQ(standby.profile_of("web", 280s), "");
  serving.repeat();
  EXPECT_EQ(round({{"web", "a b"}}, 300s), 2U);
  EXPECT_EQ(round({}, 330s), 1U);
  EXPECT_EQ(standby.profile_of("web", 330s), "");
  EXPECT_EQ(round({}, 360s), 0U);
}

TEST(ObserverRequest, HasTheMembersAndMountsOfTheConfiguration) {
  const auto cib = xml::Document::parse(R"(<configuration><resources>
    <template id="t" class="ocf" provider="heartbeat" type="Filesystem"/>
    <group id="web">
      <primitive id="m" template="t"><instance_attributes id="i"><nvpair id="p" name="directory" value="/srv//a/"/>
      </instance_attributes></primitive>
      <primitive id="n" class="systemd" type="srv-b\x2dc.mount"/><primitive id="u" class="systemd" type="nginx"/>
    </group></resources></configuration>)");
  const Request request{read_services(cib->root()).at(0), read_cluster_facts(cib->root()), "a", "k",
                        "p q"};
  EXPECT_THAT(request.cluster.mounts, testing::ElementsAre("/srv/a", "/srv/b-c"));
  EXPECT_EQ(request.service.members.back(), (Member{"u", Member::Kind::kUnit, "nginx.service"}));
  EXPECT_EQ(parse_request(to_text(request)), request);
}

}  // namespace
}  // namespace systole::observer
