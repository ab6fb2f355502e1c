#include "fencing/witness/core/messages.h"

#include <array>

#include "lib/model/word_record.h"

namespace systole::witness {
namespace {

struct MessageWords : PeerMessage, LeaseMessage {
  std::string requests{};
  std::string grants{};
  std::string idle{};
  std::string owned{};
  bool has_separate_rights = false;  ///< release 0.6 needs it
  bool is_clear = false;             ///< release 0.6 says so instead of listing kAllRights as idle
};

constexpr std::string_view kMessageVersion = "1";
constexpr auto kMessageFields = std::to_array<model::WordField<MessageWords>>({
    {.name = "name", .text = &MessageWords::name},
    {.name = "weight", .number = &MessageWords::weight},
    {.name = "question", .text = &MessageWords::question},
    {.name = "answers", .text = &MessageWords::answers},
    {.name = "confirms", .flag = &MessageWords::confirms},
    {.name = "term", .number = &MessageWords::term},
    {.name = "armed", .flag = &MessageWords::is_armed},
    {.name = "goes-on", .flag = &MessageWords::goes_on},
    {.name = "clear", .flag = &MessageWords::is_clear},
    {.name = "leaving", .flag = &MessageWords::is_leaving},
    {.name = "deposes", .text = &MessageWords::deposes},
    {.name = "accepts", .text = &MessageWords::accepts},
    {.name = "separate-rights", .flag = &MessageWords::has_separate_rights},
    {.name = "asks-for", .text = &MessageWords::requests},
    {.name = "promises", .text = &MessageWords::grants},
    {.name = "idle", .text = &MessageWords::idle},
    {.name = "owns", .text = &MessageWords::owned},
});

}  // namespace

std::string to_text(const PeerMessage& message) {
  const RightsMessage& rights = message.rights;
  MessageWords words{message, message.lease};
  words.requests = list_text(rights.requests);
  words.grants = list_text(rights.grants);
  words.idle = list_text(rights.idle);
  words.owned = list_text(rights.owned);
  words.has_separate_rights = true;
  return model::write_words<MessageWords>(kMessageVersion, kMessageFields, words);
}

std::optional<PeerMessage> parse_peer_message(std::string_view text) {
  const auto words = model::read_words<MessageWords>(kMessageVersion, kMessageFields, text);
  if (!words || !words->has_separate_rights) return std::nullopt;
  PeerMessage message = static_cast<const PeerMessage&>(*words);
  message.lease = static_cast<const LeaseMessage&>(*words);
  RightsMessage& rights = message.rights;
  rights = {parse_right_map(words->requests), parse_right_map(words->grants),
            parse_right_set(words->idle), parse_right_set(words->owned)};
  if (words->is_clear) rights.idle.emplace(kAllRights);
  return message;
}

}  // namespace systole::witness
