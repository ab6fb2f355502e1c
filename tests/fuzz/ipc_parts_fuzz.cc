// A client's frames in the layout of Pacemaker 3.0.1: each is a part, a message or an error.
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/check.h"
#include "lib/ipc/parts.h"

namespace {

using systole::ipc::Message;
using systole::ipc::PartReader;

void check_round_trip(const Message& message) {
  PartReader reader;
  std::optional<Message> again;
  for (std::size_t part = 0; part < systole::ipc::part_count(message.text.size()); ++part) {
    again =
        reader.add(systole::ipc::make_part(message.id, message.flags, message.text, part)).value();
  }
  CHECK(again && again->text == message.text && again->flags == message.flags);
}

/// Most bytes fail at the first check. With sizes that fit, the later checks are reached too.
void fit_sizes(std::string& frame) {
  if (frame.size() <= systole::ipc::kFrameHeaderSize) return;
  const auto total = static_cast<std::uint32_t>(frame.size());
  const auto text = static_cast<std::uint32_t>(frame.size() - systole::ipc::kFrameHeaderSize);
  std::memcpy(frame.data() + 8, &total, sizeof total);
  std::memcpy(frame.data() + 24, &text, sizeof text);
  frame.back() = 0;
}

}  // namespace

// Each frame follows a byte with its length. An odd length gets sizes that fit.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  (void)PartReader().add(rest).ok();
  PartReader reader;
  while (!rest.empty()) {
    const auto length = static_cast<unsigned char>(rest.front());
    std::string frame(rest.substr(1, length));
    rest.remove_prefix(1 + frame.size());
    if (length % 2 == 1) fit_sizes(frame);
    const auto message = reader.add(frame);
    if (!message || message->has_value()) CHECK(reader.waiting_bytes() == 0);
    if (message && message->has_value()) check_round_trip(**message);
  }
  return 0;
}
