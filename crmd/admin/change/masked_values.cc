#include "crmd/admin/change/masked_values.h"

#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/children.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {
namespace {

void collect_masked_pairs(xml::Element element, std::vector<xml::Element>& pairs) {
  const bool masked = element.attribute_or("value", "").find(text::kMask) != std::string::npos;
  if (masked && element.is("nvpair") && element.parent().parent()) pairs.push_back(element);
  for (const xml::Element child : element.children()) collect_masked_pairs(child, pairs);
}

/// The pair of the same name and owner. Ids decide only between several, because tools invent them.
xml::Element current_pair(xml::Element current, xml::Element pair) {
  const xml::Element owner = pair.parent().parent();
  const xml::Element current_owner = xml::find(current, owner.name(), owner.id());
  if (!current_owner) return {};
  std::vector<xml::Element> candidates;
  for (const xml::Element set : current_owner.children(pair.parent().name())) {
    for (const xml::Element other : set.children("nvpair")) {
      if (other.attribute("name") != pair.attribute("name")) continue;
      if (other.id() == pair.id()) return other;
      candidates.push_back(other);
    }
  }
  return candidates.size() == 1 ? candidates.front() : xml::Element();
}

/// Besides nvpairs, the recipient of an alert and the container of a bundle can be masked.
base::Result<void> restore_attributes(xml::Element element, xml::Element current) {
  for (const xml::Element child : element.children()) {
    if (auto restored = restore_attributes(child, current); !restored) return restored;
  }
  for (const std::string_view name : {"value", "options", "run-command"}) {
    const std::string_view mask = element.attribute_or(name, "");
    if (element.is("nvpair") || element.is("expression") || !mask.ends_with(text::kMask)) continue;
    const xml::Element owner = element.id().empty() ? element.parent() : element;
    xml::Element known = xml::find(current, owner.name(), owner.id());
    if (known && element.id().empty()) known = known.first_child(element.name());
    if (known) {
      const xml::Document masked = xml::Document::copy_of(known);
      text::mask_xml(masked.root());
      const std::string_view value = known.attribute_or(name, "");
      if (masked.root().attribute(name) == mask || text::mask_text(value) == mask) {
        element.set_attribute(name, value);
        continue;
      }
    }
    return {base::Errc::kInvalidArgument,
            base::cat("element ", xml::element_name(owner), ": '", name,
                      "' is masked with asterisks; write the real value")};
  }
  return {};
}

}  // namespace

base::Result<void> restore_masked_values(xml::Element wanted, xml::Element current,
                                         Warnings& warnings) {
  std::vector<xml::Element> pairs;
  collect_masked_pairs(wanted, pairs);
  for (xml::Element pair : pairs) {
    const std::string mask(pair.attribute_or("value", ""));
    const xml::Element known = current_pair(current, pair);
    const std::string_view value = known ? known.attribute_or("value", "") : "";
    if (value == mask) continue;
    const bool is_whole_value = mask.find_first_not_of('*') == std::string::npos;
    const std::string subject = base::cat("'", pair.attribute_or("name", ""), "' of ",
                                          xml::element_name(pair.parent().parent()));
    const std::string strict = text::mask_strictly(pair.attribute_or("name", ""), value);
    if (known && (is_whole_value || text::mask_text(value) == mask || strict == mask)) {
      pair.set_attribute("value", value);
      warnings.push_back(base::cat("The file has asterisks for ", subject, "; its value is kept."));
    } else if (is_whole_value || text::mask_text(value) != value ||
               mask.ends_with(base::cat(" ", text::kMask))) {
      return {base::Errc::kInvalidArgument,
              base::cat(pair.line() > 0 ? base::cat("line ", pair.line(), ": ") : "", "element ",
                        xml::element_name(pair), ": the value of ", subject,
                        " is masked with asterisks; write the real value")};
    }
  }
  return restore_attributes(wanted, current);
}

}  // namespace systole::crmd::change
