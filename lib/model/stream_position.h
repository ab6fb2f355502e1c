#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/strings.h"

/// The attribute of an `lrm_rsc_op` that orders operations of different nodes without a clock.
///
/// Its value is "POSITION;TAG". The tag names the entry's transition key. A controller below peer
/// protocol level 4 overwrites an entry and leaves this attribute as it was, so a position counts
/// only if its tag still matches.
namespace systole::model {

inline constexpr std::string_view kStreamPosition = "stream-position";

/// The action number, the transition number and the end of the DC's id.
inline std::string stream_position_tag(std::string_view transition_key) {
  constexpr std::size_t kIdLength = 8;
  const std::size_t numbers = transition_key.find(':', transition_key.find(':') + 1);
  const std::size_t id = transition_key.size() - std::min(transition_key.size(), kIdLength);
  return base::cat(transition_key.substr(0, numbers), ":", transition_key.substr(id));
}

inline std::string format_stream_position(std::uint64_t position, std::string_view transition_key) {
  return base::cat(position, ";", stream_position_tag(transition_key));
}

/// Returns nothing if `text` is malformed or belongs to another operation.
inline std::optional<std::uint64_t> parse_stream_position(std::string_view text,
                                                          std::string_view transition_key) {
  // A counter that goes on from an accepted position must not overflow.
  constexpr std::uint64_t kHighest = std::uint64_t{1} << 62;
  const std::size_t end = text.find(';');
  if (end == std::string_view::npos) return std::nullopt;
  if (text.substr(end + 1) != stream_position_tag(transition_key)) return std::nullopt;
  const auto position = base::parse_integer<std::uint64_t>(text.substr(0, end));
  return position && *position <= kHighest ? position : std::nullopt;
}

}  // namespace systole::model
