#include "crmd/core/checkpoint.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "crmd/core/dispatch.h"
#include "crmd/core/image.h"
#include "crmd/core/interlock/store.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/takeover.h"
#include "crmd/core/wire/codec.h"
#include "crmd/core/wire/codec_fields.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// The messages may take as many bytes as the image, or this many, before it is written again.
constexpr std::size_t kMinJournalBytes = std::size_t{256} << 10;

/// The first record of a checkpoint.
struct CheckpointBase {
  std::string incarnation;
  base::ProtocolLevel level = 1;
  message::RoundId round;
  bool quorate = false;
  Lineage lineage;
  std::string image;
  std::string ledger;  ///< the messages would have other effects without it
};

template <typename Codec>
void code_checkpoint(Codec& codec, CheckpointBase& v) {
  codec(v.incarnation, v.level, v.round.leader, v.round.process, v.round.count, v.quorate,
        v.lineage, v.image, v.ledger);
}

std::string encode_checkpoint_base(const ControllerState& state) {
  CheckpointBase base{state.boot.incarnation,          state.agreement.level,
                      state.agreement.round,           state.replica.quorate,
                      state.replica.stamp.lineage,     encode_image(state),
                      encode_shared_part(state.ledger)};
  Encoder encoder;
  code_checkpoint(encoder, base);
  return encoder.take();
}

/// Applies the records to `copy` as another member of the old group would have.
base::Result<void> replay(ControllerState& copy, const std::vector<std::string>& records) {
  CheckpointBase base;
  Decoder decoder(records.front());
  code_checkpoint(decoder, base);
  if (!decoder.at_end()) return {base::Errc::kProtocol, "it is damaged"};
  if (base.incarnation != copy.boot.incarnation) {
    return {base::Errc::kProtocol, "it is from an earlier boot"};
  }
  if (!base::kSupportedProtocol.contains(base.level)) {
    return {base::Errc::kProtocol, base::cat("it needs protocol level ", base.level)};
  }
  if (auto adopted = adopt_image(copy, base.image); !adopted) return adopted;
  copy.replica.stamp.lineage = std::move(base.lineage);
  copy.replica.quorate = base.quorate;
  copy.replica.live = true;
  copy.agreement.phase = Agreement::Phase::kDone;
  copy.agreement.group = copy.agreement.view = {copy.self()};
  copy.agreement.round = base.round;
  copy.agreement.level = base.level;
  copy.ledger.own.name = node_name(copy.replica, copy.self());
  if (!decode_shared_part(base.ledger, copy.ledger) ||
      !copy.ledger.rows.contains(copy.ledger.own.name))
    return {base::Errc::kProtocol, "it is damaged"};
  copy.ledger.rules =
      interlock::read_rules(copy.replica.document.root().first_child("configuration"));
  commit_rows(copy.ledger);
  for (auto record = records.begin() + 1; record != records.end(); ++record) {
    base::Result<Message> message = decode(*record);
    if (!message) return message.error();
    dispatch(copy, copy.self(), std::move(message).value());
    copy.out.clear();
  }
  if (copy.exiting) return {base::Errc::kProtocol, "the controller was leaving the cluster"};
  return {};
}

message::Summary ancestry_of(const Replica& replica) {
  message::Summary summary;
  summary.stamp = replica.stamp;
  summary.user_digest = user_digest(replica.document);
  return summary;
}

}  // namespace

void update_checkpoint(ControllerState& state, std::string_view delivered) {
  using Action = effect::Checkpoint::Action;
  CheckpointState& checkpoint = state.checkpoint;
  const auto emit = [&](Action action, std::string record) {
    state.out.insert(state.out.begin(), effect::Checkpoint{action, std::move(record)});
  };
  if (state.agreement.view.size() > 1) {
    // The checkpoint may say that a node is down, which stops being true when that node joins.
    if (std::exchange(checkpoint.exists, false)) emit(Action::kDiscard, {});
    return;
  }
  if (!state.agreement.synchronized()) {
    checkpoint.outdated = true;
    return;
  }
  const bool too_long =
      checkpoint.journal_bytes > std::max(checkpoint.image_bytes, kMinJournalBytes);
  // The image holds the stamp, which replayed messages do not reproduce.
  const bool stamp_changed = checkpoint.disk_requests != state.storage.disk.requests;
  if (!checkpoint.exists || checkpoint.outdated || stamp_changed || too_long) {
    std::string record = encode_checkpoint_base(state);
    checkpoint = {
        .exists = true, .disk_requests = state.storage.disk.requests, .image_bytes = record.size()};
    emit(Action::kReplace, std::move(record));
  } else if (!delivered.empty()) {
    checkpoint.journal_bytes += delivered.size();
    emit(Action::kAppend, std::string(delivered));
  }
}

void restore_checkpoint(ControllerState& state, const std::vector<std::string>& records) {
  if (records.empty()) return;
  ControllerState copy(state.replica.schemas);
  copy.boot = state.boot;
  copy.now = state.now;
  copy.replica.nodelist = state.replica.nodelist;
  if (const base::Result<void> replayed = replay(copy, records); !replayed) {
    state.step().log(base::LogLevel::kWarning,
                     base::cat("cannot restore the cluster status from the previous controller, ",
                               "ignoring its checkpoint: ", replayed.error().message));
    return;
  }
  // The disk still holds an overridden configuration if its conflict file was never written.
  const message::Summary stored = ancestry_of(state.replica);
  const message::Summary restored = ancestry_of(copy.replica);
  if (stored.user_digest != restored.user_digest && may_have_own_changes(stored, restored)) {
    keep_as_conflict(state.storage_context(), state.replica.document);
  }
  // Only the disk has this number.
  if (stored.user_digest == restored.user_digest) {
    copy.replica.stamp.lineage.majority_generation = stored.stamp.lineage.majority_generation;
  }
  copy.replica.stamp.promised =
      std::max(state.replica.stamp.promised, copy.replica.stamp.generation);
  state.replica = std::move(copy.replica);
  state.members.peers = std::move(copy.members.peers);
  state.members.next_seniority = copy.members.next_seniority;
  state.attributes.table = std::move(copy.attributes.table);
  state.operations = std::move(copy.operations);
  state.operations.last_operation_end.reset();
  state.operations.remote_boots.clear();
  state.members.peers[state.self()].state = Peer::State::kGrace;
  state.agreement.level = copy.agreement.level;
  state.ledger.active = copy.ledger.active;
  state.step().log(base::LogLevel::kNotice,
                   "restored the cluster status from the previous controller");
}

}  // namespace systole::crmd
