#include "lib/xml/xpath.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::xml {
namespace {

class Xpath : public testing::Test {
 protected:
  std::string ids(std::string_view expression) {
    const auto found = xpath(document_.root(), expression);
    if (!found) return "error";
    std::string out;
    for (const Element element : *found) {
      out += std::string(element.name()) + ":" + std::string(element.id()) + " ";
    }
    return out;
  }

  Document document_ = std::move(Document::parse(R"(
      <cib><configuration><nodes><node id="1" uname="n1"/><!-- c --><node id="2" uname="N2"/></nodes>
      <resources><group id="g"><primitive id="a"/><primitive id="b"/></group></resources>
      </configuration><status/></cib>)"))
                           .value();
};

TEST_F(Xpath, SelectsInDocumentOrder) {
  EXPECT_EQ(ids("//primitive"), "primitive:a primitive:b ");
  EXPECT_EQ(ids("//primitive[@id='b'] | //node"), "node:1 node:2 primitive:b ");
  EXPECT_EQ(ids("/cib/configuration/resources//*[@id=\"b\"]"), "primitive:b ");
  EXPECT_EQ(ids("//primitive[@id='b']/preceding::*[@id]"), "node:1 node:2 primitive:a ");
  EXPECT_EQ(ids("//node[translate(@uname,'N','n')='n2']"), "node:2 ");
  EXPECT_EQ(ids("//nothing"), "");
}

TEST_F(Xpath, TakesAnAttributeForItsElement) {
  EXPECT_EQ(ids("//node/@uname"), "node:1 node:2 ");
  EXPECT_EQ(ids("//node[@id='1']/@*"), "node:1 ");
  EXPECT_EQ(ids("/"), "cib: ");
}

TEST_F(Xpath, RefusesWhatIsNoExpression) {
  testing::internal::CaptureStderr();
  EXPECT_EQ(ids("//node["), "error");
  EXPECT_EQ(ids("count(//node)"), "error");
  EXPECT_EQ(ids("//p:node"), "error");
  EXPECT_EQ(ids("unknown()"), "error");
  EXPECT_EQ(ids("//node[contains(@id)]"), "error");
  EXPECT_EQ(ids("//node[translate()]"), "error");
  EXPECT_EQ(ids(""), "error");
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

// A configuration of some thousand elements.
Document large_document() {
  Document large = Document::create("a");
  for (int i = 0; i < 5000; ++i) {
    Element child = large.root().append("b");
    child.set_attribute("id", base::cat("resource-", i));
    child.set_attribute("name", "target-role");
    child.set_attribute("value", "Started");
  }
  return large;
}

// Each of these would take minutes.
TEST_F(Xpath, BoundsTheWorkOfAnExpression) {
  const Document large = large_document();
  const std::string many(16'000, 'a');
  const std::string others(16'000, 'b');
  std::string unions = "//@*/..";
  for (int i = 0; i < 1000; ++i) unions += " | //@*/..";
  for (const std::string& expression : std::vector<std::string>{
           "//*[count(//*[count(//*) > 1]) > 1]",
           base::cat("//*[translate('", many, "','", others, "','')='x']"),
           base::cat("//*[contains('", many, many, "','", many, "b')]"),
           base::cat("//*[1-contains ('", many, many, "','", many, "b')=2]"),
           base::cat("//*[substring-after('", many, many, "','", many, "b')='x']"),
           "//*/following-sibling::*", "//*[//@value != //@value]", "//*[count(//@* | //@*) = 0]",
           "//*[count(//@*/..) = 0]", unions}) {
    const auto found = xpath(large.root(), expression);
    EXPECT_FALSE(found.ok()) << expression.substr(0, 100);
  }
}

TEST_F(Xpath, HasTimeForWhatPeopleAsk) {
  const Document large = large_document();
  std::string ids;
  std::string paths;
  for (int i = 100; i > 0; --i) {
    ids += base::cat(ids.empty() ? "" : " or ", "@id='resource-", i, "'");
    paths += base::cat(paths.empty() ? "" : "|", "//b[@id='resource-", i, "']");
  }
  const auto count = [&](const std::string& expression) {
    const auto found = xpath(large.root(), expression);
    EXPECT_TRUE(found.ok()) << expression.substr(0, 100);
    return found ? found->size() : 0;
  };
  EXPECT_EQ(count(base::cat("//*[", ids, "]")), 100u);
  EXPECT_EQ(count(base::cat("//*[", ids, "]/..")), 1u);
  EXPECT_EQ(count(paths), 100u);
  EXPECT_EQ(count("//b[@id='resource-4999']"), 1u);
  EXPECT_EQ(count("//a[b[@name='target-role' and @value='Started']]"), 1u);
  EXPECT_EQ(count("//a[.//b[@id='resource-4999']]//b[starts-with(@id,'resource-49')]"), 111u);
  EXPECT_EQ(count("//b[@name='target-role' and ancestor::a and contains(@id,'-4999')]"), 1u);
  EXPECT_EQ(count("//b[translate(@id,'ABCDEFGHIJKLMNOPQRSTUVWXYZ','abcdefghijklmnopqrstuvwxyz')="
                  "'resource-7']"),
            1u);
  EXPECT_EQ(count("//b[@id='resource-7']/following-sibling::b[1]"), 1u);
}

TEST_F(Xpath, LeavesTheNameOfAFunctionInALiteralAlone) {
  EXPECT_EQ(ids("//node[@id='1' and (string-length (\"contains ('\") = 11)]"), "node:1 ");
}

TEST_F(Xpath, UnionsAreInDocumentOrderWithoutRepetition) {
  EXPECT_EQ(ids("//primitive[@id='b']|//node|//node[@id='2']"), "node:1 node:2 primitive:b ");
  EXPECT_EQ(ids("//node[@uname='a|b' or @id='1'] | (//group|//nothing)"), "node:1 group:g ");
  EXPECT_EQ(ids("//node|"), "error");
  EXPECT_EQ(ids("//node|//node["), "error");
  EXPECT_EQ(ids("//node|count(//node)"), "error");
}

TEST_F(Xpath, PathNamesItsElement) {
  const auto found = xpath(document_.root(), "//primitive[@id='b']");
  ASSERT_TRUE(found.ok());
  const std::string path = path_of(found->front());
  EXPECT_EQ(path, "/cib/configuration/resources/group[@id='g']/primitive[@id='b']");
  EXPECT_EQ(at_path(document_.root(), path), found->front());
}

TEST_F(Xpath, PathsThatNameNothingFindNothing) {
  for (const char* path :
       {"", "/", "/cib/", "cib", "/other", "/cib/configuration/nodes/node[@id='3']",
        "/cib/configuration/nodes/node[@id='1", "/cib//node", "/cib/configuration[1]"}) {
    EXPECT_FALSE(at_path(document_.root(), path)) << path;
  }
}

}  // namespace
}  // namespace systole::xml
