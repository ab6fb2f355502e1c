#include "lib/model/agent_traits.h"

#include <array>

#include "lib/base/strings.h"

namespace systole::model {
namespace {

struct TraitsRow {
  std::string_view
      provider;           ///< empty for any, because sites keep copies of agents under their own
  std::string_view type;  ///< in any letter case; a final '*' stands for any ending
  AgentTraits traits;
};

constexpr bool kSharesData = true;
constexpr std::string_view kOwnProvider = "systole";

constexpr std::array kTraitsRows = {
    TraitsRow{"", "filesystem", {AgentRole::kMount, "directory", kSharesData}},
    TraitsRow{"", "lvm*", {AgentRole::kVolume, "", kSharesData}},
    TraitsRow{"", "drbd", {AgentRole::kMirror, "drbd_resource", kSharesData, "-mirror"}},
    TraitsRow{"", "ip", {AgentRole::kAddress, "ip"}},
    TraitsRow{"", "IPaddr*", {AgentRole::kAddress, "ip"}},
    TraitsRow{"", "IPv6addr", {AgentRole::kAddress, "ipv6addr"}},
    TraitsRow{kOwnProvider, "mirror", {AgentRole::kMirror, "resource", kSharesData, "-mirror"}},
    TraitsRow{
        kOwnProvider, "mirror-state", {AgentRole::kMirrorState, "resource", false, "-copies"}},
    TraitsRow{kOwnProvider, "nfs", {AgentRole::kExport, "directory", kSharesData}},
    TraitsRow{kOwnProvider, "compose", {AgentRole::kProgram, "file"}},
    TraitsRow{kOwnProvider, "vm", {AgentRole::kProgram, "name", kSharesData}},
    TraitsRow{kOwnProvider, "lvs", {AgentRole::kDirector, "service", false, "-directors"}},
    TraitsRow{kOwnProvider, "url", {AgentRole::kCheck, "url"}},
    TraitsRow{kOwnProvider, "reach", {AgentRole::kReach, "hosts", false, "-needs"}},
};

bool is_type_of(const TraitsRow& row, std::string_view type) {
  if (!row.type.ends_with('*')) return base::equal_ignoring_case(type, row.type);
  const std::size_t length = row.type.size() - 1;
  return base::equal_ignoring_case(type.substr(0, length), row.type.substr(0, length));
}

}  // namespace

AgentTraits traits_of(std::string_view standard, std::string_view provider, std::string_view type) {
  if (standard == "stonith") return {AgentRole::kFenceDevice};
  if (standard != "ocf") {
    const bool is_mount = type.ends_with(".mount") || type.ends_with(".automount");
    return is_mount ? AgentTraits{AgentRole::kMount, "", kSharesData} : AgentTraits{};
  }
  AgentTraits traits;
  for (const TraitsRow& row : kTraitsRows) {
    if ((row.provider.empty() || row.provider == provider) && is_type_of(row, type))
      traits = row.traits;
  }
  traits.is_native = provider == kOwnProvider;
  return traits;
}

AgentTraits traits_of_name(std::string_view name) {
  const auto take_part = [&] {
    const std::string_view part = name.substr(0, name.find(':'));
    name.remove_prefix(part.size() < name.size() ? part.size() + 1 : part.size());
    return part;
  };
  const std::string_view standard = take_part();
  const std::string_view provider = standard == "ocf" ? take_part() : "";
  return traits_of(standard, provider, name);
}

}  // namespace systole::model
