#include "lib/merge/undo.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::merge {
namespace {

xml::Document wrapped(std::string_view content) {
  return xml::Document::parse(base::cat("<c>", content, "</c>")).value();
}

/// The content of `now` after the change from `before` to `after` is undone, or the error.
std::string undone(std::string_view before, std::string_view after, std::string_view now,
                   bool masked = false) {
  const xml::Document document = wrapped(now);
  const auto result = undo(document.root(), {wrapped(before), wrapped(after), masked});
  return result ? document.compact() : result.error().message;
}

std::string content(std::string_view text) {
  return wrapped(text).compact();
}

TEST(Undo, RestoresAttributes_AndKeepsLaterOnes) {
  EXPECT_EQ(undone("<a id='a' x='1' y='1'/>", "<a id='a' x='2' z='1'/>",
                   "<a id='a' x='2' z='1' later='1'/>"),
            content("<a id='a' x='1' later='1' y='1'/>"));
}

TEST(Undo, PutsADeletedElementBack_BehindItsEarlierSibling) {
  EXPECT_EQ(undone("<a id='1'/><a id='2'/><a id='3'/>", "<a id='1'/><a id='3'/><a id='4'/>",
                   "<a id='0'/><a id='1'/><a id='3'/><a id='4'/>"),
            content("<a id='0'/><a id='1'/><a id='2'/><a id='3'/>"));
}

TEST(Undo, RestoresTheOrder_AroundALaterElement) {
  EXPECT_EQ(undone("<a id='1'/><a id='2'/>", "<a id='2'/><a id='1'/>",
                   "<a id='2'/><a id='9'/><a id='1'/>"),
            content("<a id='1'/><a id='9'/><a id='2'/>"));
}

TEST(Undo, ChangesNothing_WhenItIsUndoneAlready) {
  const std::string before = "<!--note--><a id='1' x='1'/><a id='2'/><a id='3'/>";
  EXPECT_EQ(undone(before, "<a id='3'/><a id='1' x='2'/><a id='4'/>", before), content(before));
}

TEST(Undo, Refuses_WhenALaterChangeTouchedTheSamePlace) {
  const std::string refusal = "a '1'";
  EXPECT_EQ(undone("<a id='1' x='1'/>", "<a id='1' x='2'/>", "<a id='1' x='3'/>"), refusal);
  EXPECT_EQ(undone("<a id='1' x='1'/>", "<a id='1' x='2'/>", ""), refusal);
  EXPECT_EQ(undone("", "<a id='1'/>", "<a id='1'><b/></a>"), refusal);
  EXPECT_EQ(undone("<a id='1'/>", "", "<a id='1' x='1'/>"), refusal);
}

TEST(Undo, NeverWritesAMask) {
  const std::string refusal =
      "nvpair '1' contained a secret, and the history does not store secrets";
  EXPECT_EQ(undone("<nvpair id='1' name='password' value='****'/>", "", "", true), refusal);
  const std::string plain = "<nvpair id='1' name='url' value='ftp://host'/>";
  EXPECT_EQ(undone("<nvpair id='1' name='url' value='ftp://a:****@host'/>", plain, plain, true),
            refusal);
}

TEST(Undo, RemovesACreatedSecret_ThatTheHistoryHasMasked) {
  EXPECT_EQ(undone("", "<nvpair id='1' name='password' value='****'/>",
                   "<nvpair id='1' name='password' value='real'/>", true),
            content(""));
}

}  // namespace
}  // namespace systole::merge
