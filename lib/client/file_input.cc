#include "lib/client/file_input.h"

#include <bzlib.h>
#include <sys/stat.h>
#include <zlib.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "lib/ipc/compression.h"

namespace systole::client {
namespace {

constexpr std::size_t kInputChunk = std::size_t{64} << 10;
/// zlib selects the gzip format by adding 16 to the size of the window.
constexpr int kGzipWindowBits = MAX_WBITS + 16;

struct CloseInput {
  void operator()(std::FILE* file) const {
    if (file != stdin) (void)std::fclose(file);
  }
};
using InputStream = std::unique_ptr<std::FILE, CloseInput>;

base::Error input_errno() {
  const int number = errno;
  return {base::errc_from_legacy(number), std::strerror(number)};
}

base::Error input_over_limit(std::size_t max_bytes) {
  return {base::Errc::kTooLarge,
          base::cat("the input is larger than the limit of ", max_bytes, " bytes")};
}

Compression compression_of(std::string_view bytes) {
  if (bytes.starts_with("\x1f\x8b")) return Compression::kGzip;
  return ipc::is_compressed(bytes) ? Compression::kBzip2 : Compression::kNone;
}

base::Result<std::string> read_limited(std::FILE* file, std::size_t max_bytes) {
  std::string bytes;
  struct stat info {};
  if (::fstat(::fileno(file), &info) == 0 && S_ISREG(info.st_mode)) {
    if (std::cmp_greater(info.st_size, max_bytes)) return input_over_limit(max_bytes);
    bytes.reserve(static_cast<std::size_t>(info.st_size));
  }
  std::vector<char> chunk(kInputChunk);
  while (std::feof(file) == 0) {
    const std::size_t count = std::fread(chunk.data(), 1, chunk.size(), file);
    if (std::ferror(file) != 0) {
      if (errno != EINTR) return input_errno();
      std::clearerr(file);
    }
    if (count > max_bytes - bytes.size()) return input_over_limit(max_bytes);
    bytes.append(chunk.data(), count);
  }
  return bytes;
}

enum class DecoderState { kRunning, kEnded, kDamaged, kOutOfMemory };

struct DecoderStep {
  DecoderState state;
  std::size_t unread = 0;  ///< bytes at the end of the input
  std::size_t unused = 0;  ///< bytes at the end of the output
};

class GzipDecoder {
 public:
  static constexpr std::string_view kName = "gzip";

  GzipDecoder() : is_ready_(inflateInit2(&stream_, kGzipWindowBits) == Z_OK) {}
  ~GzipDecoder() { (void)inflateEnd(&stream_); }
  GzipDecoder(const GzipDecoder&) = delete;
  GzipDecoder& operator=(const GzipDecoder&) = delete;

  DecoderStep step(std::span<char> input, std::span<char> output) {
    if (!is_ready_) return {DecoderState::kOutOfMemory};
    stream_.next_in = reinterpret_cast<Bytef*>(input.data());
    stream_.avail_in = static_cast<uInt>(input.size());
    stream_.next_out = reinterpret_cast<Bytef*>(output.data());
    stream_.avail_out = static_cast<uInt>(output.size());
    const int code = inflate(&stream_, Z_NO_FLUSH);
    if (code == Z_MEM_ERROR) return {DecoderState::kOutOfMemory};
    if (code != Z_OK && code != Z_STREAM_END) return {DecoderState::kDamaged};
    return {code == Z_OK ? DecoderState::kRunning : DecoderState::kEnded, stream_.avail_in,
            stream_.avail_out};
  }

 private:
  z_stream stream_{};
  bool is_ready_;
};

class Bzip2Decoder {
 public:
  static constexpr std::string_view kName = "bzip2";

  Bzip2Decoder() : is_ready_(BZ2_bzDecompressInit(&stream_, 0, 0) == BZ_OK) {}
  ~Bzip2Decoder() { (void)BZ2_bzDecompressEnd(&stream_); }
  Bzip2Decoder(const Bzip2Decoder&) = delete;
  Bzip2Decoder& operator=(const Bzip2Decoder&) = delete;

