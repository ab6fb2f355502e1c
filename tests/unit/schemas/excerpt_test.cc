#include "lib/cib/excerpt.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lib/cib/document.h"
#include "lib/cib/schemas.h"
#include "lib/xml/write.h"
#include "lib/xml/xpath.h"
#include "tests/policy/properties/cluster_generator.h"

namespace systole::cib {
namespace {

using properties::Dice;

void collect_elements(xml::Element parent, std::vector<xml::Element>& out) {
  for (const xml::Element child : parent.children()) {
    out.push_back(child);
    collect_elements(child, out);
  }
}

/// Most of these edits break the schema: they repeat ids, and leave references without a target.
void edit_at_random(Editor& editor, Dice& dice) {
  std::vector<xml::Element> all;
  collect_elements(editor.root().first_child("configuration"), all);
  const xml::Element target = dice.one_of(all);
  const xml::Element other = dice.one_of(all);
  std::vector<std::string> names{"description"};
  for (const xml::Attribute attribute : target.attributes()) names.emplace_back(attribute.name);
  const std::string other_id = (dice.chance(10) ? " " : "") + std::string(other.id());
  const int kind = dice.pick(0, 4);
  if (kind == 0) {
    editor.remove(target);
  } else if (kind == 1) {
    editor.remove_attribute(target, dice.one_of(names));
  } else if (kind == 2) {
    editor.set_attribute(target, dice.one_of(names), dice.chance(50) ? other_id : "1");
  } else {
    const xml::Document copy = xml::Document::copy_of(target);
    if (dice.chance(70)) copy.root().remove_children();
    copy.root().set_attribute("id", dice.chance(50) ? other_id : "new");
    editor.insert_copy(dice.chance(80) ? target.parent() : other, copy.root());
  }
}

class Excerpt : public testing::Test {
 protected:
  bool is_valid(const xml::Document& cib) const { return schemas_.validate(cib).value().empty(); }

  Schemas schemas_{std::string(SYSTOLE_BINARY_DIR) + "/schemas"};
};

TEST_F(Excerpt, IsValid_OnlyIfTheEditedCibIs) {
  int accepted = 0;
  int invalid = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    Dice dice(seed);
    xml::Document cib =
        xml::Document::parse(generate_cluster(dice, properties::Situation::kCold).cib).value();
    ASSERT_TRUE(is_valid(cib)) << seed;
    for (int change = 0; change < 50; ++change) {
      Editor editor(cib);
      for (int count = dice.pick(1, 2); count > 0; --count) edit_at_random(editor, dice);
      const std::optional<xml::Document> excerpt = excerpt_to_validate(editor);
      const bool is_accepted = excerpt && is_valid(*excerpt);
      const bool whole_is_valid = is_valid(cib);
      ASSERT_TRUE(whole_is_valid || !is_accepted) << seed << cib.indented() << excerpt->indented();
      accepted += is_accepted ? 1 : 0;
      invalid += whole_is_valid ? 0 : 1;
    }
  }
  EXPECT_GT(accepted, 200);
  EXPECT_GT(invalid, 200);
}

constexpr std::string_view kTwoServices =
    "<cib epoch='1' num_updates='0' admin_epoch='0' validate-with='pacemaker-3.9'><configuration>"
    "<crm_config/><nodes/><resources><primitive id='a' class='lsb' type='x'/>"
    "<primitive id='b' class='lsb' type='x'/></resources><constraints/></configuration>"
    "<status/></cib>";

TEST_F(Excerpt, HasOnlyWhatTheEditNames) {
  xml::Document cib = xml::Document::parse(kTwoServices).value();
  Editor editor(cib);
  const auto ban = xml::Document::parse("<rsc_location id='l' rsc='b' node='n' score='-1'/>");
  editor.insert_copy(xml::at_path(cib.root(), "/cib/configuration/constraints"), ban->root());
  const std::optional<xml::Document> excerpt = excerpt_to_validate(editor);
  ASSERT_TRUE(excerpt);
  EXPECT_TRUE(is_valid(*excerpt));
  EXPECT_FALSE(xml::find(excerpt->root(), "primitive", "a"));
}

TEST_F(Excerpt, DoesNotStandForACibThatWasNeverValid) {
  xml::Document text = xml::Document::parse(kTwoServices).value();
  xml::find(text.root(), "primitive", "a").set_attribute("bogus", "1");
  Document document = Document::adopt(std::move(text), &schemas_).value();
  const auto input = xml::Document::parse("<primitive id='b' description='x'/>");
  Request request;
  request.operation = Operation::kModify;
  request.target = "resources";
  request.input = input->root();
  EXPECT_FALSE(document.apply(request).verdict.ok());
}

}  // namespace
}  // namespace systole::cib
