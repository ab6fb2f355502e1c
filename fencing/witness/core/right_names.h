#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

/// The exclusive rights that the record and the promises hand out. Their names are stored and sent,
/// so they must keep their meaning.
namespace systole::witness {

using RightSet = std::set<std::string, std::less<>>;
/// Maps a right to a node or to a token.
using RightMap = std::map<std::string, std::string, std::less<>>;

/// To serve without the peer's confirmation, and to fence the peer.
inline constexpr std::string_view kSoleRight = "holder";
/// The holder's right and those of all mirrors in one. No guard takes it, but a stored record or
/// promise may have it.
inline constexpr std::string_view kAllRights = "all";

/// To write to a mirror alone. Its owner has the only copy that is listed as current.
std::string copy_right(std::string_view mirror);
/// If `node` owns it, that node serves without a lease. If its peer owns it, the peer may rely on
/// the end of that lease.
std::string lease_right(std::string_view node);

/// Empty for another kind of right.
std::string_view mirror_of_right(std::string_view right);
bool is_lease_right(std::string_view right);

/// The value for `right`, or else that for kAllRights if it includes the right. Empty for neither.
std::string_view value_for(const RightMap& map, std::string_view right);

/// "RIGHT=VALUE,RIGHT=VALUE" and "RIGHT,RIGHT". Parsing skips an entry without a value.
std::string list_text(const RightMap& map);
std::string list_text(const RightSet& set);
RightMap parse_right_map(std::string_view text);
RightSet parse_right_set(std::string_view text);

}  // namespace systole::witness
