#include "crmd/admin/services/claims.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::crmd::services {

Claims::Claims(xml::Element configuration) {
  for (const xml::Element each : change::elements_in(configuration)) {
    if (each.is("primitive")) owners_[claim_of(read_member(each))].emplace_back(each.id());
  }
  owners_.erase("");
}

bool Claims::is_claimed_by(const Member& member) const {
  const auto found = owners_.find(claim_of(member));
  return found != owners_.end() && std::ranges::count(found->second, member.id) > 0;
}

base::Result<void> Claims::check_free(const Member& member, std::string_view except) const {
  const auto found = owners_.find(claim_of(member));
  if (found == owners_.end()) return {};
  for (const std::string& id : found->second) {
    if (id == except) continue;
    return {base::Errc::kExists, base::cat("the resource ", id, " already manages ", found->first)};
  }
  return {};
}

}  // namespace systole::crmd::services
