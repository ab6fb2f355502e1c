#pragma once

#include <string>
#include <string_view>

#include "crmd/core/wire/requests.h"
#include "lib/base/strings.h"
#include "lib/cib/access.h"

/// How a change of the CIB carries the person behind `sudo` to the history of each node.
///
/// An older release drops a message that has an additional field, and its replica would then
/// differ. The name therefore travels in the groups of a user whom access control exempts, which
/// no release reads. The name of a real group cannot contain a colon.
namespace systole::crmd {

inline constexpr std::string_view kSudoUserPrefix = "sudo:";

/// Does nothing for a user who is subject to access control. Set the user first.
inline void set_sudo_user(CibRequest& request, std::string_view name) {
  if (name.empty() || !cib::is_exempt(request.user)) return;
  request.groups = {base::cat(kSudoUserPrefix, name)};
}

/// Empty if the request names nobody.
inline std::string sudo_user_of(const CibRequest& request) {
  if (request.groups.empty() || !request.groups.front().starts_with(kSudoUserPrefix)) return "";
  return request.groups.front().substr(kSudoUserPrefix.size());
}

}  // namespace systole::crmd
