#include "crmd/admin/services/file/renamed_entries.h"

#include <algorithm>
#include <set>

#include "crmd/admin/services/description.h"
#include "crmd/admin/services/service_index.h"
#include "crmd/admin/services/wishes.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/xml/name.h"

namespace systole::crmd::services {
namespace {

/// A text that is equal for services with the same members, so that few pairs need a comparison.
std::string members_key(const std::string& service, const Words& words) {
  std::vector<std::string> parts;
  for (const Wish& wish : plan_wishes(service, words).value_or({})) {
    const std::string claim = claim_of({"", wish.agent, wish.parameters});
    parts.push_back(claim.empty() ? ocf::to_string(wish.agent) : claim);
  }
  std::ranges::sort(parts);
  return base::join(parts, "\n");
}

/// `systole mirror convert` finds a mirror of release 0.4 by the name of its service.
bool can_be_renamed(const Service& service) {
  const Member* mirror = service.first(model::AgentRole::kMirror);
  return mirror == nullptr || mirror->traits().is_native;
}

}  // namespace

NewNames find_renamed_entries(xml::Element configuration, const ServicesFile& file) {
  const ServiceIndex index(configuration);
  std::set<std::string> listed;
  for (const ServicesFile::Entry& entry : file.services) listed.insert(entry.name);
  std::multimap<std::string, Service> omitted;
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    const std::string name(each.main.id());
    if (listed.contains(name)) continue;
    const Service service = index.read(name).value_or({});
    const std::string key = members_key(name, describe(service).words);
    if (!key.empty() && can_be_renamed(service)) omitted.emplace(key, service);
  }
  NewNames names;
  for (const ServicesFile::Entry& entry : file.services) {
    if (omitted.empty() || index.has_resource(entry.name) || !xml::is_name(entry.name)) continue;
    const auto [first, last] = omitted.equal_range(members_key(entry.name, entry.words));
    const auto same = std::find_if(first, last, [&](const auto& pair) {
      const auto described = as_described(pair.second, entry.words);
      return described && have_same_members(pair.second, *described);
    });
    if (same == last) continue;
    names.emplace(same->second.name, entry.name);
    omitted.erase(same);
  }
  return names;
}

}  // namespace systole::crmd::services
