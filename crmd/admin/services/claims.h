#pragma once

#include <map>
#include <string>
#include <vector>

#include "crmd/admin/services/service.h"

namespace systole::crmd::services {

/// The results of claim_of() for all primitives of a configuration, to check many members at once.
class Claims {
 public:
  explicit Claims(xml::Element configuration);

  /// Whether the primitive with the member's id has the member's claim.
  bool is_claimed_by(const Member& member) const;
  /// kExists if a primitive other than the one with the id `except` has the member's claim.
  base::Result<void> check_free(const Member& member, std::string_view except) const;

 private:
  std::map<std::string, std::vector<std::string>> owners_;  ///< the ids, by claim
};

}  // namespace systole::crmd::services
