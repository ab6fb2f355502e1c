#include "lib/base/printable.h"

#include <gtest/gtest.h>

namespace systole::base {
namespace {

TEST(Printable, KeepsOrdinaryText) {
  EXPECT_EQ(printable(""), "");
  EXPECT_EQ(printable("C:\\new 'a' \"b\" ~"), "C:\\new 'a' \"b\" ~");
  EXPECT_EQ(printable("Z\u00fcrich \u6771\u4eac \U0001f600"),
            "Z\u00fcrich \u6771\u4eac \U0001f600");
}

TEST(Printable, EscapesLineBreaksAndControls) {
  EXPECT_EQ(printable("a\nb\r\tc"), "a\\nb\\r\\tc");
  EXPECT_EQ(printable(std::string_view("\0\x1b[2J\x7f", 6)), "\\x00\\x1b[2J\\x7f");
  EXPECT_EQ(printable("\xc2\x85|\xc2\x9b|\u2028|\u2029"), "\\u0085|\\u009b|\\u2028|\\u2029");
  EXPECT_EQ(printable("\xe2\x80\xae|\xe2\x80\xac|\xd8\x9c"), "\\u202e|\\u202c|\\u061c");
}

TEST(Printable, EscapesEachByte_InvalidUtf8) {
  EXPECT_EQ(printable("Z\xfcrich"), "Z\\xfcrich");
  EXPECT_EQ(printable("\xe6\x9d"), "\\xe6\\x9d");
  EXPECT_EQ(printable("\xe6\n"), "\\xe6\\n");
  EXPECT_EQ(printable("\xc0\x8a"), "\\xc0\\x8a");
  EXPECT_EQ(printable("\xe0\x80\x8a"), "\\xe0\\x80\\x8a");
  EXPECT_EQ(printable("\xed\xa0\x80"), "\\xed\\xa0\\x80");
  EXPECT_EQ(printable("\xf4\x90\x80\x80"), "\\xf4\\x90\\x80\\x80");
}

TEST(Printable, ChangesNothing_AppliedTwice) {
  const std::string once = printable("a\n\xff\xc2\x85\\");
  EXPECT_EQ(printable(once), once);
}

}  // namespace
}  // namespace systole::base
