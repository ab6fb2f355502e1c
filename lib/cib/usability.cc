#include "lib/cib/usability.h"

#include <compare>

#include "lib/base/strings.h"
#include "lib/cib/version.h"

namespace systole::cib {

bool exceeds_feature_set(xml::Element root, std::string_view feature_set) {
  return std::is_gt(compare_dotted(root.attribute_or("crm_feature_set", "0"), feature_set));
}

base::Result<void> check_feature_set(xml::Element root) {
  if (!exceeds_feature_set(root, kNewestFeatureSet)) return {};
  return {base::Errc::kVersion,
          base::cat("the CIB's feature set ", root.attribute_or("crm_feature_set", "0"),
                    " is newer than ", kNewestFeatureSet,
                    ", the newest that this program understands")};
}

base::Result<void> check_usable(const Document& document) {
  if (auto known = check_feature_set(document.root()); !known) return known;
  if (!document.root().first_child("configuration")) {
    return {base::Errc::kSchema, "the CIB has no configuration section"};
  }
  return document.validate();
}

}  // namespace systole::cib
