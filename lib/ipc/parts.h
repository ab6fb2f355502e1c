#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/ipc/frame.h"

/// The frame of Pacemaker 3.0.1 and later. Its header has the size and the version number of the
/// older one in frame.h, but other fields. It compresses nothing and cuts a long text into parts.
namespace systole::ipc {

enum class Layout : std::uint8_t {
  kCompressing,  ///< up to Pacemaker 3.0.0: frame.h
  kParts,        ///< from Pacemaker 3.0.1: this file
};

/// Tells the two headers apart by the place of their version. REQUIRES: `frame` holds a header.
Layout layout_of(std::string_view frame);

/// The size of a frame with its header, at most. Clients have buffers of exactly this size.
inline constexpr std::size_t kPartFrameSizeMax = std::size_t{128} << 10;

/// How many frames a text of `text_size` bytes needs; at least one.
std::size_t part_count(std::size_t text_size);

/// The frame with part `number` of `text`, counted from 0. REQUIRES: `text` has that part, holds no
/// NUL and is shorter than kTextSizeMax.
std::string make_part(std::int32_t id, std::uint32_t flags, std::string_view text,
                      std::size_t number);

/// Joins the frames of one sender to messages.
class PartReader {
 public:
  /// Takes the next frame, and returns the message if that was its last part. Errors: kVersion for
  /// a newer protocol, kTooLarge for a text over kTextSizeMax, kProtocol for a malformed frame or
  /// one that does not continue the unfinished message. An error discards that message.
  Result<std::optional<Message>> add(std::string_view frame);

  /// The bytes of the unfinished message; 0 if there is none.
  std::size_t waiting_bytes() const { return unfinished_ ? unfinished_->text.size() + 1 : 0; }

 private:
  std::optional<Message> unfinished_;
  std::size_t next_number_ = 0;
};

}  // namespace systole::ipc
