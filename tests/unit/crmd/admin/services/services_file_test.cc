#include <gmock/gmock.h>
#include <random>

#include "crmd/admin/services/description.h"
#include "crmd/admin/services/file/services_file.h"
#include "crmd/admin/services/writing.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/xml/document.h"
#include "tests/unit/seeds.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using testing::HasSubstr;
using testing::Not;

constexpr std::string_view kHead = "version: 1\nservices:\n";
constexpr std::string_view kWeb =
    "  web:\n    address: 192.0.2.100\n    unit: nginx\n    check: http://192.0.2.100/\n";

constexpr std::string_view kWebOfRelease4 =
    "  web:\n    address: 192.0.2.100/eth1\n    unit: nginx\n    check: http://192.0.2.100/\n";

std::string replaced(std::string text, std::string_view old, std::string_view with) {
  for (std::size_t at = text.find(old); at != std::string::npos;
       at = text.find(old, at + with.size()))
    text.replace(at, old.size(), with);
  return text;
}

class Configured {
 public:
  explicit Configured(std::string_view resources = "")
      : Configured(xml::Document::parse(cat(
            R"(<configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>)",
            resources, "</resources><constraints/></configuration>"))) {}
  static Configured of_release_4() {
    return Configured(xml::Document::parse(*process::read_file(RELEASE_4_SERVICES)));
  }

  /// Returns the error message.
  std::string apply(const std::string& text) const {
    const auto file = parse_services_file(text);
    if (!file) return file.error().message;
    std::vector<Difference> differences;
    for (const ServicesFile::Entry& entry : file->services) {
      const auto after = as_described(service(entry.name), entry.words);
      if (!after) return after.error().message;
      differences.push_back({service(entry.name), *after});
    }
    return write(differences);
  }

  std::string change(const std::string& name, const std::string& words,
                     const std::vector<std::string>& removed = {}) const {
    const auto after = as_changed(
        service(name),
        parse_services_file(cat(kHead, "  x: {", words, "}"))->services.front().words, removed);
    if (!after) return after.error().message;
    return write({{service(name), *after}});
  }

  Service service(const std::string& name) const { return *read_service(configuration(), name); }
  std::string printed() const { return services_file_text(configuration()); }
  std::string text() const { return cib_.compact(); }

  void expect_round_trip() const {
    const std::string before = text();
    EXPECT_EQ(apply(printed()), "");
    EXPECT_EQ(text(), before);
  }

 private:
  explicit Configured(const base::Result<xml::Document>& parsed)
      : cib_(xml::Document::create("cib")) {
    cib_.root().append_copy(parsed->root());
  }
  xml::Element configuration() const { return cib_.root().first_child("configuration"); }
  std::string write(const std::vector<Difference>& differences) const {
    const auto done = write_differences(configuration(), differences);
    return done ? "" : done.error().message;
  }

  xml::Document cib_;
};

/// A service in the form in which the file prints it.
std::string random_service(std::mt19937& random, int number) {
  std::string text = cat("  s", number, ":\n");
  const auto add = [&](std::string_view key, std::vector<std::string> values, std::size_t least = 0,
                       std::size_t most = 3) {
    std::ranges::shuffle(values, random);
    values.resize(least + random() % (std::min(most, values.size()) + 1 - least));
    if (values.empty()) return false;
    text += replaced(cat("    ", key, values.size() == 1 ? ": " : ":\n      - ",
                         base::join(values, "\n      - "), "\n"),
                     "#", cat(number));
    return true;
  };
  const bool has_mount =
      add("mount", {"/dev/sda#,/srv/a#,ext4", "LABEL=b#,/srv/b#,xfs,ro,noatime"});
  add("address", {"192.0.2.#", "192.0.2.#/24", "2001:db8::#/64"}, 1, 1);
  if (has_mount && number == 1) add("export", {"192.0.2.0/24", "client,ro,sync"});
  add("unit", {"one#", "two@#", "three#.timer"});
  if (add("balance", {"198.51.100.#:80", "198.51.100.#:443"})) {
    add("to", {"203.0.113.1", "203.0.113.2"}, 1);
    add("method", {"nat", "tunnel"}, 0, 1);
  }
  add("check", {"http://example.org:8080/a?b=c", "https://localhost:8443/"}, 0, 1);
  add("needs", {"router", "tcp://192.0.2.200:53"});
  add("agent", {"ocf:heartbeat:Dummy", "ocf:heartbeat:Dummy,fake=a,b c,state=/s#", "lsb:old#"});
  add("optional-agent", {"ocf:cloud:route,to=#", "ocf:cloud:name"});
  if (!has_mount) add("stateless", {"true"});
  add("prefer", {"a", "b"}, 0, 1);
  if (number == 1 && !add("with", {"s2"})) add("apart-from", {"s2"});
  if (number == 1) add("after", {"s2"});
  return text;
}

