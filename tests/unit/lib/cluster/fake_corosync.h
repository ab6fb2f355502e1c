#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace systole::cluster::test {

/// The state behind the replacements for libcmap, libcfg, libquorum and libvotequorum. The local
/// node has id 1 and is the only member.
struct FakeCorosync {
  std::map<std::string, std::string> keys;  ///< cmap; numbers are stored as text
  unsigned flags = 0;                       ///< VOTEQUORUM_INFO_*
  std::uint32_t expected_votes = 2;
  /// If set, each request that is not in `refused` is answered with CS_ERR_TRY_AGAIN and added.
  bool busy = false;
  std::set<std::string> refused;
};

FakeCorosync& fake_corosync();

/// Sets a cmap key and notifies the client if it tracks the key.
void change_key(const std::string& key, const std::string& value);

}  // namespace systole::cluster::test
