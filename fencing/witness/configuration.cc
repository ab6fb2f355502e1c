#include "fencing/witness/configuration.h"

#include <vector>

#include "lib/base/strings.h"

namespace systole::witness {

Configuration read_configuration(xml::Element cib, std::string_view node,
                                 const cib::WitnessScope& scope) {
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element nodes = configuration ? configuration.first_child("nodes") : xml::Element();
  if (!nodes) return {};
  std::vector<std::string_view> others;
  for (const xml::Element entry : nodes.children("node")) {
    const std::string_view name = entry.attribute_or("uname", "");
    if (entry.attribute("type") != "remote" && !base::equal_ignoring_case(name, node))
      others.push_back(name);
  }
  return {.peer = std::string(others.size() == 1 ? others.front() : ""),
          .has_quorum = base::parse_bool(cib.attribute_or("have-quorum", "")).value_or(false),
          .has_one_node = others.empty(),
          .fences_by_lease = others.size() == 1 && cib::fences_by_lease(cib, scope),
          .mirrors = scope.mirrors,
          .has_unmirrored_service = scope.has_unmirrored_service};
}

}  // namespace systole::witness
