#include "fencing/witness/core/messages.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::witness {
namespace {

constexpr std::string_view kMessageVersion = "1";
constexpr auto kMessageFields = std::to_array<model::WordField<PeerMessage>>({
    {.name = "name", .text = &PeerMessage::name},
    {.name = "weight", .number = &PeerMessage::weight},
    {.name = "question", .text = &PeerMessage::question},
    {.name = "answers", .text = &PeerMessage::answers},
    {.name = "confirms", .flag = &PeerMessage::confirms},
    {.name = "armed", .flag = &PeerMessage::is_armed},
    {.name = "goes-on", .flag = &PeerMessage::goes_on},
    {.name = "sole", .flag = &PeerMessage::is_sole},
    {.name = "clear", .flag = &PeerMessage::is_clear},
    {.name = "leaving", .flag = &PeerMessage::is_leaving},
    {.name = "requests", .text = &PeerMessage::requests},
    {.name = "has-waived", .flag = &PeerMessage::has_waived},
    {.name = "grants", .text = &PeerMessage::grants},
    {.name = "deposes", .text = &PeerMessage::deposes},
    {.name = "accepts", .text = &PeerMessage::accepts},
});

constexpr std::string_view kRecordVersion = "systole-witness-1";

}  // namespace

std::string to_text(const PeerMessage& message) {
  return model::write_words<PeerMessage>(kMessageVersion, kMessageFields, message);
}

std::optional<PeerMessage> parse_peer_message(std::string_view text) {
  return model::read_words<PeerMessage>(kMessageVersion, kMessageFields, text);
}

std::string record_text(const std::string& holder) {
  return base::cat(kRecordVersion, holder.empty() ? "" : " holder=", holder);
}

std::optional<std::string> parse_record(std::string_view text) {
  // A damaged record must not pass for one that names nobody.
  const std::size_t sign = text.find('=');
  const std::string holder(sign == std::string_view::npos ? "" : text.substr(sign + 1));
  const bool is_valid =
      text == record_text(holder) && holder.find_first_of(" \t\r\n") == std::string::npos;
  return is_valid ? std::optional(holder) : std::nullopt;
}

}  // namespace systole::witness
