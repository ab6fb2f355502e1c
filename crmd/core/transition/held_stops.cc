#include "crmd/core/transition/held_stops.h"

#include "lib/model/mirror_report.h"

namespace systole::crmd {

std::set<std::string> nodes_holding_writes(const AttributeTable& attributes) {
  std::set<std::string> nodes;
  const auto& all = attributes.attributes();
  for (auto entry = all.lower_bound(std::string(model::kMirrorReportPrefix));
       entry != all.end() && entry->first.starts_with(model::kMirrorReportPrefix); ++entry) {
    for (const auto& [node, each] : entry->second.nodes) {
      const auto report = each.value.and_then(model::parse_mirror_report);
      if (report && report->writes_wait) nodes.insert(node);
    }
  }
  return nodes;
}

bool is_held_stop(const Operation& operation, const std::set<std::string>& holding_nodes) {
  return (operation.task == "stop" || operation.task == "demote") &&
         holding_nodes.contains(operation.node);
}

}  // namespace systole::crmd
