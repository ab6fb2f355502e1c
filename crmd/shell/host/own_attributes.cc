#include "crmd/shell/host/own_attributes.h"

#include "lib/base/strings.h"

namespace systole::crmd {

std::string configuration_version(xml::Element cib) {
  return base::cat(cib.attribute_or("admin_epoch", ""), " ", cib.attribute_or("epoch", ""), " ",
                   cib.attribute_or("cib-last-written", ""));
}

cib::Values transient_attributes(xml::Element cib, std::string_view node_id) {
  xml::Element owner = cib.first_child("status");
  if (owner) owner = owner.first_child("node_state", node_id);
  if (owner) owner = owner.first_child("transient_attributes");
  cib::Values values;
  if (!owner) return values;
  for (const xml::Element set : owner.children("instance_attributes"))
    cib::collect_values(owner, set, values);
  return values;
}

event::AttributeCall clearing_of_failures(std::string_view resource) {
  std::string literal;
  for (const char each : resource) literal += each == '.' ? "[.]" : std::string(1, each);
  event::AttributeCall call;
  call.request.pattern =
      base::cat("^(fail-count|last-failure)-", literal, "#(start|monitor|streak)_[0-9]+$");
  return call;
}

}  // namespace systole::crmd
