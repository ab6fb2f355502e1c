#include "lib/history/compression.h"

#define ZLIB_CONST
#include <zlib.h>

#include <array>

#include "lib/base/check.h"

namespace systole::history {

std::string compress(std::string_view bytes) {
  uLongf size = compressBound(bytes.size());
  std::string out(size, '\0');
  constexpr int kLevel = 3;
  const int code = compress2(reinterpret_cast<Bytef*>(out.data()), &size,
                             reinterpret_cast<const Bytef*>(bytes.data()), bytes.size(), kLevel);
  // With a buffer of that size it fails only without memory.
  CHECK(code == Z_OK);
  out.resize(size);
  return out;
}

base::Result<std::string> decompress(std::string_view bytes) {
  constexpr std::size_t kResultMax = std::size_t{512} << 20U;
  z_stream stream{};
  CHECK(inflateInit(&stream) == Z_OK);
  stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
  stream.avail_in = static_cast<uInt>(bytes.size());
  std::string out;
  std::array<char, std::size_t{32} << 10U> buffer;
  int code = Z_OK;
  while (code == Z_OK && out.size() <= kResultMax) {
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = buffer.size();
    code = inflate(&stream, Z_NO_FLUSH);
    out.append(buffer.data(), buffer.size() - stream.avail_out);
  }
  inflateEnd(&stream);
  if (code == Z_STREAM_END) return out;
  if (code == Z_OK) return {base::Errc::kTooLarge, "compressed history data is too large"};
  return {base::Errc::kDigestMismatch, "compressed history data is damaged"};
}

}  // namespace systole::history
