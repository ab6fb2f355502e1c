#include "lib/history/record.h"

#include <tuple>

#include "lib/history/codec.h"
#include "lib/text/masking.h"

namespace systole::history {

void fields(auto& archive, Presence& v) {
  archive(v.active, v.promoted, v.active_elsewhere, v.promoted_elsewhere);
}
void fields(auto& archive, HostedResource& v) {
  archive(v.id, v.presence);
}
void fields(auto& archive, NodeChange& v) {
  archive(v.kind, v.node, v.quorate, v.detection, v.resources, v.membership, v.members);
}
void fields(auto& archive, QuorumChange& v) {
  archive(v.quorate, v.members);
}
void fields(auto& archive, DcChange& v) {
  archive(v.node);
}
void fields(auto& archive, DecisionStep& v) {
  archive(v.verb, v.subject, v.from, v.to, v.reason, v.blocked);
}
void fields(auto& archive, Decision& v) {
  archive(v.dc, v.transition, v.actions, v.duration, v.recovery, v.steps, v.other_causes);
}
void fields(auto& archive, Action& v) {
  archive(v.node, v.resource, v.operation, v.interval, v.duration, v.exit_code, v.status, v.failed,
          v.exit_reason, v.fence_device, v.presence, v.first_instance);
}
void fields(auto& archive, Fencing& v) {
  archive(v.target, v.action, v.executor, v.origin, v.client, v.succeeded, v.reason, v.sudo_user);
}
void fields(auto& archive, DiffHunk& v) {
  archive(v.path, v.lines);
}
void fields(auto& archive, ConfigurationChange& v) {
  archive(v.node, v.user, v.client, v.version, v.hunks, v.sudo_user);
}
void fields(auto& archive, Notice& v) {
  archive(v.kind, v.node, v.text, v.unavailable);
}
void fields(auto& archive, TestedPath& v) {
  archive(v.executor, v.device, v.result, v.duration, v.reason);
}
void fields(auto& archive, FenceTest& v) {
  archive(v.target, v.origin, v.verdict, v.succeeded, v.paths);
}
void fields(auto& archive, LinkChange& v) {
  archive(v.node, v.peer, v.link, v.up);
}
void fields(auto& archive, NearMiss& v) {
  archive(v.kind, v.node, v.silence, v.limit);
}
void fields(auto& archive, RollCall::Instance& v) {
  archive(v.node, v.resource, v.promoted);
}
void fields(auto& archive, RollCall& v) {
  archive(v.quorate, v.members, v.instances);
}
/// The id and the time are in the record's position.
void fields(auto& archive, Event& v) {
  archive(v.cause, v.details, v.previous, v.elapsed);
}

namespace {

Subset subset_of(const Event& event) {
  if (event.as<ConfigurationChange>() != nullptr) return Subset::kConfiguration;
  if (event.as<LinkChange>() || event.as<NearMiss>()) return Subset::kNetwork;
  // This subset has the warnings that incidents name.
  const auto* notice = event.as<Notice>();
  if (notice != nullptr && notice->kind == Notice::Kind::kImpairment) return Subset::kNetwork;
  const auto* action = event.as<Action>();
  const bool routine = action != nullptr && !action->failed && action->operation == "notify";
  return routine ? Subset::kAll : Subset::kSignificant;
}

}  // namespace

Time current_time() {
  return std::chrono::floor<Milliseconds>(std::chrono::system_clock::now());
}

Record to_record(const Event& event, bool from_dc) {
  return {position_of(event), subset_of(event), from_dc, encode(event)};
}

base::Result<Event> to_event(const Position& position, std::string_view body) {
  base::Result<Event> event = decode<Event>(body);
  if (!event) return event;
  event->id = position.id;
  event->time = position.time;
  // Release 0.6 stored the arguments of command lines, and its nodes still send them.
  if (auto* change = std::get_if<ConfigurationChange>(&event->details)) {
    for (DiffHunk& hunk : change->hunks) {
      for (std::string& line : hunk.lines) line = text::mask_fragments(line);
    }
  }
  return event;
}

bool replaces(const Record& candidate, const Record& stored) {
  // A longer body has more in it, such as the old values of a configuration change.
  const auto rank = [](const Record& record) {
    return std::tuple(!record.from_dc, ~record.body.size(), record.position.time,
                      std::string_view(record.body), record.subset);
  };
  return rank(candidate) < rank(stored);
}

std::uint64_t fingerprint(const Record& record) {
  return stable_hash(encode(record));
}

}  // namespace systole::history
