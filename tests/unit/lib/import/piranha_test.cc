#include "tests/unit/lib/import/imported.h"

namespace systole::importer {
namespace {

Imported piranha(const std::string& text, const Options& options = {}) {
  return {Format::kPiranha, {{"lvs.cf", text}}, options};
}

const std::string kDirectors = R"(primary = 10.0.0.3
backup = 10.0.0.4
backup_active = 1
deadtime = 11
network = nat
nat_router = 192.168.10.254 eth1:1
nat_nmask = 255.255.255.0
virtual web {
  active = 1
  address = 10.0.0.2 eth0:1
  send = "GET / HTTP/1.0\r\n\r\n"
  expect = "HTTP/1."
  server one {
    address = 192.168.10.100
    weight = 2
  }
  server two { address=192.168.10.101 }
  server three {
    address = 192.168.10.102
    active = 0
  }
}
virtual tls
{
  address = 10.0.0.2 eth0:1
  port = 443
  send_program = "/bin/probe %h 100%"
  server one { address = 192.168.10.100 }
}
failover ftp {
  address = 10.0.0.5 eth0:2
  port = 21
  expect = "220"
  start_cmd = "/etc/init.d/ftp start"
  stop_cmd = "/etc/init.d/ftp stop"
}
)";

TEST(ImportPiranha, MakesDirectorsAndOneGroupOfAddresses) {
  const Imported result = piranha(kDirectors);
  EXPECT_THAT(result.members("addresses"), ElementsAre("ip-10-0-0-2", "ip-192-168-10-254"));
  EXPECT_EQ(result.value("ip-192-168-10-254", "cidr_netmask"), "24");
  EXPECT_EQ(result.value("ip-192-168-10-254", "iflabel"), "1");
  EXPECT_EQ(result.value("lvs-web", "real_servers"),
            "192.168.10.100:80 weight=2 192.168.10.101:80");
  EXPECT_EQ(result.value("lvs-web", "method"), "nat");
  EXPECT_EQ(result.value("lvs-web", "scheduler"), "wlc");
  EXPECT_EQ(result.value("lvs-web", "reentry"), "180s");
  EXPECT_EQ(result.value("lvs-web", "check_send"), R"(GET / HTTP/1.0\r\n\r\n)");
  EXPECT_EQ(result.value("lvs-web", "check_expect"), R"(^HTTP/1\.)");
  EXPECT_EQ(result.value("lvs-tls", "check_command"), "/bin/probe %h 100%%");
  EXPECT_THAT(result.cib(), HasSubstr(R"(rsc="addresses" node="primary" score="100")"));
  EXPECT_THAT(result.report(), HasSubstr("lvs.cf:18: dropped: server: it is not active"));
  EXPECT_THAT(result.report(), HasSubstr("lvs.cf:30: dropped: failover"));
}

TEST(ImportPiranha, NamesTheNodesInOrder) {
  const Imported result = piranha(kDirectors, {.nodes = {{"lb1"}, {"lb2"}}});
  EXPECT_THAT(result.corosync_conf(),
              HasSubstr("name: lb2\n        nodeid: 2\n        ring0_addr: 10.0.0.4"));
  EXPECT_THAT(result.corosync_conf(), HasSubstr("token: 11000"));
  EXPECT_THAT(result.cib(), HasSubstr(R"(node="lb1")"));
  EXPECT_THAT(piranha(kDirectors, {.nodes = {{"lb1"}}}).error(), HasSubstr("give --node for each"));
}

TEST(ImportPiranha, GroupsAddressServiceAndCheck_InFailoverMode) {
  const Imported result = piranha(kDirectors + "service = fos\n");
  EXPECT_THAT(result.members("services"), ElementsAre("ip-10-0-0-5", "ftp", "ftp-check"));
  EXPECT_EQ(result.value("ftp", "script"), "/etc/init.d/ftp");
  EXPECT_THAT(result.value("ftp-check", "command"), HasSubstr("/dev/tcp/10.0.0.5/21 '' '^220'"));
  EXPECT_THAT(result.cib(), Not(HasSubstr("lvs-web")));
}

TEST(ImportPiranha, GivesTheSameCib_ForAFileFromWindows) {
  EXPECT_EQ(piranha(as_from_windows(kDirectors)).cib(), piranha(kDirectors).cib());
}

TEST(ImportPiranha, NamesTheLineAndTheExpectation_ForBadInput) {
  for (const auto& [line, message] :
       FileTexts{{"virtual x {", "lvs.cf:37: {: expected a '}' that closes"},
                 {"}", "lvs.cf:37: }: expected a keyword"},
                 {"network direct", "lvs.cf:37: expected NAME = VALUE"},
                 {"active_cmd = \"x", "lvs.cf:37: expected a closing double quote"},
                 {"virtual x { port = 1 }", "lvs.cf:37: virtual: expected a line 'address"},
                 {"primary = \"a b\"", "lvs.cf:37: primary: expected an address"}}) {
    EXPECT_THAT(piranha(kDirectors + line).error(), HasSubstr(message));
  }
}

TEST(ImportPiranha, RefusesWhatItWouldMisread) {
  EXPECT_THAT(piranha(kDirectors + "deadtime = 9 network = direct").error(),
              HasSubstr("lvs.cf:37: expected one NAME = VALUE"));
  EXPECT_THAT(piranha(kDirectors + "inactive_cmd = \"/bin/a stop; /bin/b\"").error(),
              HasSubstr("lvs.cf:37: inactive_cmd: expected a program"));
}

}  // namespace
}  // namespace systole::importer
