#include "tests/unit/lib/import/imported.h"

namespace systole::importer {
namespace {

const Options kTwoNodes = {.nodes = {{"a"}, {"b"}}};

Imported keepalived(const std::string& text, const Options& options = {}, FileTexts others = {}) {
  return {Format::kKeepalived, {{"k/main", text}}, options, std::move(others)};
}

std::string vrrp_instance(const std::string& lines, const std::string& address = "192.0.2.1/24") {
  return "vrrp_instance V {\ninterface eth0\nvirtual_ipaddress {\n" + address + "\n}\n" + lines +
         "\n}\n";
}

const std::string kVirtualServer = R"(virtual_server 192.0.2.1 80 { ! comment
  delay_loop 6
  lb_kind DR
  persistence_timeout
  sorry_server 192.0.2.99 80
  quorum 2
  real_server 192.0.2.11 80
  {
    weight 3
    HTTP_GET {
      url {
        path /health
        status_code 200 300-302
      }
      retry 2
    }
    TCP_CHECK {
      connect_port 3306
    }
  }
  real_server 192.0.2.12 80 {
    inhibit_on_failure
  }
}
)";

TEST(ImportKeepalived, ConvertsAVirtualServer) {
  const Imported result = keepalived(kVirtualServer);
  const std::string id = "lvs-192-0-2-1-80";
  EXPECT_EQ(result.value(id, "real_servers"),
            "192.0.2.11:80 weight=3 check=http check_path=/health check_status='200 300-302' "
            "check_interval=6s check_timeout=5s check_fall=3 "
            "check=tcp check_port=3306 check_interval=6s check_timeout=5s check_fall=2 "
            "192.0.2.12:80 quiescent=true check=none");
  EXPECT_EQ(result.value(id, "method"), "dr");
  EXPECT_EQ(result.value(id, "persistent"), "360s");
  EXPECT_EQ(result.value(id, "fallback"), "192.0.2.99:80 method=dr");
  EXPECT_EQ(result.value(id, "min_weight"), "2");
  EXPECT_EQ(keepalived(as_from_windows(kVirtualServer)).cib(), result.cib());
}

TEST(ImportKeepalived, ExpandsGroupsOfServices) {
  const Imported result = keepalived(
      "virtual_server_group g {\n192.0.2.1-2 53\nfwmark 4\n}\nvirtual_server group g {\nprotocol "
      "UDP\n}\n");
  EXPECT_EQ(result.value("lvs-g", "service"), "udp/192.0.2.1:53 udp/192.0.2.2:53 fwmark/4");
}

TEST(ImportKeepalived, OnlyChecksThePort_ForAMarkWithDirectRouting) {
  const Imported result = keepalived(
      "virtual_server fwmark 7 {\nlb_kind DR\nreal_server 192.0.2.11 80 {\nTCP_CHECK\n}\n}\n");
  EXPECT_EQ(result.value("lvs-fwmark-7", "real_servers"), "192.0.2.11");
  EXPECT_EQ(result.value("lvs-fwmark-7", "check_port"), "80");
}

TEST(ImportKeepalived, MakesOneGroupOfASyncGroup) {
  const Imported result = keepalived(
      vrrp_instance(
          "virtual_routes {\n10.0.0.0/8 via 192.0.2.9\n}\nauthentication {\nauth_pass hunter2\n}") +
      "vrrp_instance W {\nvirtual_ipaddress {\n10.1.0.1 dev eth1 label eth1:x\n}\n}\n"
      "vrrp_sync_group G {\ngroup {\nV\nW\n}\nnotify \"/bin/n '$(a b);x'\" nobody\n}\n");
  EXPECT_THAT(result.members("G"),
              ElementsAre("ip-192-0-2-1", "ip-10-1-0-1", "route-10-0-0-0-8-via", "G-notify"));
  EXPECT_EQ(result.value("ip-10-1-0-1", "cidr_netmask"), "32");
  EXPECT_EQ(result.value("ip-10-1-0-1", "iflabel"), "x");
  EXPECT_EQ(result.value("route-10-0-0-0-8-via", "gateway"), "192.0.2.9");
  EXPECT_EQ(result.value("G-notify", "start_cmd"),
            "timeout -k 5 60 /sbin/runuser -u nobody -- /bin/n '$(a b);x' GROUP G MASTER 100 "
            ">/dev/null 2>&1; true");
  EXPECT_THAT(result.report() + result.cib(), Not(HasSubstr("hunter2")));
}

TEST(ImportKeepalived, ExpandsIncludesParametersAndSequences) {
  const Imported result =
      keepalived("$NET=192.0.2\n$TWO= \\\n ${NET}.$N \\\n 10.0.0.$N\ninclude d/*.conf\n", {},
                 {{"k/d/1.conf", vrrp_instance("", "~SEQ(N, 1, 2, 3) $TWO\ninclude more")},
                  {"k/d/more", "~LST({A, B}, {1, 2}) 10.9.$A.$B\n"}});
  EXPECT_THAT(result.members("V"), ElementsAre("ip-192-0-2-1", "ip-10-0-0-1", "ip-192-0-2-3",
                                               "ip-10-0-0-3", "ip-10-9-1-2"));
  EXPECT_THAT(result.report(), HasSubstr("k/d/more:1: converted: 10.9.1.2"));
}

