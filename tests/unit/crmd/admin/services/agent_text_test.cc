#include "crmd/admin/services/agent_text.h"

#include <gmock/gmock.h>

#include <random>

namespace systole::crmd::services {
namespace {

change::Parameters parameters_in(std::string_view text) {
  return parse_agent_text(text).value().parameters;
}

TEST(AgentText, QuotesAreNoPartOfAValue) {
  const change::Parameters plain = {{"link", "/a"}, {"target", "/b c"}};
  for (const char* text : {"x,link=/a,target=/b c", R"(x,link="/a",target='/b c')",
                           "x, link=“/a” , target=‘/b c’", R"(x,link= "/a",target=/b c,)"})
    EXPECT_EQ(parameters_in(text), plain) << text;
  EXPECT_EQ(parameters_in(R"(x,a="dc=b,dc=c")").at("a"), "dc=b,dc=c");
  EXPECT_EQ(parameters_in("x,a=1,,2,b=").at("a"), "1,,2");
}

TEST(AgentText, QuotesInsideOfACommandStay) {
  EXPECT_EQ(parameters_in(R"(x,a="/my app" -d)").at("a"), R"("/my app" -d)");
  EXPECT_EQ(parameters_in("x,a=sh -c 'true'").at("a"), "sh -c 'true'");
}

TEST(AgentText, RefusesWhatItCouldMisread) {
  for (const char* text : {"x,a", R"(x,a="b)", R"(x,a="b" c=d)", "x,a=dc=b,a=c", R"(x,a="b",c)"})
    EXPECT_FALSE(parse_agent_text(text)) << text;
  EXPECT_THAT(parse_agent_text("x,fake=one state=/two")->embedded_names,
              testing::ElementsAre("state"));
  EXPECT_THAT(parse_agent_text("x,fake='one state=/two'")->embedded_names, testing::IsEmpty());
}

TEST(AgentText, AnyValueIsReadAsItWasWritten) {
  const std::vector<std::string> pieces = {"a", "b",  ",",  "=", " ", "\"",
                                           "'", "\\", "\n", "“", "”"};
  std::mt19937 random(1);
  for (int round = 0; round < 3000; ++round) {
    change::Parameters parameters = {{"a", ""}, {"b", ""}};
    for (auto& pair : parameters) {
      for (std::size_t left = random() % 6; left > 0; --left)
        pair.second += pieces[random() % pieces.size()];
    }
    const auto read = parse_agent_text(agent_text("x", parameters));
    ASSERT_TRUE(read) << agent_text("x", parameters);
    ASSERT_EQ(read->parameters, parameters);
    ASSERT_THAT(read->embedded_names, testing::IsEmpty());
  }
}

}  // namespace
}  // namespace systole::crmd::services
