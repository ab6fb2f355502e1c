#include "lib/import/patterns.h"

#include <gtest/gtest.h>

#include "lib/base/pattern.h"
#include "lib/import/words.h"

namespace systole::importer {
namespace {

TEST(ImportPatterns, MatchWhatPerlMatches) {
  struct Case {
    std::string_view perl;
    std::string_view matching;
    std::string_view other;
  };
  for (const Case& item : std::vector<Case>{{R"(^\d{3}\s\w+$)", "200 OK\n", "ddd OK"},
                                            {R"(a(?:b|c)+?\.)", "abc.", "abcd"},
                                            {R"([\d\-x]y)", "-y", "dy"},
                                            {R"((?i)o[j-k])", "OK", "OL"},
                                            {R"({"up":\S\/})", R"({"up":1/})", R"({"up": /})"}}) {
    const auto pattern = base::Pattern::compile(posix_pattern(item.perl).value_or("("));
    ASSERT_TRUE(pattern) << item.perl;
    EXPECT_TRUE(pattern->matches(item.matching)) << item.perl;
    EXPECT_FALSE(pattern->matches(item.other)) << item.perl;
  }
}

TEST(ImportPatterns, AreRefused_WithoutAPosixForm) {
  for (const char* perl :
       {"a(?!b)", "(a)\\1", "a++", "(", "a)", "[a", "*", "a{2,1}", "\\", "[z-a]"}) {
    EXPECT_FALSE(posix_pattern(perl)) << perl;
  }
}

TEST(ImportWords, SurviveQuoting) {
  EXPECT_EQ(split_command(quoted_word("'first")), Words{"'first"});
  const Words words = {"a b", "it's", "\"", "$(reboot)", "\\", "", "A=b", "x;y"};
  EXPECT_EQ(split_command(command_line({"a b", "it's", "\"", "$(reboot)", "", "A=b"})),
            (Words{"a b", "it's", "\"", "$(reboot)", "", "A=b"}));
  EXPECT_EQ(command_line(words), R"x('a b' 'it'"'"'s' '"' '$(reboot)' '\' '' 'A=b' 'x;y')x");
}

}  // namespace
}  // namespace systole::importer
