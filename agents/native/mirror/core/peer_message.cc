#include "agents/native/mirror/core/peer_message.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

constexpr std::string_view kMessageVersion = "1";
constexpr auto kMessageFields = std::to_array<model::WordField<PeerMessage>>({
    {.name = "token", .text = &PeerMessage::token},
    {.name = "lease", .number = &PeerMessage::window_seconds},
    {.name = "confirms", .text = &PeerMessage::confirms},
    {.name = "yields-to", .text = &PeerMessage::yields_to},
    {.name = "linked", .flag = &PeerMessage::is_linked},
    {.name = "connecting", .flag = &PeerMessage::is_connecting},
    {.name = "primary", .flag = &PeerMessage::is_primary},
    {.name = "asks", .flag = &PeerMessage::asks},
    {.name = "alone", .flag = &PeerMessage::is_alone},
    {.name = "can-serve", .flag = &PeerMessage::can_serve},
    {.name = "ready", .flag = &PeerMessage::is_ready},
    {.name = "split-brain", .flag = &PeerMessage::has_split_brain},
    {.name = "intact", .flag = &PeerMessage::is_intact},
    {.name = "stopped", .flag = &PeerMessage::has_stopped},
    {.name = "witness", .flag = &PeerMessage::uses_witness},
});

}  // namespace

std::string to_text(const PeerMessage& message) {
  return model::write_words<PeerMessage>(kMessageVersion, kMessageFields, message);
}

std::optional<PeerMessage> parse_peer_message(std::string_view text) {
  return model::read_words<PeerMessage>(kMessageVersion, kMessageFields, text);
}

}  // namespace systole::mirror
