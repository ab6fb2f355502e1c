#include "lib/text/environment_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::text {
namespace {

using testing::ElementsAre;

/// "NAME=VALUE" for each assignment, and the number of each invalid line.
std::vector<std::string> read(std::string_view file, EnvironmentSyntax syntax) {
  std::vector<std::string> found;
  std::string whole;
  for (const EnvironmentLine& line : read_environment_file(file, syntax)) {
    whole += line.text;
    if (line.kind == EnvironmentLine::Kind::kInvalid) found.push_back(std::to_string(line.number));
    if (line.kind != EnvironmentLine::Kind::kAssignment) continue;
    found.push_back(line.name + "=" + line.value);
  }
  EXPECT_EQ(whole, file);
  return found;
}

TEST(EnvironmentFile, ReadsAssignmentsAsAShellDoes) {
  EXPECT_THAT(read("\xEF\xBB\xBF# comment\r\nA=1\r\n\r\n  export B=\"x y\" # why\nC='#'\nD=\n"
                   "E=a=b#c\t# why",
                   EnvironmentSyntax::kShell),
              ElementsAre("A=1", "B=x y", "C=#", "D=", "E=a=b#c"));
}

TEST(EnvironmentFile, NamesTheLinesThatItCannotRead) {
  EXPECT_THAT(read("A = 1\r\nB=x y\nC=\"x\nD=1\n1=2\nE\nF= 1", EnvironmentSyntax::kShell),
              ElementsAre("1", "2", "3", "D=1", "5", "6", "7"));
}

TEST(EnvironmentFile, SystemdContinuesLines_AndHasNoCommentsBehindValues) {
  EXPECT_THAT(
      read("; it's\nA = x y # z \nB=\"1;\\\n2\n3\"\nC=4\\\n5\rD", EnvironmentSyntax::kSystemd),
      ElementsAre("A=x y # z", "B=1;2\n3", "C=45", "8"));
}

TEST(EnvironmentFile, OnlySystemdKnowsEscapes) {
  EXPECT_THAT(read(R"(A="\"\a\\")", EnvironmentSyntax::kSystemd), ElementsAre(R"(A="\a\)"));
  EXPECT_THAT(read(R"(A='\\')", EnvironmentSyntax::kSystemd), ElementsAre(R"(A=\\)"));
  EXPECT_THAT(read(R"(A=x\y)", EnvironmentSyntax::kSystemd), ElementsAre("A=xy"));
  EXPECT_THAT(read(R"(A=x\y)", EnvironmentSyntax::kShell), ElementsAre(R"(A=x\y)"));
  EXPECT_THAT(read(R"(A="x\")", EnvironmentSyntax::kShell), ElementsAre(R"(A=x\)"));
}

}  // namespace
}  // namespace systole::text
