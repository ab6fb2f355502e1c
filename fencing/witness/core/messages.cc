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
  bool has_promised = false;
  // These four are about kAllRights.
  std::string old_request{};
  std::string old_grant{};
  bool is_clear = false;
  bool is_sole = false;
};

constexpr std::string_view kMessageVersion = "1";
constexpr auto kMessageFields = std::to_array<model::WordField<MessageWords>>({
    {.name = "name", .text = &MessageWords::name},
    {.name = "weight", .number = &MessageWords::weight},
    {.name = "question", .text = &MessageWords::question},
    {.name = "answers", .text = &MessageWords::answers},
    {.name = "confirms", .flag = &MessageWords::confirms},
    {.name = "armed", .flag = &MessageWords::is_armed},
    {.name = "goes-on", .flag = &MessageWords::goes_on},
    {.name = "sole", .flag = &MessageWords::is_sole},
    {.name = "clear", .flag = &MessageWords::is_clear},
    {.name = "leaving", .flag = &MessageWords::is_leaving},
    {.name = "requests", .text = &MessageWords::old_request},
    {.name = "has-waived", .flag = &MessageWords::has_promised},
    {.name = "grants", .text = &MessageWords::old_grant},
    {.name = "deposes", .text = &MessageWords::deposes},
    {.name = "accepts", .text = &MessageWords::accepts},
    {.name = "separate-rights", .flag = &MessageWords::has_separate_rights},
    {.name = "asks-for", .text = &MessageWords::requests},
    {.name = "promises", .text = &MessageWords::grants},
    {.name = "idle", .text = &MessageWords::idle},
    {.name = "owns", .text = &MessageWords::owned},
});

std::string take_token_for_all(RightMap& tokens) {
  const auto entry = tokens.extract(std::string(kAllRights));
  return entry ? entry.mapped() : "";
}

}  // namespace

std::string to_text(const PeerMessage& message) {
  RightsMessage rights = message.rights;
  MessageWords words{message, message.lease};
  words.old_request = take_token_for_all(rights.requests);
  words.old_grant = take_token_for_all(rights.grants);
  words.is_clear = rights.idle.erase(std::string(kAllRights)) > 0;
  words.is_sole = rights.owned.erase(std::string(kAllRights)) > 0;
  words.requests = list_text(rights.requests);
  words.grants = list_text(rights.grants);
  words.idle = list_text(rights.idle);
  words.owned = list_text(rights.owned);
  words.has_promised = rights.has_promised;
  return model::write_words<MessageWords>(kMessageVersion, kMessageFields, words);
}

std::optional<PeerMessage> parse_peer_message(std::string_view text) {
  const auto words = model::read_words<MessageWords>(kMessageVersion, kMessageFields, text);
  if (!words) return std::nullopt;
  PeerMessage message = static_cast<const PeerMessage&>(*words);
  message.lease = static_cast<const LeaseMessage&>(*words);
  RightsMessage& rights = message.rights;
  rights = {parse_right_map(words->requests), parse_right_map(words->grants),
            parse_right_set(words->idle), parse_right_set(words->owned), words->has_promised};
  if (!words->old_request.empty()) rights.requests.emplace(kAllRights, words->old_request);
  if (!words->old_grant.empty()) rights.grants.emplace(kAllRights, words->old_grant);
  if (words->is_clear) rights.idle.emplace(kAllRights);
  if (words->is_sole) rights.owned.emplace(kAllRights);
  return message;
}

}  // namespace systole::witness
