#include <algorithm>
#include <map>

#include "lib/import/words.h"
#include "tests/unit/lib/import/imported.h"

namespace systole::importer {
namespace {

/// A file of each format with the floating address 192.0.2.1, and 192.0.2.11 as a real server.
struct FormatSample {
  Format format;
  std::string text;
  std::string ha_cf{};
  std::vector<std::string> addresses{};

  Imported import(Options options) const {
    options.addresses = addresses;
    return {format, {{"main", text}}, options, {{"ha.cf", ha_cf}}};
  }
};

const FormatSample kHeartbeatSample{Format::kHaresources, "a 192.0.2.1 app::x\n",
                                    "node a b\nping 192.0.2.254\nstonith_host * wti_nps h p\n"};
const FormatSample kLdirectordSample{
    Format::kLdirectord,
    "virtual=192.0.2.1:80\n real=192.0.2.11 gate 1\n passwd=\"p\"\n",
    "",
    {"192.0.2.1"}};
const FormatSample kKeepalivedSample{Format::kKeepalived, R"(vrrp_instance V {
interface eth0
priority 100
authentication {
auth_pass p
}
virtual_ipaddress {
192.0.2.1 label eth0:1
}
virtual_routes {
10.0.0.0/8 via 192.0.2.9
}
track_script {
}
}
vrrp_sync_group G {
group {
V
}
}
virtual_server 192.0.2.1 80 {
lb_kind DR
real_server 192.0.2.11 80 {
}
}
)"};
const FormatSample kPiranhaSample{Format::kPiranha, R"(primary = 192.0.2.21
backup = 192.0.2.22
network = direct
virtual web {
address = 192.0.2.1 eth0:1
send = "p"
server one {
address = 192.0.2.11
}
}
)"};
const std::vector<FormatSample> kFormatSamples = {kHeartbeatSample, kLdirectordSample,
                                                  kKeepalivedSample, kPiranhaSample};

Options with_first_node_at(const std::string& address) {
  return {.nodes = {{"a", {address}}, {"b", {"192.0.2.22"}}}};
}

TEST(ImportAnyFormat, LetsEveryFailureExpire) {
  for (const FormatSample& sample : kFormatSamples) {
    const auto document = xml::Document::parse(sample.import({}).cib());
    ASSERT_TRUE(document.ok());
    for (const xml::Element resource :
         document->root().first_child("configuration").first_child("resources").children()) {
      if (resource.id() == "fence-placeholder") continue;
      std::map<std::string_view, std::string_view> meta;
      for (const xml::Element pair : resource.first_child("meta_attributes").children()) {
        meta[pair.attribute_or("name", "")] = pair.attribute_or("value", "");
      }
      EXPECT_EQ(meta["failure-policy"], "retry") << resource.id();
      EXPECT_TRUE(resource.is("group") || meta.contains("failure-timeout")) << resource.id();
    }
  }
}

TEST(ImportAnyFormat, NeedsNoFencingIfTheSourceSharesNoData) {
  for (const FormatSample& sample : kFormatSamples) {
    const bool is_stateless = sample.format != Format::kHaresources;
    EXPECT_EQ(sample.import({}).cib().find(R"(name="stateless")") != std::string::npos,
              is_stateless);
  }
}

TEST(ImportAnyFormat, NamesANoBreakSpace) {
  for (FormatSample sample : kFormatSamples) {
    sample.text.insert(0, "# a\u00A0comment\n\u00A0");
    EXPECT_THAT(sample.import({.lenient = true}).error(),
                HasSubstr("main:2: the line has a no-break space"));
  }
}

TEST(ImportAnyFormat, RefusesToMoveTheOwnAddressOfANode) {
  constexpr const char* kMessage = "192.0.2.1 is the own address of a node";
  for (const FormatSample& sample : kFormatSamples) {
    EXPECT_EQ(sample.import(with_first_node_at("192.0.2.21")).error(), "");
    EXPECT_THAT(sample.import(with_first_node_at("192.0.2.1")).error(), HasSubstr(kMessage));
    Options named = with_first_node_at("host");
    named.hosts = {{"host", "192.0.2.1"}};
    named.lenient = true;
    named.keep_scripts = sample.format == Format::kHaresources;
    EXPECT_THAT(sample.import(named).error(), HasSubstr(kMessage));
  }
  for (const FormatSample& sample :
       {FormatSample{Format::kHaresources, "a 192.0.2.1", "node a b\nucast eth0 192.0.2.1"},
        FormatSample{Format::kPiranha, kPiranhaSample.text + "primary = 192.0.2.1"},
        FormatSample{Format::kKeepalived,
                     kKeepalivedSample.text + "static_ipaddress {\n192.0.2.1/24\n}"}}) {
    EXPECT_THAT(sample.import({}).error(), HasSubstr(kMessage));
  }
}

TEST(ImportAnyFormat, KeepsTheTableOffAStandby_ThatIsARealServer) {
  const Options options = with_first_node_at("192.0.2.11");
  EXPECT_THAT(kPiranhaSample.import(options).members("addresses"),
              ElementsAre("lvs-web", "ip-192-0-2-1"));
  EXPECT_THAT(kLdirectordSample.import(options).members("addresses"),
              ElementsAre("lvs-192-0-2-1-80", "ip-192-0-2-1"));
  // keepalived has the table on every node too.
  EXPECT_THAT(kKeepalivedSample.import(options).report(),
              HasSubstr("A director is also a real server"));
  EXPECT_THAT(kPiranhaSample.import({}).members("addresses"), ElementsAre("ip-192-0-2-1"));
}

/// `text` with a secret before each of its words, in the place of each, and on a line of its own.
Words with_stray_secrets(const std::string& text) {
  Words variants;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool begins_line = at == 0 || text[at - 1] == '\n';
    if (!begins_line && text[at - 1] != ' ' && text[at - 1] != '=') continue;
    const std::string front = text.substr(0, at);
    const std::size_t end = std::min(text.find_first_of(" =\n", at), text.size());
    // A password that stands where a name belongs cannot be told from that name.
    const std::string_view line = std::string_view(front).substr(front.rfind('\n') + 1);
    if (is_one_of(base::trim(line), "vrrp_instance vrrp_sync_group virtual node")) continue;
    variants.push_back(base::cat(front, "hunter2 ", text.substr(at)));
    variants.push_back(base::cat(front, "hunter2", text.substr(end)));
    if (!begins_line) continue;
    for (const char* stray :
         {"hunter2", "hunter2=", "hunter2 = a = b", "hunter2 {", "$hunter2=x", "@hunter2 x",
          "auth_pass hunter2", "smtp_x:hunter2", "include a hunter2", "stonith wti_nps hunter2"}) {
      variants.push_back(base::cat(front, stray, "\n", text.substr(at)));
    }
  }
  return variants;
}

TEST(ImportAnyFormat, NeverShowsAMisplacedSecret) {
  for (const FormatSample& sample : kFormatSamples) {
    // In haresources, every further word is the name of a script.
    const auto file = sample.ha_cf.empty() ? &FormatSample::text : &FormatSample::ha_cf;
    for (const std::string& text : with_stray_secrets(sample.*file)) {
      FormatSample variant = sample;
      variant.*file = text;
      // The interface of an instance is a name too.
      if (text.find("interface hunter2") != std::string::npos) continue;
      for (const bool lenient : {false, true}) {
        EXPECT_THAT(variant.import({.lenient = lenient, .nodes = {{"a"}, {"b"}}}).report(),
                    Not(HasSubstr("hunter2")))
            << text;
      }
    }
  }
  for (const char* text :
       {"a app::user\nhunter2", "a app:hunter2", "a IPaddr::192.0.2.1/24/eth0/x/hunter2"}) {
    const FormatSample variant{Format::kHaresources, text, "node a b"};
    EXPECT_THAT(variant.import({}).error(),
                testing::AllOf(HasSubstr("expected"), Not(HasSubstr("hunter2"))));
  }
}

}  // namespace
}  // namespace systole::importer
