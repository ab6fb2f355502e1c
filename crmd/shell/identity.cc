#include "crmd/shell/identity.h"

#include <sys/random.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <span>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd {
namespace {

using base::Errc;
using base::Result;

constexpr std::size_t kUuidLength = 36;

Result<void> fill(std::span<unsigned char> bytes) {
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t got = getrandom(bytes.data() + done, bytes.size() - done, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return {Errc::kIo, base::cat("no random numbers: ", std::strerror(errno))};
    done += static_cast<std::size_t>(got);
  }
  return {};
}

}  // namespace

Result<std::string> random_uuid() {
  std::array<unsigned char, 16> bytes{};
  if (auto filled = fill(bytes); !filled) return filled.error();
  bytes[6] = static_cast<unsigned char>((bytes[6] & 0x0f) | 0x40);  // version 4 of RFC 4122
  bytes[8] = static_cast<unsigned char>((bytes[8] & 0x3f) | 0x80);
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  std::string out;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (i == 4 || i == 6 || i == 8 || i == 10) out += '-';
    out += kHexDigits[bytes[i] >> 4];
    out += kHexDigits[bytes[i] & 0x0f];
  }
  return out;
}

Result<std::uint64_t> random_number() {
  std::array<unsigned char, sizeof(std::uint64_t)> bytes{};
  if (auto filled = fill(bytes); !filled) return filled.error();
  std::uint64_t number = 0;
  std::memcpy(&number, bytes.data(), sizeof number);
  return number;
}

Result<std::string> uptime_token(const std::string& path) {
  auto token = process::read_file(path);
  if (token && token->size() >= kUuidLength) return token->substr(0, kUuidLength);
  if (!token && token.error().code != Errc::kNoSuchFile) return token;
  auto fresh = random_uuid();
  if (!fresh) return fresh;
  if (auto saved = process::replace_file(path, *fresh, {.mode = 0600}); !saved)
    return saved.error();
  return fresh;
}

}  // namespace systole::crmd
