#include "crmd/core/wire/message.h"

#include "lib/base/strings.h"

#include "crmd/core/wire/codec.h"
#include "crmd/core/wire/codec_fields.h"

namespace systole::crmd {
namespace message {

template <typename Codec>
void fields(Codec& codec, RoundId& v) {
  codec(v.leader, v.process, v.count);
}

template <typename Codec>
void fields(Codec& codec, SyncBegin& v) {
  codec(v.round, v.members, v.silent, v.quorate, v.disks);
}

template <typename Codec>
void fields(Codec& codec, AttributeValue& v) {
  codec(v.name, v.value, v.set, v.user, v.dampening, v.is_private);
}

/// These fields travel inside `feature_set`, after a newline. Each release may append more; the
/// range comes first, so that every release can read it.
template <typename Codec>
void extension_fields(Codec& codec, Summary& v) {
  codec(v.protocol.lowest, v.protocol.highest, v.stamp.lineage, v.user_digest, v.working, v.roster,
        v.handover.tickets, v.handover.ticket_holders, v.handover.stopped,
        v.stamp.lineage.majority_generation, v.claims);
}

template <typename Codec>
void fields(Codec& codec, Summary& v) {
  constexpr bool kDecoding = std::is_same_v<Codec, Decoder>;
  std::string carrier;
  if constexpr (!kDecoding) {
    Encoder extension;
    extension_fields(extension, v);
    carrier = base::cat(v.feature_set, "\n", extension.take());
  }
  codec(v.round, v.valid, v.name, v.stamp, v.version, v.digest, v.continued, v.seniority,
        v.own_seniority, v.present, v.incarnation, carrier, v.attributes, v.has_watchdog,
        v.capacity.processors, v.capacity.action_limit);
  if constexpr (kDecoding) {
    const std::size_t end = carrier.find('\n');
    v.feature_set = carrier.substr(0, end);
    if (end == std::string::npos) return;
    Decoder extension(std::string_view(carrier).substr(end + 1));
    extension_fields(extension, v);
    // Only the range matters of a release that has no level in common with this one.
    const bool has_common_level = v.protocol.lowest <= base::kSupportedProtocol.highest &&
                                  v.protocol.highest >= base::kSupportedProtocol.lowest;
    if (!extension.ok() && has_common_level) codec.fail();
  }
}

template <typename Codec>
void fields(Codec& codec, ReplicaImage& v) {
  codec(v.round, v.image);
}

template <typename Codec>
void fields(Codec& codec, Report& v) {
  codec(v.incarnation, v.history, v.replaces_history, v.operations, v.running);
}

template <typename Codec>
void fields(Codec& codec, CibChange& v) {
  codec(v.token, v.now, v.request);
}

template <typename Codec>
void fields(Codec& /*codec*/, Retired& /*v*/) {}

template <typename Codec>
void fields(Codec& codec, Promised& v) {
  codec(v.generation);
}

template <typename Codec>
void fields(Codec& codec, Quorum& v) {
  codec(v.quorate, v.disks);
}

template <typename Codec>
void fields(Codec& codec, AttributeChanges& v) {
  codec(v.now, v.requests);
}

template <typename Codec>
void fields(Codec& codec, AttributeFlush& v) {
  codec(v.now, v.names);
}

template <typename Codec>
void fields(Codec& codec, Execute& v) {
  codec(v.round, v.now, v.target, v.operation);
}

template <typename Codec>
void fields(Codec& codec, Cancel& v) {
  codec(v.round, v.now, v.target, v.transition_key, v.key, v.resource, v.task, v.interval, v.node);
}

template <typename Codec>
void fields(Codec& codec, Leave& v) {
  codec(v.round, v.target);
}

template <typename Codec>
void fields(Codec& codec, GivenUp& v) {
  codec(v.round, v.node, v.in_cluster);
}

template <typename Codec>
void fields(Codec& codec, Result& v) {
  codec(v.now, v.receipt, v.result, v.never_ran, v.concluded, v.repeated);
}

template <typename Codec>
void fields(Codec& codec, OperationLost& v) {
  codec(v.now, v.operation);
}

template <typename Codec>
void fields(Codec& codec, Fenced& v) {
  codec(v.now, v.target, v.incarnation, v.action, v.succeeded, v.device_digests,
        v.open_device_digests);
  if constexpr (std::is_same_v<Codec, Decoder>) {
    if (!codec.at_end()) codec(v.stamp);
  } else if (!v.stamp.empty()) {
    codec(v.stamp);
  }
}

template <typename Codec>
void fields(Codec& codec, Condemned& v) {
  codec(v.now, v.target, v.incarnation, v.by_hand);
}

template <typename Codec>
void fields(Codec& codec, Resource& v) {
  codec(v.token, v.now, v.request);
}

template <typename Codec>
void fields(Codec& codec, ResourceReply& v) {
  codec(v.target, v.token, v.request, v.answer);
}

template <typename Codec>
void fields(Codec& codec, Ping& v) {
  codec(v.token, v.node);
}

template <typename Codec>
void fields(Codec& codec, Pong& v) {
  codec(v.target, v.token, v.answer);
}

template <typename Codec>
void fields(Codec& codec, ShutdownWish& v) {
  codec(v.now, v.remote);
}

template <typename Codec>
void fields(Codec& codec, RemoveNode& v) {
  codec(v.now, v.name, v.id);
}

template <typename Codec>
void fields(Codec& codec, NodeNames& v) {
  codec(v.names);
}

template <typename Codec>
void fields(Codec& codec, Configuration& v) {
  codec(v.round, v.text);
}

template <typename Codec>
void fields(Codec& codec, Stored& v) {
  codec(v.round, v.changes, v.health);
}

template <typename Codec>
void fields(Codec& codec, Pending& v) {
  codec(v.round, v.now, v.nodes);
}
template <typename Codec>
void fields(Codec& codec, Goodbye& v) {
  codec(v.row);
}
template <typename Codec>
void fields(Codec& codec, ClaimsSaved& v) {
  codec(v.transition_key);
}
template <typename Codec>
void fields(Codec& codec, Unpinned& v) {
  codec(v.machine, v.resource, v.transition_key);
}

}  // namespace message

namespace {

/// First bytes of every message: ours, and which form. Controllers of other releases answer a
/// number they do not know by ignoring the message.
constexpr std::uint32_t kMagic = 0x53797301;

constexpr std::uint64_t kSummaryKind = 1;
static_assert(std::is_same_v<std::variant_alternative_t<kSummaryKind, Message>, message::Summary>);
/// The kind of a summary whose sender does not offer level 1. Release 0.6 sends both kinds.
constexpr std::uint64_t kSummaryKindAfterLevelOne = 1000;

/// Field lists take mutable references, for the decoder; an encoder changes nothing.
template <typename Codec, typename T>
void put(Codec& encoder, const T& value) {
  encoder(const_cast<T&>(value));
}

template <std::size_t index = 0>
bool decode_alternative(std::size_t wanted, Decoder& decoder, Message& out) {
  if constexpr (index == std::variant_size_v<Message>) {
    return false;
  } else {
    if (index != wanted) return decode_alternative<index + 1>(wanted, decoder, out);
    decoder(out.emplace<index>());
    return true;
  }
}

}  // namespace

std::string encode(const Message& message) {
  Encoder encoder;
  std::uint32_t magic = kMagic;
  std::uint64_t index = message.index();
  if (index == kSummaryKind) index = kSummaryKindAfterLevelOne;
  encoder(magic, index);
  std::visit([&](const auto& v) { put(encoder, v); }, message);
  return encoder.take();
}

std::size_t encoded_size(const CibRequest& request) {
  EncoderTo<ByteCount> counter;
  put(counter, request);
  return counter.take().value();
}

std::size_t encoded_size(const AttributeRequest& request) {
  EncoderTo<ByteCount> counter;
  put(counter, request);
  return counter.take().value();
}

base::Result<Message> decode(std::string_view bytes) {
  Decoder decoder(bytes);
  std::uint32_t magic = 0;
  std::uint64_t index = 0;
  decoder(magic, index);
  if (!decoder.ok() || magic != kMagic) {
    return {base::Errc::kProtocol, "message of a controller does not start as one"};
  }
  if (index == kSummaryKindAfterLevelOne) index = kSummaryKind;
  Message message;
  if (!decode_alternative(index, decoder, message)) {
    return {base::Errc::kProtocol, base::cat("unknown kind of message, ", index)};
  }
  if (!decoder.at_end()) {
    return {base::Errc::kProtocol,
            base::cat("message of kind ", index, " has ", bytes.size(), " bytes that do not fit")};
  }
  return message;
}

}  // namespace systole::crmd