std::vector<std::string> member_ids(const Configured& cluster) {
  std::vector<std::string> ids;
  for (const Member& each : cluster.service("web").members) ids.push_back(each.id.substr(4));
  return ids;
}

TEST(ServiceChange, PutsANewUnitInThePlaceOfARemovedOne) {
  const Configured cluster;
  ASSERT_EQ(cluster.apply(cat(kHead, "  web: {unit: [a, b, c, d], check: 'tcp://localhost:1'}")),
            "");
  ASSERT_EQ(cluster.change("web", "unit: [x, y, z]", {"a", "c"}), "");
  EXPECT_THAT(member_ids(cluster), testing::ElementsAre("x", "b", "y", "d", "z", "check"));
}

TEST(ServiceChange, KeepsAnOptionalAgentLast) {
  const Configured cluster;
  ASSERT_EQ(cluster.apply(cat(kHead, kWeb, "    agent: ocf:cloud:route\n")), "");
  ASSERT_EQ(cluster.change("web", "optional-agent: 'ocf:cloud:route', unit: more"), "");
  EXPECT_THAT(member_ids(cluster),
              testing::ElementsAre("address", "nginx", "more", "check", "route"));
  EXPECT_THAT(cluster.text(), HasSubstr(R"(on-fail="ignore")"));
  cluster.expect_round_trip();
  ASSERT_EQ(cluster.apply(replaced(cluster.printed(), "optional-agent", "agent")), "");
  EXPECT_EQ(member_ids(cluster).back(), "check");
  EXPECT_THAT(cluster.text(),
              testing::AllOf(Not(HasSubstr("on-fail")), Not(HasSubstr("critical"))));
  EXPECT_THAT(cluster.change("web", "optional-agent: Filesystem"), HasSubstr("cannot be optional"));
}

TEST(ServicesFile, GeneratedServicesArePrintedAsTheyWereApplied) {
  for (unsigned seed = 0; seed < tests::seed_count(30, 2000); ++seed) {
    std::mt19937 random(seed);
    const Configured cluster;
    // The later rounds change the services of the one before.
    for (int round = 0; round < 3; ++round) {
      std::string file = cat(kHead, random_service(random, 1));
      file += random_service(random, 2);
      ASSERT_EQ(cluster.apply(file), "") << file;
      ASSERT_EQ(cluster.printed(), file) << "seed " << seed;
      cluster.expect_round_trip();
    }
  }
}

TEST(ServicesFile, ServicesOfRelease4AreExpressedWithoutSecrets) {
  const Configured cluster = Configured::of_release_4();
  EXPECT_THAT(cluster.printed(), testing::StartsWith(cat(kHead, kWebOfRelease4, "  proxy:")));
  EXPECT_THAT(cluster.printed(), Not(HasSubstr("cannot express")));
  EXPECT_THAT(cluster.printed(), HasSubstr("passwd=****"));
  cluster.expect_round_trip();
}

TEST(ServicesFile, AChangeKeepsWhatTheFileCannotSay) {
  const Configured cluster = Configured::of_release_4();
  const std::string before = cluster.text();
  EXPECT_EQ(cluster.apply(replaced(replaced(cluster.printed(), "192.0.2.100", "192.0.2.200"),
                                   ",passwd=****", "")),
            "");
  EXPECT_EQ(cluster.text(), replaced(before, "192.0.2.100", "192.0.2.200"));
  EXPECT_THAT(Configured().apply(cluster.printed()), HasSubstr("asterisks"));
}

