#include "lib/text/masking.h"

#include <gmock/gmock.h>

#include "lib/text/known_secrets.h"
#include "lib/xml/document.h"

namespace systole::text {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(CommandLines, KeepOnlyTheirProgram) {
  const struct {
    const char* name;
    const char* value;
    const char* masked;
  } cases[] = {{"start_cmd", "/usr/bin/mysqld -psecret", "/usr/bin/mysqld ****"},
               {"command", "  redis-cli\tAUTH secret", "  redis-cli\t****"},
               {"on_master", "/bin/notify secret", "/bin/notify ****"},
               {"stop_cmd", "PGPASS=secret psql", "****"},
               {"cmdline_options", "secret", "****"},
               {"extra_opts", "admin secret", "****"},
               {"anything", "-P secret", "****"},
               {"anything", "ldapsearch -w secret", "ldapsearch ****"},
               {"password_script", "/bin/echo secret", "****"}};
  for (const auto& [name, value, masked] : cases) {
    EXPECT_EQ(mask_strictly(name, value), masked) << name;
    EXPECT_EQ(mask_strictly(name, masked), masked) << "a second time";
  }
}

TEST(CommandLines, AreNotOrdinaryValues) {
  for (const auto& [name, value] : {std::pair("options", "noatime,ro"),
                                    {"directory", "/srv/my data"},
                                    {"pcmk_host_list", "a b"},
                                    {"resource-stickiness", "-INFINITY"},
                                    {"priority", "-5"},
                                    {"start_cmd", "/usr/bin/server"},
                                    {"start_cmd", ""},
                                    {"#systole-readiness", "run apt -y"}}) {
    EXPECT_EQ(mask_strictly(name, value), value) << name;
  }
}

TEST(CommandLines, StayEditable_ButForAnAttachedPassword) {
  EXPECT_EQ(mask_value("command", "find /srv -print -p5432"), "find /srv -print -p5432");
  EXPECT_EQ(mask_value("command", "mysql -pHunter2 -p'a b' db"), "mysql -p**** -p**** db");
  EXPECT_EQ(mask_text(R"(value="mkdir -p")"), R"(value="mkdir -p")");
}

TEST(CommandLines, AreMaskedInBundlesAndWebhooks) {
  const auto cib = xml::Document::parse(
      R"(<c><docker options="-e A=hunter2" run-command="/bin/db hunter2"/>
      <recipient value="https://hooks.example.com/T1/hunter2"/><recipient value="a@example.com"/></c>)");
  mask_xml(cib->root(), Masking::kForEditing);
  EXPECT_THAT(cib->compact(), HasSubstr("/bin/db hunter2"));
  mask_xml(cib->root());
  EXPECT_THAT(cib->compact(), Not(HasSubstr("hunter2")));
  EXPECT_THAT(cib->compact(), HasSubstr("https://hooks.example.com/****"));
  EXPECT_THAT(cib->compact(), HasSubstr("a@example.com"));
}

TEST(CommandLines, AreMaskedInFragments) {
  EXPECT_EQ(
      mask_fragments(R"(+ <nvpair name="start_cmd" value="db x"/><nvpair name="a" value="b c"/>)"),
      R"(+ <nvpair name="start_cmd" value="db ****"/><nvpair name="a" value="b c"/>)");
  EXPECT_EQ(mask_fragments(R"(@name="token", @value="cut of)"), R"(@name="token", @value="****)");
  EXPECT_EQ(mask_fragments(R"(<podman options="-e X=1"/>)"), R"(<podman options="****"/>)");
}

TEST(KnownSecrets, AreFoundWithoutTheirNames) {
  KnownSecrets secrets;
  secrets.add("passwd", "hunter2");
  secrets.add("command", "/bin/db login hunter2 now");
  secrets.add("url", "https://ann:sesame1@host/x");
  secrets.add("auth", "true");
  secrets.add("ip", "192.0.2.1");
  EXPECT_EQ(secrets.mask("'/bin/db login hunter2 now': hunter2, sesame1 true 192.0.2.1"),
            "'/bin/db ****': ****, **** true 192.0.2.1");
}

}  // namespace
}  // namespace systole::text
