#pragma once

#include <string_view>

#include "lib/base/result.h"
#include "lib/cib/document.h"
#include "lib/xml/element.h"

/// Which CIBs this release can work with.
namespace systole::cib {

/// The newest feature set that can be read and changed: that of Pacemaker 3.0.2. A CIB keeps the
/// feature set that it has; kFeatureSet is only written into new ones.
inline constexpr std::string_view kNewestFeatureSet = "3.20.5";

/// Whether the `crm_feature_set` of the CIB `root` is higher than `feature_set`.
bool exceeds_feature_set(xml::Element root, std::string_view feature_set);

/// kVersion if the feature set of `root` is higher than kNewestFeatureSet.
base::Result<void> check_feature_set(xml::Element root);

/// Whether a cluster can run on `document`, which takes changing its status and planning with it.
/// Errors: kVersion for its feature set; kSchema if it has no configuration, names no known schema
/// or violates its schema.
base::Result<void> check_usable(const Document& document);

}  // namespace systole::cib