TEST(ServicesFile, ForeignResourcesAreNamedAndStay) {
  const Configured cluster(
      R"(<template id="t" class="lsb" type="x"/><primitive id="lone" class="lsb" type="y"/>
      <group id="g"><primitive id="odd" template="t"/><primitive id="u" class="systemd" type="u.service"/></group>)");
  EXPECT_EQ(cluster.printed(),
            cat(kHead,
                "  g:\n    unit: u\n# This file cannot express lone, and leaves it alone.\n# This "
                "file cannot express odd, and leaves it alone.\n"));
  cluster.expect_round_trip();
  EXPECT_EQ(cluster.apply(cat(kHead, "  g: {unit: v}")), "");
  EXPECT_NE(cluster.service("g").existing("odd"), nullptr);
  EXPECT_EQ(cluster.service("g").existing("u"), nullptr);
  EXPECT_THAT(cluster.apply(cat(kHead, "  lone: {unit: v}")), HasSubstr("is not a group"));
}

TEST(ServicesFile, AnAgentsParametersCanBeAMap) {
  const Configured cluster;
  const std::string file = cat(kHead, R"(  a:
    agent:
      - lsb:old
      - ocf:heartbeat:slapd:
          port: 389
          suffix: dc=example,dc=test
  b:
    agent:
      ocf:heartbeat:Dummy:
        fake: "\"quoted\""
)");
  EXPECT_EQ(cluster.apply(file), "");
  EXPECT_EQ(cluster.service("a").members.back().parameter("suffix"), "dc=example,dc=test");
  EXPECT_EQ(cluster.service("b").members.back().parameter("fake"), "\"quoted\"");
  EXPECT_EQ(cluster.printed(), file);
  EXPECT_THAT(cluster.apply(cat(kHead, "  a: {agent: {Dummy: {'a,b': c}}}")),
              HasSubstr("no valid name"));
}

TEST(ServicesFile, TwoServicesCanSwapAddressesButNotShareOne) {
  const Configured cluster;
  EXPECT_EQ(cluster.apply(cat(kHead, "  a: {address: 192.0.2.1}\n  b: {address: 192.0.2.2}")), "");
  EXPECT_EQ(cluster.apply(cat(kHead, "  a: {address: 192.0.2.2}\n  b: {address: 192.0.2.1}")), "");
  EXPECT_THAT(cluster.apply(cat(kHead, "  a: {address: 192.0.2.1}")),
              HasSubstr("b-address already manages"));
}

TEST(ServicesFile, FilesAsPeopleSaveThemGiveTheSameServices) {
  const std::string plain = cat(kHead, kWeb);
  std::string utf16 = "\xFF\xFE";
  for (const char c : replaced(plain, "\n", "\r\n")) utf16 += {c, '\0'};
  for (const std::string& text :
       {replaced(plain, "\n", "\r\n"), replaced(plain, "\n", "\r"), "\xEF\xBB\xBF" + plain, utf16,
        replaced(plain, "\n", " \t\n\n"), replaced(plain, "\n", "  # why\n"),
        cat("# Ansible managed\n---\n", plain, "...\n"), plain + "---\n",
        replaced(plain, "  ", "    "), replaced(plain, "nginx", "['nginx.service']"),
        plain + "    stateless: no\n    needs: []",
        std::string(R"({"services": {"web": {"unit": "nginx", "address": "192.0.2.100",
       "check": "http://192.0.2.100/"}}, "version": 1})")}) {
    const Configured cluster;
    EXPECT_TRUE(is_services_file(text)) << text;
    EXPECT_EQ(cluster.apply(text), "") << text;
    EXPECT_EQ(cluster.printed(), plain) << text;
  }
  for (const char* text : {"", "node 1: a", "# a: b\nprimitive p ocf:heartbeat:Dummy", "<x:y/>"})
    EXPECT_FALSE(is_services_file(text)) << text;
}

