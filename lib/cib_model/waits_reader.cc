#include "lib/cib_model/waits_reader.h"

#include <string>
#include <string_view>

#include "lib/base/strings.h"

namespace systole::cib_model {

model::Waits read_waits(xml::Element cib) {
  const xml::Element status = cib.first_child("status");
  const xml::Element list = status ? status.first_child(model::kWaitsElement) : status;
  if (!list || list.attribute("version") != model::kWaitsVersion ||
      list.attribute("dc") != cib.attribute("dc-uuid")) {
    return {};
  }
  model::Waits waits;
  for (const xml::Element entry : list.children(model::kWaitElement)) {
    const auto reason = model::parse_wait_reason(entry.attribute_or("reason", ""));
    if (!reason) continue;
    const model::Wait wait{
        .reason = *reason,
        .resource = std::string(entry.attribute_or("resource", "")),
        .operation = std::string(entry.attribute_or("operation", "")),
        .node = std::string(entry.attribute_or("on_node", "")),
        .limit = base::parse_integer<std::size_t>(entry.attribute_or("limit", "")).value_or(0)};
    for (const std::string_view subject : base::split(entry.attribute_or("subjects", ""), " ")) {
      waits.emplace(subject, wait);
    }
  }
  return waits;
}

}  // namespace systole::cib_model
