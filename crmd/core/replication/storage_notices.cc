#include "crmd/core/replication/storage_notices.h"

#include <algorithm>
#include <string>
#include <utility>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/storage_notices.h"

namespace systole::crmd {
namespace {

void raise_notice(ControllerState& state, base::LogLevel level, std::string task,
                  std::string text) {
  state.log(level, text);
  state.out.push_back(effect::Alert{ConfigurationAlert{
      node_name(state, state.self()), node_id(state.self()), std::move(task), std::move(text)}});
}

void report_disk(ControllerState& state) {
  const bool failing = state.disk.health != DiskHealth::kWorking;
  if (std::exchange(state.notices.disk_reported, failing) == failing) return;
  const std::string node = node_name(state, state.self());
  if (failing) {
    raise_notice(state, base::LogLevel::kError, "disk-failed",
                 cib::describe_disk_error(node, state.disk.error));
  } else {
    raise_notice(state, base::LogLevel::kNotice, "disk-recovered",
                 base::cat("Node ", node, " can write the configuration to disk again"));
  }
}

void show_notices(ControllerState& state) {
  const auto self = state.replica.peers.find(state.self());
  if (self == state.replica.peers.end() || self->second.state != Peer::State::kMember) return;
  const xml::Element entry = node_state(state, node_id(state.self()));
  if (!entry) return;
  const cib::StorageNotices wanted{state.notices.conflict_files, state.disk.error};
  std::optional<cib::StorageNotices>& sent = state.notices.sent;
  // The CIB may still show the previous notices while others are on their way.
  const bool shown = cib::read_storage_notices(entry) == wanted;
  if (sent == wanted && shown) sent.reset();
  if (sent ? sent == wanted : shown) return;
  sent = wanted;
  const xml::Document status = xml::Document::create("status");
  cib::write_storage_notices(append_node_state(state, status.root(), state.self()), wanted);
  // An ordinary change of the status, which members of every protocol level apply.
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "status";
  change.request.options = (cib::CallOption::kQuorumOverride | cib::CallOption::kCanCreate).bits();
  change.request.input = status.compact();
  change.request.client = "crmd";
  state.multicast(change);
}

}  // namespace

void on_conflicts_listed(ControllerState& state, const event::ConflictsListed& event) {
  const std::vector<std::string>& known = state.notices.conflict_files;
  for (const std::string& file : event.files) {
    if (std::find(known.begin(), known.end(), file) != known.end()) continue;
    std::string text = cib::describe_conflict(node_name(state, state.self()), file);
    if (event.at_start) {
      state.log(base::LogLevel::kWarning, std::move(text));
    } else {
      raise_notice(state, base::LogLevel::kError, "conflict", std::move(text));
    }
  }
  state.notices.conflict_files = event.files;
}

void publish_storage_notices(ControllerState& state) {
  if (state.exiting) return;
  report_disk(state);
  if (state.synchronized()) {
    show_notices(state);
  } else {
    state.notices.sent.reset();
  }
}

}  // namespace systole::crmd