TEST(ServicesFile, AnErrorNamesItsLineAndTheRemedy) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"    adress: 192.0.2.1", "line 7: unknown key 'adress'; did you mean 'address'?"},
      {"    units: x", "did you mean 'unit'?"},
      {"    unit: php", "line 7: the key 'unit' is in line 5 already"},
      {"  web: {unit: x}", "line 7: the key 'web' is in line 3"},
      {"propertys: {}", "did you mean 'properties'?"},
      {"properties: {maintenance-mode: false}", "cannot set 'maintenance-mode'"},
      {"    needs:", "line 7: 'needs' needs a value"},
      {"    needs: {{ router }}", "template"},
      {"    needs: !vault x", "the tag !vault"},
      {"\tneeds: x", "line 7: YAML allows no tab"},
      {"    needs:\u00A0x", "line 7: it has a no-break space"},
      {"    prefer: [a, b]", "takes one value"},
      {"    mount: /dev/a,/a,xfs\n    export: [192.0.2.0/24,ro]", "--export takes"},
      {"---\nversion: 1", "second document"},
      {"    agent: \"Dummy,fake=x\n  db:\n    unit: db", "line 7: a quote begins here"},
      {"    agent: 'Dummy,fake=it''s", "line 7: a quote begins here"},
      {"    agent: &a \"Dummy,fake=\\\"", "line 7: a quote begins here"},
      {"    agent: 'Dummy,fake=x\n  db:\n    unit: db'", "line 7: a quote begins here"},
      {"    agent:\n      - \"Dummy\n      - \"Delay\"", "line 8: a quote begins here"},
      {"<<<<<<< HEAD\n    needs: a\n=======\n    needs: b\n>>>>>>> x",
       "line 7: this is a conflict"},
      {"    needs: a\n>>>>>>> other", "line 8: this is a conflict marker"},
      {"    needs: &a [*a]", "contains it"},
      {"    needs: " + std::string(100, '[') + std::string(100, ']'), "too deeply"},
      {"#" + std::string(1 << 20, ' '), "larger than"}};
  for (const auto& [line, message] : cases)
    EXPECT_THAT(Configured().apply(cat(kHead, kWeb, line, "\n")), HasSubstr(message));
  EXPECT_THAT(Configured().apply("later: 1\nversion: 2"), HasSubstr("reads version 1"));
  EXPECT_THAT(Configured().apply("services: {}"), HasSubstr("'version: 1'"));
  EXPECT_THAT(Configured().apply(std::string(kHead)), HasSubstr("{} for none"));
}

TEST(ServicesFile, AConflictInTheFirstLineIsNotTakenForXml) {
  const std::string text =
      cat("<<<<<<< HEAD\n", kHead, "=======\n", kHead, ">>>>>>> other\n", kWeb);
  EXPECT_TRUE(is_services_file(text));
  EXPECT_THAT(Configured().apply(text), HasSubstr("line 1: this is a conflict marker"));
}

TEST(ServicesFile, ValuesKeepTheirQuotesAndCommas) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"Dummy,fake=a,,b", "a,,b"},
      {"Dummy,,fake=a,,state=b,", "a"},
      {"Dummy,fake=it's \"x", "it's \"x"},
      {"'Dummy,fake=it''s' # it's", "it's"},
      {"\"Dummy,fake=a\n\n      \\\"b\"", "a\n\"b"},
      {"\n      'Dummy,fake=a\n      b'", "a b"},
      {">-\n      Dummy,fake=a\n      \"b", "a \"b"}};
  for (const auto& [written, value] : cases) {
    const Configured cluster;
    ASSERT_EQ(cluster.apply(cat(kHead, "  a: &x\n    agent: ", written, "\n")), "") << written;
    EXPECT_EQ(cluster.service("a").members.front().parameter("fake"), value);
    EXPECT_THAT(cluster.printed(), Not(HasSubstr("cannot express")));
    cluster.expect_round_trip();
  }
}

TEST(ServicesFile, IdsThatOtherResourcesHaveAreNotUsedAgain) {
  const Configured cluster(R"(<primitive id="a-x" class="lsb" type="y"/>)");
  EXPECT_EQ(cluster.apply(cat(kHead, "  a: {unit: [x, b-c]}\n  a-b: {unit: c}")), "");
  EXPECT_NE(cluster.service("a").existing("a-x-2"), nullptr);
  EXPECT_NE(cluster.service("a-b").existing("a-b-c-2"), nullptr);
  EXPECT_THAT(cluster.apply(cat(kHead, "  a-b-c-monitor: {unit: d}")), HasSubstr("is in use"));
}

