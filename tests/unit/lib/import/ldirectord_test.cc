#include "tests/unit/lib/import/imported.h"

namespace systole::importer {
namespace {

Imported ldirectord(const std::string& text, const Options& options = {}) {
  return {Format::kLdirectord, {{"l.cf", text}}, options};
}

const std::string kWebPool = R"(checktimeout=3
checkinterval=1
virtual=192.0.2.1:http
	servicename=web
	real=192.0.2.11->192.0.2.12:80 gate 2
	real=www:8080 masq "other page", "A\d" l:1 u:5
	fallback=127.0.0.1 gate
	request="index.html"
	receive="#1 <ok>" # comment
	persistent=600
	netmask=255.255.255.0
)";

TEST(ImportLdirectord, KeepsServersChecksAndDefaults) {
  const Imported result = ldirectord(kWebPool);
  EXPECT_EQ(result.value("lvs-web", "service"), "192.0.2.1:80");
  EXPECT_EQ(result.value("lvs-web", "real_servers"),
            "192.0.2.11:80 method=dr weight=2 check_path=/index.html check_expect='#1 <ok>' "
            "192.0.2.12:80 method=dr weight=2 check_path=/index.html check_expect='#1 <ok>' "
            "192.0.2.80:8080 method=nat upper_threshold=5 lower_threshold=1 "
            "check_path=/other%20page check_expect='A[0-9]'");
  EXPECT_EQ(result.value("lvs-web", "fallback"), "127.0.0.1 method=dr");
  EXPECT_EQ(result.value("lvs-web", "scheduler"), "wrr");
  EXPECT_EQ(result.value("lvs-web", "quiescent"), "true");
  EXPECT_EQ(result.value("lvs-web", "check"), "http");
  EXPECT_EQ(result.value("lvs-web", "check_timeout"), "3s");
  EXPECT_EQ(result.value("lvs-web", "persistent"), "600s");
  EXPECT_THAT(result.report(), HasSubstr("l.cf:6: approximated: real: the host name is replaced"));
  EXPECT_EQ(result.corosync_conf(), "");
}

TEST(ImportLdirectord, GivesTheSameCib_ForAFileFromWindows) {
  EXPECT_EQ(ldirectord(as_from_windows(kWebPool)).cib(), ldirectord(kWebPool).cib());
}

TEST(ImportLdirectord, GroupsTheAddressesOfTheOptions) {
  const Imported result = ldirectord(kWebPool, {.nodes = {{"a", {"10.0.0.1"}}, {"b", {"10.0.0.2"}}},
                                                .addresses = {"192.0.2.1/24/eth0"}});
  EXPECT_THAT(result.members("addresses"), ElementsAre("ip-192-0-2-1"));
  EXPECT_THAT(result.cib(), HasSubstr(R"(first="lvs-web-clone" then="addresses")"));
  EXPECT_THAT(result.corosync_conf(), HasSubstr("two_node: 1"));
}

TEST(ImportLdirectord, KeepsTheCheckPort_WhenDirectRoutingCannotChangeThePort) {
  const Imported result =
      ldirectord("virtual=192.0.2.1:80\n\treal=192.0.2.11:81 gate\n\tchecktype=connect\n");
  EXPECT_EQ(result.value("lvs-192-0-2-1-80", "real_servers"), "192.0.2.11");
  EXPECT_EQ(result.value("lvs-192-0-2-1-80", "check_port"), "81");
}

TEST(ImportLdirectord, KeepsAnExternalCommandAsOneWord) {
  const Imported result = ldirectord(
      "virtual=7\n\treal=192.0.2.11 gate\n\tchecktype=external\n\tcheckcommand=\"/a b;%h\"\n");
  EXPECT_EQ(result.value("lvs-fwmark-7", "check_command"), "'/a b;%%h' %V %P %h %p");
}

TEST(ImportLdirectord, ShowsNoPassword) {
  const Imported result = ldirectord(
      "virtual=192.0.2.1:3306\n\treal=192.0.2.11 gate\n\tlogin=\"u\"\n\tpasswd=\"hunter2\"\n");
  EXPECT_THAT(result.report(), HasSubstr("l.cf:4: dropped: passwd"));
  EXPECT_THAT(result.report() + result.cib(), Not(HasSubstr("hunter2")));
}

TEST(ImportLdirectord, DropsAnUnknownDirective_OnlyIfLenient) {
  EXPECT_THAT(ldirectord(kWebPool + "\tcolour=red\n").error(), HasSubstr("l.cf:12: unknown"));
  EXPECT_THAT(ldirectord(kWebPool + "\tcolour=red\n", {.lenient = true}).report(),
              HasSubstr("l.cf:12: dropped: (not shown)"));
}

TEST(ImportLdirectord, NamesTheLineAndTheExpectation_ForBadInput) {
  for (const auto& [line, message] :
       FileTexts{{"real 192.0.2.11", "l.cf:2: expected NAME=VALUE"},
                 {"real=192.0.2.11 route", "l.cf:2: real: expected gate, masq or ipip"},
                 {"real=192.0.2.300 gate", "l.cf:2: real: expected an IP address"},
                 {"real=0.0.0.1->255.0.0.0 gate", "l.cf:2: the range is too large"},
                 {"real=nowhere gate", "l.cf:2: the host name is not in /etc/hosts"},
                 {"real=192.0.2.11 gate\n\treal=192.0.2.11:80 gate",
                  "l.cf:3: the server 192.0.2.11:80 is defined twice"},
                 {"receive=\"\xff\"", "l.cf:2: expected text in ASCII or UTF-8"},
                 {"scheduler=best", "l.cf:2: scheduler: expected one of rr, wrr"}}) {
    EXPECT_THAT(ldirectord("virtual=192.0.2.1:80\n\t" + line + "\n").error(), HasSubstr(message));
  }
}

TEST(ImportLdirectord, SaysThatNothingIsChecked_OnAnUnknownPort) {
  const Imported result =
      ldirectord("virtual=192.0.2.1:8080\n\treal=192.0.2.11 gate\n\trequest=\"a\"\n");
  EXPECT_THAT(result.report(), HasSubstr("l.cf:3: dropped: request: no server is checked"));
}

}  // namespace
}  // namespace systole::importer