TEST(ImportKeepalived, ReadsASharedFileForEachNode) {
  const std::string text = vrrp_instance("@a priority 150\n@^a priority 90");
  EXPECT_THAT(keepalived(text, kTwoNodes).cib(), HasSubstr(R"(node="a" score="1500")"));
  EXPECT_THAT(keepalived(text, kTwoNodes).cib(), HasSubstr(R"(node="b" score="900")"));
  EXPECT_THAT(keepalived(text).error(), HasSubstr("k/main:6: the line depends on the node"));
}

TEST(ImportKeepalived, RefusesFiles_ThatDisagree) {
  const std::vector<Source> sources = {{"a", vrrp_instance("")},
                                       {"b", vrrp_instance("", "192.0.2.1/25")}};
  EXPECT_THAT(
      Imported(Format::kKeepalived, sources, kTwoNodes).error(),
      HasSubstr("b:1: 'vrrp_instance': the nodes disagree; it differs from the definition at a:1"));
  EXPECT_THAT(Imported(Format::kKeepalived, sources).error(),
              HasSubstr("give one --node for each file"));
}

TEST(ImportKeepalived, RefusesLoopsAndHugeExpansions) {
  const FileTexts files = {{"k/one", "include two\n"}, {"k/two", "\ninclude one\n"}};
  for (const auto& [text, message] :
       FileTexts{{"include one", "k/two:2: the includes form a loop"},
                 {"include missing", "k/main:1: cannot read the include"},
                 {"$A=$A\n$A", "k/main:2: includes or parameters are nested too deeply"},
                 {"$A=$A$A$A$A\n$A", "k/main:2: the configuration is too large"},
                 {"~SEQ(A, 2000000000) x", "k/main:1: the range is too large"},
                 {"~SEQ(A, 4000) ~SEQ(B, 4000) x", "k/main:1: the configuration is too large"},
                 {"virtual_server ::1-ffff 80 {\n}", "k/main:1: the range is too large"}}) {
    EXPECT_THAT(keepalived(text, {}, files).error(), HasSubstr(message));
  }
}

TEST(ImportKeepalived, NamesTheLineAndTheExpectation_ForBadInput) {
  for (const auto& [line, message] :
       FileTexts{{"priority 300", "k/main:6: priority: expected a whole number from 1 to 255"},
                 {"track_script {\nabsent\n}", "k/main:7: 'absent': nothing with this name"},
                 {"track_script {", "k/main:1: expected a '}' that closes 'vrrp_instance'"},
                 {"priorty 1", "k/main:6: 'priorty': unknown directive"}}) {
    EXPECT_THAT(keepalived(vrrp_instance(line)).error(), HasSubstr(message));
  }
}

Imported tracking(const std::string& command) {
  return keepalived("vrrp_script c {\nscript \"" + command + "\"\n}\n" +
                    vrrp_instance("track_script {\nc\n}"));
}

TEST(ImportKeepalived, RefusesShellSyntax_ThatWouldBecomeArguments) {
  for (const std::string command :
       {"[ -f /down ] && exit 1 || exit 0", "</dev/tcp/127.0.0.1/80", "ps ax|grep x", "a; b", "a &",
        "a 2>&1", "kill -0 `cat p`", "kill -0 $(cat p)", "a&&b"}) {
    EXPECT_THAT(tracking(command).error(), HasSubstr("k/main:2: script: expected a program"))
        << command;
  }
  EXPECT_EQ(tracking("/bin/sh -c 'a && b'").value("c", "command"), "exec /bin/sh -c 'a && b'");
  EXPECT_EQ(tracking("curl h/?a&b").value("c", "command"), "exec curl 'h/?a&b'");
}

TEST(ImportKeepalived, WarnsOfScriptsThatStopKeepalived_AndOfThePlan) {
  EXPECT_THAT(tracking("/bin/c").report(), HasSubstr("stops keepalived"));
  EXPECT_THAT(tracking("/bin/c").report(), HasSubstr("'Down afterwards'"));
}

TEST(ImportKeepalived, GivesAllHooksTimeToEnd_BeforeTheStopTimesOut) {
  const Imported result = keepalived(vrrp_instance("notify_backup /bin/a\nnotify /bin/b"));
  EXPECT_THAT(result.cib(),
              HasSubstr(R"(id="V-notify.stop" name="stop" interval="0s" timeout="190s")"));
}

TEST(ImportKeepalived, ReportsFurtherWordsAfterAValue) {
  for (const std::string line : {"priority 100 nopreempt", "state BACKUP priority 5",
                                 "advert_int 1 priority 5", "dont_track_primary on priority 5"}) {
    EXPECT_THAT(keepalived(vrrp_instance(line)).report(), HasSubstr("k/main:6: approximated"))
        << line;
  }
}

TEST(ImportKeepalived, KeepsOddPasswordsOutOfTheReport) {
  for (const std::string line :
       {"auth_pass a{hunter2}", "auth_pass a}hunter2", "auth_pass=hunter2", "auth_pass {hunter2"}) {
    const Imported result = keepalived(vrrp_instance("authentication {\n" + line + "\n}"));
    EXPECT_EQ(result.error(), "") << line;
    EXPECT_THAT(result.report(), Not(HasSubstr("hunter2")));
  }
  EXPECT_THAT(keepalived(vrrp_instance("auth_pass=hunter2")).error(), Not(HasSubstr("hunter2")));
}

}  // namespace
}  // namespace systole::importer
