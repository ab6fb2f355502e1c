#include "crmd/shell/storage/persistence.h"

#include <chrono>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/daemon/event_loop.h"
#include "lib/xml/document.h"

namespace systole::crmd {

using base::Errc;
using base::log;
using base::LogLevel;
using base::Result;

/// How often the conflict files are checked for a dismissal. A node without any does not poll.
constexpr std::chrono::seconds kConflictPoll{2};

Persistence::Persistence(daemon::EventLoop& loop, const std::string& directory, Done done)
    : loop_(loop),
      store_(directory),
      stamp_path_(directory + "/systole-stamps"),
      done_(std::make_shared<Done>(std::move(done))),
      conflicts_(directory) {}

Persistence::~Persistence() = default;

Result<Persistence::Start> Persistence::load() {
  Start start;
  auto stamps = load_stamps(stamp_path_);
  // Before the CIB is loaded, which may move files that it cannot read.
  if (!stamps && stamps.error().code == Errc::kUnsupported) return stamps.error();
  auto loaded = store_.load();
  if (!loaded && loaded.error().code != Errc::kDigestMismatch) return loaded.error();
  if (!stamps && stamps.error().code == Errc::kPermission) return stamps.error();
  if (!stamps) {
    start.problems.push_back(base::cat(stamps.error().message,
                                       "; this node's CIB counts as older than that of any peer"));
  }
  const Stamps known = stamps.value_or(Stamps{});
  if (!loaded) {
    start.problems.push_back(base::cat(loaded.error().message, "; waiting for the CIB of a peer"));
    stamp_ = stamp_for(known, {});
    return start;
  }
  if (!loaded->has_value()) return start;
  cib::Loaded& found = **loaded;
  signature_ = cib::file_signature(found.cib.root());
  // A backup in the place of a damaged file is older than what this node had.
  const bool from_outside = found.problems.empty() && !known.contains(signature_);
  stamp_ = from_outside ? stamp_from_outside(known) : stamp_for(known, signature_);
  from_backup_ = !found.problems.empty();
  for (std::string& problem : found.problems) start.problems.push_back(std::move(problem));
  start.stored = event::StoredCib{found.cib.compact(), stamp_, from_outside};
  return start;
}

void Persistence::persist(effect::Persist request) {
  bool first = false;
  {
    const std::lock_guard lock(mutex_);
    first = pending_.empty();
    pending_.push_back(std::move(request));
  }
  if (first) worker_.submit([this] { write_pending(); });
}

void Persistence::write_pending() {
  std::vector<effect::Persist> requests;
  {
    const std::lock_guard lock(mutex_);
    requests.swap(pending_);
  }
  const Result<void> written = write(requests.back());
  const std::string failure = written ? "" : written.error().message;
  if (failure != last_failure_ && !failure.empty()) {
    log(LogLevel::kError, "The CIB could not be written to disk: ", failure,
        "; the previous version is kept there and the write is tried again");
  } else if (failure != last_failure_) {
    log(LogLevel::kNotice, "The CIB can be written to disk again");
  }
  last_failure_ = failure;
  for (const effect::Persist& request : requests) {
    event::Persisted result{request.id, std::nullopt};
    if (!written) result.error = written.error();
    loop_.post([done = std::weak_ptr(done_), result = std::move(result)] {
      if (const auto call = done.lock()) (*call)(result);
    });
  }
}

Result<void> Persistence::write(const effect::Persist& request) {
  // The file that is about to be replaced may be the only copy of an overridden configuration.
  if (auto saved = save_conflicts(); !saved) return saved;
  auto document = xml::Document::parse(request.text);
  if (!document) return document.error();
  cib::FileContent content = cib::file_content(std::move(*document));
  const std::string signature = content.signature;
  Stamps stamps;
  if (!signature_.empty()) stamps.insert_or_assign(signature_, stamp_);
  stamps.insert_or_assign(signature, request.stamp);
  if (auto saved = save_stamps(stamp_path_, stamps); !saved) return saved;
  if (signature != signature_ || from_backup_) {
    if (auto done = store_.save(content.text, signature, saved_); !done) return done;
    saved_ = std::move(content);
  }
  from_backup_ = false;
  signature_ = signature;
  stamp_ = request.stamp;
  return {};
}

void Persistence::keep_conflict(effect::KeepConflict request) {
  worker_.submit([this, request = std::move(request)]() mutable {
    conflicts_.add(std::move(request.text));
    if (const Result<void> saved = save_conflicts(); !saved) {
      log(LogLevel::kCritical,
          "An overridden configuration cannot be saved as a conflict file: ", saved.error().message,
          "; cib.xml is not replaced until it is saved");
    }
  });
}

Result<void> Persistence::save_conflicts() {
  if (!conflicts_.has_unsaved()) return {};
  Result<void> saved = conflicts_.flush();
  list_conflicts(false);
  return saved;
}

void Persistence::watch_conflicts(Listed listed) {
  listed_ = std::move(listed);
  worker_.submit([this] { list_conflicts(true); });
}

void Persistence::list_conflicts(bool at_start) {
  Result<std::vector<std::string>> files = conflicts_.list();
  loop_.post([this, alive = std::weak_ptr(done_), files = std::move(files), at_start] {
    if (alive.expired()) return;
    if (files && *files != known_conflicts_) {
      known_conflicts_ = *files;
      if (listed_) listed_({*files, at_start});
    }
    if (known_conflicts_.empty()) return;
    conflict_poll_ = loop_.call_after(
        kConflictPoll, [this] { worker_.submit([this] { list_conflicts(false); }); });
  });
}

}  // namespace systole::crmd
