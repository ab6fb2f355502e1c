#include "lib/ipc/parts.h"

#include <qb/qbdefs.h>
#include <qb/qbipc_common.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::ipc {
namespace {

constexpr std::uint32_t kMultipart = 0x80000;
constexpr std::uint32_t kLastPart = 0x100000;
constexpr std::size_t kPartTextMax = kPartFrameSizeMax - kFrameHeaderSize - 1;

struct PartHeader {
  qb_ipc_response_header qb;
  std::uint32_t size;  ///< of this part's text with its NUL
  std::uint32_t flags;
  std::uint8_t version;
  std::uint8_t unused;
  std::uint16_t number;
  std::uint32_t padding;  ///< zero; the older header has its version here
};
static_assert(sizeof(PartHeader) == kFrameHeaderSize);
static_assert(offsetof(PartHeader, version) == 32);
static_assert(offsetof(PartHeader, number) == 34);

struct Part {
  PartHeader header;
  std::string_view text;

  bool is_last() const {
    return (header.flags & kMultipart) == 0 || (header.flags & kLastPart) != 0;
  }
};

Error malformed_part(std::string_view what) {
  return {Errc::kProtocol, base::cat("malformed message: ", what)};
}

Result<Part> parse_part(std::string_view frame) {
  Part part{};
  PartHeader& header = part.header;
  if (frame.size() < sizeof header) {
    return malformed_part(base::cat("only ", frame.size(), " bytes"));
  }
  std::memcpy(&header, frame.data(), sizeof header);
  if (layout_of(frame) != Layout::kParts) {
    return malformed_part("the client has changed the kind of its frames");
  }
  if (header.version > kFrameVersion) {
    return Error{Errc::kVersion, base::cat("message of protocol version ", int{header.version})};
  }
  if (header.qb.size < 0 || static_cast<std::size_t>(header.qb.size) != frame.size()) {
    return malformed_part(
        base::cat("size ", header.qb.size, " in a frame of ", frame.size(), " bytes"));
  }
  if (frame.size() > kPartFrameSizeMax) {
    return Error{Errc::kTooLarge, base::cat("a frame of ", frame.size(),
                                            " bytes is over the limit of ", kPartFrameSizeMax)};
  }
  const std::string_view body = frame.substr(sizeof header);
  if (header.size == 0) return malformed_part("no text");
  if (header.size > body.size()) return malformed_part("text size over the frame's");
  if (body.find('\0') != header.size - 1) {
    return malformed_part("the text's only NUL must be its last byte");
  }
  part.text = body.substr(0, header.size - 1);
  return part;
}

}  // namespace

Layout layout_of(std::string_view frame) {
  CHECK(frame.size() >= kFrameHeaderSize);
  const bool has_older_version = frame[offsetof(PartHeader, padding)] != 0;
  const bool has_newer_version = frame[offsetof(PartHeader, version)] != 0;
  return has_newer_version && !has_older_version ? Layout::kParts : Layout::kCompressing;
}

std::size_t part_count(std::size_t text_size) {
  return std::max<std::size_t>(1, (text_size + kPartTextMax - 1) / kPartTextMax);
}

std::string make_part(std::int32_t id, std::uint32_t flags, std::string_view text,
                      std::size_t number) {
  const std::size_t count = part_count(text.size());
  CHECK(number < count);
  const std::string_view piece = text.substr(number * kPartTextMax, kPartTextMax);
  PartHeader header = {};
  header.qb.id = id;
  header.qb.size = static_cast<std::int32_t>(sizeof header + piece.size() + 1);
  header.size = static_cast<std::uint32_t>(piece.size() + 1);
  header.flags = flags;
  if (count > 1) header.flags |= number + 1 == count ? kMultipart | kLastPart : kMultipart;
  header.version = kFrameVersion;
  header.number = static_cast<std::uint16_t>(number);
  std::string frame(sizeof header, '\0');
  std::memcpy(frame.data(), &header, sizeof header);
  frame.append(piece).push_back('\0');
  return frame;
}

Result<std::optional<Message>> PartReader::add(std::string_view frame) {
  std::optional<Message> message = std::exchange(unfinished_, std::nullopt);
  const std::size_t expected = std::exchange(next_number_, 0);
  const Result<Part> part = parse_part(frame);
  if (!part) return part.error();
  const PartHeader& header = part->header;
  const bool continues = message && message->id == header.qb.id && (header.flags & kMultipart) != 0;
  if (message && !continues) {
    return malformed_part(base::cat("request ", message->id, " lacks its last part"));
  }
  if (header.number != expected) {
    return malformed_part(base::cat("part ", header.number, " instead of part ", expected));
  }
  if (!message) message = Message{.id = header.qb.id, .flags = 0, .text = {}};
  if (message->text.size() + part->text.size() >= kTextSizeMax) {
    return Error{Errc::kTooLarge, base::cat("a message is over the limit of ", kTextSizeMax)};
  }
  message->text.append(part->text);
  message->flags |= header.flags & ~(kMultipart | kLastPart);
  if (part->is_last()) return message;
  unfinished_ = std::move(message);
  next_number_ = expected + 1;
  return std::optional<Message>();
}

}  // namespace systole::ipc