TEST(ServicesFile, ALoopThroughSeveralServicesIsRefused) {
  EXPECT_THAT(Configured().apply(cat(kHead, "  a: {unit: a, after: b}\n  b: {unit: b, after: c}\n",
                                     "  c: {unit: c, after: d}\n  d: {unit: d, after: a}")),
              HasSubstr("d cannot depend on a"));
}

TEST(ServicesFile, AliasesWorkButCannotFillTheMemory) {
  const Configured cluster;
  EXPECT_EQ(
      cluster.apply(cat(kHead, "  a: {unit: a, needs: &r router}\n  b: {unit: b, needs: *r}")), "");
  EXPECT_THAT(cluster.printed(), HasSubstr("unit: b\n    needs: router"));
  std::string bomb = "a0: &a0 x\n";
  for (int i = 1; i < 7; ++i)
    bomb +=
        cat("a", i, ": &a", i, " [", base::join(std::vector(100, cat("*a", i - 1)), ", "), "]\n");
  EXPECT_THAT(cluster.apply(bomb), HasSubstr("too many values or aliases"));
}

TEST(ChangedService, GainsAndLosesCompanions) {
  const Configured cluster = Configured::of_release_4();
  const std::string before = cluster.text();
  EXPECT_EQ(cluster.change("web", "needs: [one, two]"), "");
  EXPECT_EQ(cluster.change("web", "unit: nginx", {"one"}), "");
  EXPECT_THAT(cluster.printed(), HasSubstr(cat(kWebOfRelease4, "    needs: two\n")));
  EXPECT_THAT(cluster.text(), HasSubstr("web-needs-reachable"));
  EXPECT_EQ(cluster.change("web", "", {"two"}), "");
  EXPECT_EQ(cluster.text(), before);
}

TEST(ChangedService, BalancesSeveralPorts) {
  const Configured cluster = Configured::of_release_4();
  EXPECT_THAT(cluster.change("www", "balance: 443"), HasSubstr("without its port"));
  EXPECT_THAT(cluster.change("www", "balance: '192.0.2.9:443'"), HasSubstr("one address"));
  EXPECT_EQ(cluster.change("www", "balance: '192.0.2.102:80,443'", {"10.0.0.2:8080"}), "");
  const Member director = *cluster.service("www").existing("www-director");
  EXPECT_EQ(director.parameter("service"), "192.0.2.102:80 192.0.2.102:443");
  EXPECT_EQ(director.parameter("check_port"), "80");
  cluster.expect_round_trip();
}

TEST(ChangedService, IsNeverStatelessWithAMount) {
  const Configured cluster = Configured::of_release_4();
  EXPECT_THAT(cluster.change("files", "stateless: true"), HasSubstr("does not allow mounts"));
  EXPECT_THAT(cluster.change("proxy", "unit: srv.mount"), HasSubstr("does not allow mounts"));
}

TEST(ServiceJobs, AreKeptWithoutAMember) {
  const Configured cluster;
  ASSERT_EQ(cluster.apply(cat(kHead, kWeb, "  db: {unit: db}\n")), "");
  const Service before = cluster.service("web");
  ASSERT_EQ(cluster.change("web", "job: /var/spool/cron/crontabs/www, unit: bill.timer"), "");
  EXPECT_TRUE(have_same_members(before, cluster.service("web")));
  EXPECT_THAT(cluster.service("web").jobs, testing::ElementsAre("bill.timer", "crontab:www"));
  cluster.expect_round_trip();
  EXPECT_THAT(cluster.change("db", "job: /etc/passwd"), HasSubstr("is not a job"));
  ASSERT_EQ(cluster.change("web", "", {"crontab:www"}), "");
  EXPECT_THAT(cluster.service("web").jobs, testing::ElementsAre("bill.timer"));
  EXPECT_THAT(cluster.change("db", "job: bill.timer"), HasSubstr("belongs to web"));
}

}  // namespace
}  // namespace systole::crmd::services
