#include "crmd/tools/crm_resource/element_attribute.h"

#include "crmd/tools/crm_resource/parameters.h"
#include "crmd/tools/node_lookup.h"
#include "lib/base/strings.h"
#include "lib/cib/patchset.h"
#include "lib/cib/version.h"
#include "lib/xml/name.h"
#include "lib/xml/xpath.h"

namespace systole::crmd::crm_resource {
namespace {

/// A busy cluster changes its CIB many times a second.
constexpr int kRemovalAttempts = 100;

base::Result<xml::Element> resource_element(xml::Element cib, const std::string& id) {
  const auto found =
      xml::xpath(cib, base::cat("/cib/configuration/resources//*[@id=", xpath_literal(id), "]"));
  if (found && !found->empty()) return found->front();
  return {base::Errc::kNotFound, base::cat("Resource '", id, "' has no configuration")};
}

/// A modification cannot delete an attribute, and replacing the element would overwrite what
/// somebody has changed below it meanwhile. A patchset fails in that case.
base::Result<void> try_to_remove_attribute(Context& context, const std::string& id,
                                           const std::string& name) {
  const base::Result<xml::Document> before = context.cib().query();
  if (!before) return before.error();
  const xml::Document after = before->clone();
  base::Result<xml::Element> element = resource_element(after.root(), id);
  if (!element) return element.error();
  if (!element->attribute(name)) return {};
  element->remove_attribute(name);
  cib::Version version = cib::read_version(after.root());
  version.epoch = cib::successor(version.epoch);
  version.num_updates = 0;
  cib::write_version(after.root(), version);
  const std::optional<xml::Document> patchset = cib::create_patchset(before->root(), after.root());
  if (!patchset) return {};
  return context.change({.operation = cib::Operation::kApplyDiff, .input = patchset->root()});
}

base::Result<void> remove_element_attribute(Context& context, const std::string& id,
                                            const std::string& name) {
  for (int attempt = 1;; ++attempt) {
    base::Result<void> removed = try_to_remove_attribute(context, id, name);
    if (removed || attempt == kRemovalAttempts) return removed;
    const base::Errc code = removed.error().code;
    if (code != base::Errc::kOldData && code != base::Errc::kNeedResync) return removed;
  }
}

}  // namespace

std::optional<std::string> element_attribute(const Context& context, const std::string& name) {
  const auto element = resource_element(context.document(), configured_id(context.resource()));
  return element ? std::optional<std::string>(element->attribute(name)) : std::nullopt;
}

base::Result<void> change_element_attribute(Context& context, const std::string& name,
                                            const std::optional<std::string>& value) {
  if (name == "id") return {base::Errc::kUsage, "The id of a resource cannot be changed"};
  if (!xml::is_name(name)) {
    return {base::Errc::kUsage, base::cat("'", name, "' cannot be the name of an XML attribute")};
  }
  const std::string id = configured_id(context.resource());
  if (!value) return remove_element_attribute(context, id, name);
  const base::Result<xml::Element> element = resource_element(context.document(), id);
  if (!element) return element.error();
  const xml::Document input = xml::Document::create(element->name());
  input.root().set_attribute("id", id);
  input.root().set_attribute(name, *value);
  return context.change(
      {.operation = cib::Operation::kModify, .target = "resources", .input = input.root()});
}

}  // namespace systole::crmd::crm_resource