  DecoderStep step(std::span<char> input, std::span<char> output) {
    if (!is_ready_) return {DecoderState::kOutOfMemory};
    stream_.next_in = input.data();
    stream_.avail_in = static_cast<unsigned>(input.size());
    stream_.next_out = output.data();
    stream_.avail_out = static_cast<unsigned>(output.size());
    const int code = BZ2_bzDecompress(&stream_);
    if (code == BZ_MEM_ERROR) return {DecoderState::kOutOfMemory};
    if (code != BZ_OK && code != BZ_STREAM_END) return {DecoderState::kDamaged};
    return {code == BZ_OK ? DecoderState::kRunning : DecoderState::kEnded, stream_.avail_in,
            stream_.avail_out};
  }

 private:
  bz_stream stream_{};
  bool is_ready_;
};

/// Decodes one stream from the front of `input` and appends it to `text`.
template <typename Decoder>
base::Result<void> decode_stream(std::span<char>& input, std::string& text, std::size_t max_bytes) {
  Decoder decoder;
  std::vector<char> chunk(kInputChunk);
  for (;;) {
    const DecoderStep step = decoder.step(input, chunk);
    if (step.state == DecoderState::kOutOfMemory) return {base::Errc::kTooLarge, "out of memory"};
    const bool is_truncated =
        step.state == DecoderState::kRunning && step.unread == 0 && step.unused > 0;
    if (step.state == DecoderState::kDamaged || is_truncated) {
      return {base::Errc::kProtocol,
              base::cat("the ", Decoder::kName, " data is damaged or incomplete")};
    }
    const std::size_t count = chunk.size() - step.unused;
    if (count > max_bytes - text.size()) return input_over_limit(max_bytes);
    text.append(chunk.data(), count);
    input = input.last(step.unread);
    if (step.state == DecoderState::kEnded) return {};
  }
}

/// Parallel compressors write several streams into one file. Other bytes after a stream, such as
/// padding, are ignored, as gzip and bzip2 ignore them.
base::Result<FileContent> decode_file(std::string bytes, std::size_t max_bytes) {
  FileContent content{.text = {}, .compression = compression_of(bytes)};
  if (content.compression == Compression::kNone) {
    content.text = std::move(bytes);
    return content;
  }
  const auto decode = content.compression == Compression::kGzip ? decode_stream<GzipDecoder>
                                                                : decode_stream<Bzip2Decoder>;
  std::span<char> rest = bytes;
  while (compression_of({rest.data(), rest.size()}) == content.compression) {
    const base::Result<void> decoded = decode(rest, content.text, max_bytes);
    if (!decoded) return decoded.error();
  }
  return content;
}

base::Result<FileContent> read_and_decode(const std::string& path, std::size_t max_bytes) {
  const InputStream file(path == "-" ? stdin : std::fopen(path.c_str(), "re"));
  if (!file) return input_errno();
  base::Result<std::string> bytes = read_limited(file.get(), max_bytes);
  if (!bytes) return bytes.error();
  return decode_file(*std::move(bytes), max_bytes);
}

base::Result<std::string> gzip_text(std::string_view text) {
  constexpr int kMemoryLevel = 8;  // zlib's default
  z_stream stream{};
  if (deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                   Z_DEFAULT_STRATEGY) != Z_OK) {
    return {base::Errc::kTooLarge, "gzip compression failed: out of memory"};
  }
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  const int code = deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  (void)deflateEnd(&stream);
  if (code != Z_STREAM_END) {
    return {base::Errc::kInternal, base::cat("gzip compression failed with code ", code)};
  }
  return packed;
}

}  // namespace

base::Result<FileContent> read_input_file(const std::string& path, std::size_t max_bytes) {
  base::Result<FileContent> content = read_and_decode(path, max_bytes);
  if (content) return content;
  const std::string name = path == "-" ? "standard input" : base::cat("'", path, "'");
  return {content.error().code, base::cat("Could not read ", name, ": ", content.error().message)};
}

Compression compression_of_file(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return Compression::kNone;
  const InputStream file(std::fopen(path.c_str(), "re"));
  std::array<char, 3> magic{};
  const std::size_t count = file ? std::fread(magic.data(), 1, magic.size(), file.get()) : 0;
  return compression_of({magic.data(), count});
}

base::Result<std::string> compress_as(Compression compression, std::string_view text) {
  if (compression == Compression::kNone) return std::string(text);
  return compression == Compression::kGzip ? gzip_text(text) : ipc::compress(text);
}

}  // namespace systole::client
