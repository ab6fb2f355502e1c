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
  EXPECT_THAT(result.members("G"), ElementsAre("G-notify-first", "ip-192-0-2-1", "ip-10-1-0-1",
                                               "route-10-0-0-0-8", "G-notify"));
  EXPECT_EQ(result.value("ip-10-1-0-1", "cidr_netmask"), "32");
  EXPECT_EQ(result.value("ip-10-1-0-1", "iflabel"), "x");
  EXPECT_EQ(result.value("ip-10-1-0-1", "enable_interface"), "false");
  EXPECT_EQ(result.value("route-10-0-0-0-8", "entry"), "10.0.0.0/8 via 192.0.2.9");
  EXPECT_EQ(result.value("G-notify", "on_master"),
            "timeout -k 5 60 /sbin/runuser -u nobody -- /bin/n '$(a b);x' GROUP G MASTER 0 "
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
                 {"include missing", "k/main:1: 'include': cannot read the include"},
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
                 {"track_script {\nabsent\n}", "k/main:7: 'track_script': nothing with this name"},
                 {"track_script {", "k/main:1: {: expected a '}' that closes this block"},
                 {"priorty 1", "k/main:6: unknown directive"}}) {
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
              HasSubstr(R"(id="V-notify.stop" name="stop" interval="0s" timeout="455s")"));
}

