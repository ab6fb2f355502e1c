#include "lib/cib/fencing_need.h"

#include <vector>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"
#include "lib/model/scalars.h"
#include "lib/model/stateless.h"

namespace systole::cib {
namespace {

/// In the order of their precedence.
std::vector<xml::Element> owners_of_meta(xml::Element configuration, xml::Element primitive) {
  std::vector<xml::Element> owners = {primitive};
  owners.push_back(configuration.first_child("resources")
                       .first_child("template", primitive.attribute_or("template", "")));
  for (xml::Element each = primitive.parent(); !each.is("resources"); each = each.parent())
    owners.push_back(each);
  owners.push_back(configuration.first_child("rsc_defaults"));
  std::erase(owners, xml::Element());
  return owners;
}

}  // namespace

FencingNeed fencing_need(xml::Element configuration, xml::Element primitive) {
  Values meta;
  Values ruled;
  for (const xml::Element owner : owners_of_meta(configuration, primitive)) {
    for (const xml::Element set : ranked_sets(configuration, owner, "meta_attributes"))
      collect_values(configuration, set, set.first_child("rule") ? ruled : meta);
  }
  const std::string required = base::to_lower(meta["requires"]);
  const bool is_stateless = required.empty() && model::is_true(meta["stateless"]);
  if (ruled.contains("requires") || ruled.contains("stateless") ||
      (is_stateless && (ruled.contains("allow-migrate") || ruled.contains("remote-node"))))
    return FencingNeed::kDependsOnRule;
  const bool is_exempt =
      required == "nothing" || required == "quorum" ||
      (is_stateless && model::may_be_stateless({.traits = traits_of(primitive),
                                                .is_instance = has_instances(primitive),
                                                .migrates = model::is_true(meta["allow-migrate"]),
                                                .is_node = !meta["remote-node"].empty()}));
  return is_exempt ? FencingNeed::kNever : FencingNeed::kAlways;
}

}  // namespace systole::cib
