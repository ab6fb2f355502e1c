#pragma once

#include <cstdint>
#include <string_view>

namespace systole::base {

/// The 64-bit FNV-1a hash. It is the same on all machines and in all releases, and it is not
/// cryptographic.
constexpr std::uint64_t fnv1a(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  return hash;
}

}  // namespace systole::base