TEST(ImportKeepalived, ReportsFurtherWordsAfterAValue) {
  for (const std::string line :
       {"priority 100 nopreempt", "state BACKUP priority 5", "advert_int 1 priority 5"}) {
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

const Options kLenient = {.lenient = true, .nodes = {{"a"}, {"b"}}};

std::string script_block(const std::string& lines) {
  return "vrrp_script c {\nscript /bin/c\n" + lines + "\n}\n";
}
const std::string kTracksScript = "track_script {\nc\n}\n";

TEST(ImportKeepalived, ConvertsWhatKeepalivedWarnsOf_WhenLenient) {
  const std::string pool = "virtual_server 192.0.2.1 80 {\nreal_server 192.0.2.11 80 {\n}\n";
  const std::string plain = script_block("") + vrrp_instance(kTracksScript) + pool + "}\n";
  const auto in_instance = [&](const std::string& lines) {
    return script_block("") + vrrp_instance(kTracksScript + lines) + pool + "}\n";
  };
  const auto in_script = [&](const std::string& lines) {
    return script_block(lines) + vrrp_instance(kTracksScript) + pool + "}\n";
  };
  const auto in_pool = [&](const std::string& lines) {
    return script_block("") + vrrp_instance(kTracksScript) + pool + lines + "\n}\n";
  };
  for (const std::string& text : {in_instance("state PEER"),
                                  in_instance("priority 90;"),
                                  in_instance("priority 300"),
                                  in_instance("advert_int 0"),
                                  in_instance("unicast_src_ip none"),
                                  in_instance("virtual_ipaddress {\n192.0.2.300\n}"),
                                  in_instance("track_interface {\neth1 heavy\n}"),
                                  in_script("fall 0"),
                                  in_script("interval 0"),
                                  in_script("interval 1s"),
                                  in_script("weight 0 sideways"),
                                  in_pool("quorum 0"),
                                  in_pool("lb_algo fast"),
                                  in_pool("lb_kind direct"),
                                  in_pool("delay_loop 0"),
                                  in_pool("persistence_timeout long"),
                                  in_pool("real_server none 80 {\n}"),
                                  in_pool("real_server 192.0.2.11 80 {\nweight 9\n}"),
                                  plain + "}\n",
                                  plain.substr(0, plain.size() - 2),
                                  plain + "include missing\n",
                                  plain + script_block("fall 9"),
                                  plain + vrrp_instance("", "192.0.2.2"),
                                  plain + "vrrp_script empty {\n}\n",
                                  plain + "global_defs {\nlvs_timeouts tcp x\n}\n"}) {
    EXPECT_THAT(keepalived(text, kTwoNodes).error(), HasSubstr("--lenient")) << text;
    EXPECT_EQ(keepalived(text, kLenient).cib(), keepalived(plain, kLenient).cib()) << text;
  }
}

TEST(ImportKeepalived, AcceptsAPrefixAfterAnyAddress) {
  const Imported result =
      keepalived(vrrp_instance("@a unicast_src_ip 192.0.2.31/32\n@b unicast_src_ip 192.0.2.32/24") +
                     "virtual_server 192.0.2.1/32 80 {\nreal_server 192.0.2.11/32 80 {\n}\n}\n",
                 kTwoNodes);
  EXPECT_THAT(result.corosync_conf(), HasSubstr("ring0_addr: 192.0.2.32\n"));
  EXPECT_EQ(result.value("lvs-192-0-2-1-80", "real_servers"), "192.0.2.11:80");
}

TEST(ImportKeepalived, IgnoresTheTrackersThatKeepalivedIgnores) {
  for (const std::string& text :
       {vrrp_instance(kTracksScript) + script_block(""),
        script_block("weight -20") + vrrp_instance(kTracksScript + "priority 255"),
        script_block("weight -20") + vrrp_instance(kTracksScript + "state MASTER"),
        script_block("weight -20") + vrrp_instance(kTracksScript) +
            "vrrp_sync_group G {\ngroup {\nV\n}\n}\n",
        vrrp_instance("track_interface {\neth0 weight -20\n}")}) {
    const Imported result = keepalived(text, kTwoNodes);
    EXPECT_THAT(result.report(), HasSubstr("keepalived ignores")) << text;
    EXPECT_THAT(result.cib(), Not(testing::ContainsRegex("/bin/c|score=.-200"))) << text;
  }
}

TEST(ImportKeepalived, TurnsTheSignOfAReversedWeight) {
  for (const auto& [weight, term] : FileTexts{{"10", "c=1:10"},
                                              {"-10", "c=0:-10"},
                                              {"10 reverse", "c=1:-10"},
                                              {"-10 reverse", "c=0:10"}}) {
    const Imported result = keepalived(script_block("weight " + weight) +
                                       vrrp_instance(kTracksScript + "notify /bin/n"));
    EXPECT_EQ(result.value("V-notify", "weights"), term);
  }
}

TEST(ImportKeepalived, KeepsTheLengthOfTolerances) {
  const Imported result = keepalived(
      script_block("interval 3\nfall 10\nrise 2") +
          "vrrp_track_process p {\nterminate_delay 2.5\n}\n" +
          "interface_up_down_delays {\neth0 1 4\n}\n" +
          vrrp_instance(kTracksScript + "track_process {\np\n}\nadvert_int 11") +
          "vrrp_instance W {\nvirtual_ipaddress {\n192.0.2.2\n}\n}\n"
          "virtual_server 192.0.2.1 80 {\ndelay_loop 2\nreal_server 192.0.2.11 80 {\nTCP_CHECK {\n"
          "retry 3\ndelay_before_retry 10\n}\n}\n}\n",
      kTwoNodes);
  EXPECT_EQ(result.value("c", "fall"), "10");
  EXPECT_EQ(result.value("c", "rise"), "2");
  EXPECT_EQ(result.value("c", "attempts"), "");
  EXPECT_THAT(result.cib(), HasSubstr(R"(id="c.monitor" name="monitor" interval="3s")"));
  EXPECT_EQ(result.value("p", "fall"), "4");
  EXPECT_EQ(result.value("link-eth0", "rise"), "3");
  EXPECT_EQ(result.value("lvs-192-0-2-1-80", "check_fall"), "16");
  EXPECT_THAT(result.corosync_conf(), HasSubstr("token: 33000"));
}

TEST(ImportKeepalived, ReportsElectionsThatDiffer_OnlyWhereTheyCan) {
  const auto report = [](const std::string& weight, const std::string& lines) {
    return keepalived(script_block("weight " + weight) +
                          vrrp_instance(kTracksScript + "@a priority 110\n" + lines),
                      kTwoNodes)
        .report();
  };
  EXPECT_THAT(report("-20", ""), HasSubstr(" 0 approximated"));
  EXPECT_THAT(report("-5", "@a nopreempt"), HasSubstr(" 0 approximated"));
  EXPECT_THAT(report("-20", "@a nopreempt"), HasSubstr("nopreempt differs between the nodes"));
  EXPECT_THAT(report("-10", ""), HasSubstr("between equal priorities"));
  EXPECT_THAT(report("-200", ""), HasSubstr("limits the priority"));
}

TEST(ImportKeepalived, GivesEachNodeItsOwnInterfaceAndScripts) {
  const Imported result = keepalived(
      "vrrp_instance V {\n@a interface eth0\n@b interface ens3\n@b notify_master /bin/b\n"
      "virtual_ipaddress {\n192.0.2.1\n}\n}\n",
      kTwoNodes);
  EXPECT_THAT(result.cib(), HasSubstr(R"(id="ip-192-0-2-1.node1-nic" name="nic" value="eth0")"));
  EXPECT_THAT(result.cib(), HasSubstr(R"(id="ip-192-0-2-1.node2-nic" name="nic" value="ens3")"));
  EXPECT_THAT(result.cib(), HasSubstr(R"(id="V-notify.node2-on_master")"));
  EXPECT_THAT(result.cib(), Not(HasSubstr(R"(id="V-notify.node1-on_master")")));
}

TEST(ImportKeepalived, ConvertsALargeFileWithoutExpansions) {
  std::string text;
  for (int number = 0; number < 2500; ++number) {
    text += base::cat("vrrp_instance V", number, " {\ninterface eth0\nvirtual_ipaddress {\n10.0.",
                      number / 250, ".", number % 250 + 1, "\n}\n}\n");
  }
  EXPECT_THAT(keepalived(text, kTwoNodes).members("V2499"), ElementsAre("ip-10-0-9-250"));
}

}  // namespace
}  // namespace systole::importer
