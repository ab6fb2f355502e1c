#include "lib/history/secrets.h"

#include <gmock/gmock.h>

#include "lib/text/masking.h"
#include "lib/xml/document.h"

namespace systole::history {
namespace {

using text::is_secret_name;
using text::mask_text;
using text::mask_xml;

TEST(Secrets, AreKnownByName_InAnyCase) {
  for (const char* name :
       {"Password", "snmp_priv_passwd", "API_KEY", "db-pass", "secretKey", "rootpw", "sshkey",
        "auth", "master-token", "hexadecimal_kg", "erlang_cookie", "trap_options"}) {
    EXPECT_TRUE(is_secret_name(name)) << name;
  }
  for (const char* name : {"ip", "bypass", "keystone", "pkg", "cookie_file", "use_cookies"}) {
    EXPECT_FALSE(is_secret_name(name)) << name;
  }
}

TEST(Secrets, AreMaskedInsideText) {
  EXPECT_EQ(mask_text("user=a,PASSWORD=b,c,uid=5"), "user=a,PASSWORD=****,uid=5");
  EXPECT_EQ(mask_text(R"({"password": "a b"} pw = c token: d)"),
            R"({"password": ****} pw = **** token: ****)");
  EXPECT_EQ(mask_text("Authorization: Bearer a"), "Authorization: Bearer ****");
  EXPECT_EQ(mask_text("run --passwd 'a b' now"), "run --passwd **** now");
  EXPECT_EQ(mask_text("ftp://a:b/c@host/x"), "ftp://a:****@host/x");
  EXPECT_EQ(mask_text("http://host:80/a password="), "http://host:80/a password=");
}

TEST(Secrets, AreNotFailCountsOrPromotionScores) {
  const auto status = xml::Document::parse(
      R"(<s><nvpair name="fail-count-token#start_0" value="INFINITY"/><nvpair name="master-key" value="5"/></s>)");
  const std::string before = status->compact();
  mask_xml(status->root());
  EXPECT_EQ(status->compact(), before);
}

TEST(Secrets, LeaveNoTraceInAPatch) {
  const auto patch = xml::Document::parse(R"(<diff digest="hunter2"><change path="/cib/x">
      <change-list><change-attr name="value" value="hunter2"/></change-list>
      <change-result><nvpair name="Passwd" value="hunter2"/></change-result></change>
      <change><lrm_rsc_op op-digest="hunter2" exit-reason="bad pw=hunter2"/></change>
      <change><expression attribute="ipmi_password" operation="eq" value="hunter2"/></change>
      <change><group><!-- password=hunter2 --></group></change></diff>)");
  mask_xml(patch->root());
  EXPECT_THAT(patch->compact(), ::testing::Not(::testing::HasSubstr("hunter2")));
  EXPECT_THAT(patch->compact(), ::testing::HasSubstr(R"(name="Passwd" value="****")"));
}

}  // namespace
}  // namespace systole::history
