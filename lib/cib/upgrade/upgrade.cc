#include "lib/cib/upgrade/upgrade.h"

#include <array>
#include <compare>

#include "lib/base/strings.h"
#include "lib/cib/schemas.h"
#include "lib/cib/upgrade/shared_parts.h"
#include "lib/cib/upgrade/steps.h"

namespace systole::cib {
namespace {

using base::Errc;
using base::Error;

struct Step {
  int to;  ///< the language that comes out; the one before goes in
  void (*rewrite)(xml::Element root);
};

constexpr std::array kSteps = {
    Step{2, rewrite_for_2},
    Step{3, rewrite_for_3},
    Step{4, rewrite_for_4},
};

// Without validation, the words of the newest language are what is meant.
int language_of_document(std::string_view schema, std::string_view target) {
  return schema == kNoSchema ? language_of(target) : language_of(schema);
}

base::Result<void> run_steps(xml::Element root, std::string_view target) {
  const std::string current(root.attribute_or("validate-with", kNoSchema));
  if (current != kNoSchema && !schema_index(current)) {
    return Error{Errc::kSchema, base::cat("the CIB names the unknown schema '", current, "'")};
  }
  const int language = language_of_document(current, target);
  if (language < 1) {
    return Error{Errc::kTransform, base::cat("the CIB is written for ", current,
                                             ", which is too old to be rewritten")};
  }
  for (const Step& step : kSteps) {
    if (language < step.to && step.to <= language_of(target)) step.rewrite(root);
  }
  root.set_attribute("validate-with", target);
  return {};
}

}  // namespace

int language_of(std::string_view schema) {
  if (!schema_index(schema)) return 0;
  const std::string_view version = schema.substr(schema.find('-') + 1);
  return base::parse_integer<int>(version.substr(0, version.find('.'))).value_or(0);
}

bool needs_rewriting(xml::Element root) {
  const int language = language_of(root.attribute_or("validate-with", kNoSchema));
  return language > 0 && language < kOldestReadLanguage;
}

bool prepare_upgrade(xml::Element root) {
  // The step to language 4 copies shared parts itself.
  return needs_rewriting(root) && copy_shared_parts(root, rewrite_for_3);
}

base::Result<void> rewrite(xml::Element root, std::string_view target) {
  if (language_of(target) >= kOldestReadLanguage) prepare_upgrade(root);
  return run_steps(root, target);
}

std::string_view upgrade_target(xml::Element root) {
  constexpr std::string_view kFeatureSetOfLanguage4 = "3.20.0";
  const bool knows_language_4 = std::is_gteq(
      compare_dotted(root.attribute_or("crm_feature_set", "0"), kFeatureSetOfLanguage4));
  const bool has_stopped =
      schema_index(root.attribute_or("validate-with", kNoSchema)) >= schema_index(kNewestSchema);
  return knows_language_4 || has_stopped ? known_schemas().back().name : kNewestSchema;
}

base::Result<void> upgrade(Editor& editor, std::string_view target) {
  const std::string current(editor.root().attribute_or("validate-with", kNoSchema));
  const auto index = schema_index(current);
  if (index && *index >= schema_index(target)) {
    return Error{Errc::kSchemaUnchanged, base::cat("the CIB uses ", current, " already")};
  }
  xml::Document copy = xml::Document::copy_of(editor.root());
  // For an older target the client has copied the shared parts, so that all releases agree.
  auto rewritten =
      language_of(target) >= 4 ? rewrite(copy.root(), target) : run_steps(copy.root(), target);
  if (!rewritten) return rewritten;
  const Version version = read_version(editor.root());
  editor.replace_content(editor.root(), copy.root());
  editor.set_attribute(editor.root(), "admin_epoch", successor(version.admin_epoch));
  editor.set_attribute(editor.root(), "epoch", 0);
  editor.set_attribute(editor.root(), "num_updates", 0);
  return {};
}

}  // namespace systole::cib
