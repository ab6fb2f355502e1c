#include "crmd/core/replication/storage_notices.h"

#include <algorithm>
#include <string>
#include <utility>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/cib/storage_notices.h"

namespace systole::crmd {
namespace {

void raise_notice(const StorageContext& state, base::LogLevel level, std::string task,
                  std::string text) {
  state.log(level, text);
  state.out.push_back(
      effect::Alert{ConfigurationAlert{node_name(state.replica, state.self()),
                                       node_id(state.self()), std::move(task), std::move(text)}});
}

void report_disk(const StorageContext& state) {
  const bool failing = state.storage.disk.health != DiskHealth::kWorking;
  if (std::exchange(state.storage.notices.disk_reported, failing) == failing) return;
  const std::string node = node_name(state.replica, state.self());
  if (failing) {
    raise_notice(state, base::LogLevel::kError, "disk-failed",
                 cib::describe_disk_error(node, state.storage.disk.error));
  } else {
    raise_notice(state, base::LogLevel::kNotice, "disk-recovered",
                 base::cat("Node ", node, " can write the configuration to disk again"));
  }
}

void show_notices(const StorageContext& state) {
  const xml::Element entry = node_state(state.replica, node_id(state.self()));
  if (!entry) return;
  const cib::StorageNotices wanted{state.storage.notices.conflict_files, state.storage.disk.error};
  std::optional<cib::StorageNotices>& sent = state.storage.notices.sent;
  // The CIB may still show the previous notices while others are on their way.
  const bool shown = cib::read_storage_notices(entry) == wanted;
  if (sent == wanted && shown) sent.reset();
  if (sent ? sent == wanted : shown) return;
  sent = wanted;
  const xml::Document status = xml::Document::create("status");
  cib::write_storage_notices(append_node_state(state.replica, status.root(), state.self()), wanted);
  request_status_change(state, status);
}

}  // namespace

void on_conflicts_listed(const StorageContext& state, const event::ConflictsListed& event) {
  const std::vector<std::string>& known = state.storage.notices.conflict_files;
  for (const std::string& file : event.files) {
    if (std::find(known.begin(), known.end(), file) != known.end()) continue;
    std::string text = cib::describe_conflict(node_name(state.replica, state.self()), file);
    if (event.at_start) {
      state.log(base::LogLevel::kWarning, std::move(text));
    } else {
      raise_notice(state, base::LogLevel::kError, "conflict", std::move(text));
    }
  }
  state.storage.notices.conflict_files = event.files;
}

void publish_storage_notices(const StorageContext& state, bool is_member) {
  if (state.exiting) return;
  report_disk(state);
  if (!state.agreement.synchronized()) {
    state.storage.notices.sent.reset();
  } else if (is_member) {
    show_notices(state);
  }
}

}  // namespace systole::crmd
