#include "crmd/shell/host/reach_watch.h"

#include "agents/native/health/target.h"
#include "crmd/shell/host/own_attributes.h"
#include "lib/xml/xpath.h"

namespace systole::crmd {

std::vector<event::AttributeCall> ReachWatch::note_change(xml::Element cib,
                                                          const std::string& node_id,
                                                          std::string_view patchset) {
  constexpr std::string_view kSuffix = "-needs";
  std::vector<event::AttributeCall> calls;
  if (patchset.find(kSuffix) == std::string_view::npos) return calls;
  const xml::Element resources = xml::at_path(cib, "/cib/configuration/resources");
  for (const auto& [name, value] : transient_attributes(cib, node_id)) {
    if (!resources || !name.ends_with(kSuffix)) continue;
    const std::string service(name.substr(0, name.size() - kSuffix.size()));
    const xml::Element group = resources.first_child("group", service);
    if (!group) continue;
    if (value != health::kReachable) {
      failing_.insert(service);
    } else if (failing_.erase(service) != 0) {
      for (const xml::Element member : group.children("primitive"))
        calls.push_back(clearing_of_failures(member.id()));
    }
  }
  return calls;
}

}  // namespace systole::crmd
