#include "lib/cib/properties.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::cib {
namespace {

std::string property_pair(std::string_view name, std::string_view value) {
  return base::cat("<nvpair name='", name, "' value='", value, "'/>");
}

std::string text_in(const std::string& pairs, std::string_view name) {
  const auto document = xml::Document::parse(
      base::cat("<cib><configuration><crm_config><cluster_property_set>", pairs,
                "</cluster_property_set></crm_config></configuration></cib>"));
  return std::string(property_text(document->root(), name));
}

TEST(Properties, EverySpellingNamesOneProperty) {
  std::set<std::string_view> seen;
  for (const model::Property& property : model::properties()) {
    for (const std::string_view spelling : property.spellings()) {
      EXPECT_TRUE(seen.insert(spelling).second) << spelling;
      EXPECT_EQ(text_in(property_pair(spelling, "7"), property.name), "7") << spelling;
    }
  }
  EXPECT_EQ(model::find_property(""), nullptr);
}

TEST(Properties, NewerSpellingWins_InAnyOrder_EvenIfItIsInvalid) {
  const std::string older = property_pair("stonith-enabled", "false");
  const std::string newer = property_pair("fencing-enabled", "perhaps");
  EXPECT_EQ(text_in(older + newer, "stonith-enabled"), "perhaps");
  EXPECT_EQ(text_in(newer + older, "stonith-enabled"), "perhaps");
  EXPECT_TRUE(model::boolean_value(model::property_named("stonith-enabled"), "perhaps"));
}

TEST(Properties, SetWithARuleComesLast_WhateverItsSpelling) {
  const std::string pairs =
      base::cat(property_pair("stonith-enabled", "true"),
                "</cluster_property_set><cluster_property_set score='9'><rule/>",
                property_pair("fencing-enabled", "false"));
  EXPECT_EQ(text_in(pairs, "stonith-enabled"), "true");
}

TEST(Properties, MissingValueIsTheDefault) {
  EXPECT_EQ(text_in("", "fencing-reaction"), "stop");
  EXPECT_EQ(text_in("", "cluster-name"), "");
  EXPECT_EQ(model::duration_value_ms(model::property_named("dc-deadtime"), "soon"), 20000);
}

}  // namespace
}  // namespace systole::cib
