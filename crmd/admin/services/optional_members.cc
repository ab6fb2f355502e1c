#include "crmd/admin/services/optional_members.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/optional_member.h"

namespace systole::crmd::services {

bool is_optional(const Member& member) {
  const auto found = member.meta.find(model::kOptionalMember);
  return found != member.meta.end() && base::parse_bool(found->second).value_or(false);
}

void set_optional(Member& member, bool is_wanted) {
  const change::Parameters meta = {{std::string(model::kOptionalMember), "true"},
                                   {"critical", "false"}};
  for (const auto& [name, value] : meta) {
    member.meta.erase(name);
    if (is_wanted) member.meta.emplace(name, value);
  }
}

void write_optional_operations(xml::Element primitive, const Member& member) {
  const xml::Element operations = primitive.first_child("operations");
  if (!operations) return;
  const auto is_stop = [](xml::Element each) { return each.attribute("name") == "stop"; };
  if (is_optional(member) && std::ranges::none_of(change::elements_in(operations), is_stop)) {
    xml::Element stop =
        change::append_with_id(operations, "op", base::cat(primitive.id(), "-stop"));
    stop.set_attribute("name", "stop");
    stop.set_attribute("interval", "0s");
  }
  for (xml::Element each : operations.children("op")) {
    if (!is_stop(each) && each.attribute("name") != "monitor") continue;
    if (is_optional(member)) {
      each.set_attribute("on-fail", "ignore");
    } else {
      each.remove_attribute("on-fail");
    }
  }
}

}  // namespace systole::crmd::services
