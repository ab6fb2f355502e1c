#include "lib/history/open_source.h"

#include <fcntl.h>

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/history/database_source.h"
#include "lib/history/frame_socket.h"
#include "lib/history/query_protocol.h"

namespace systole::history {
namespace {

using base::Errc;

constexpr std::chrono::seconds kAnswerLimit{10};

bool is_locked(const std::string& path) {
  const process::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock {};
  lock.l_type = F_RDLCK;
  return file && fcntl(file.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

/// Asks the recorder to check its database, which makes it rebuild a damaged one.
base::Error report_damage(const Paths& paths, base::Error error) {
  if (error.code != kCorrupt) return error;
  const auto fd = connect_to(paths.query_socket());
  const bool told = fd && send_frame(fd->get(), encode(ask::Request(ask::Check{})));
  error.message += told ? "; the recorder will rebuild it from the other nodes"
                        : "; the recorder rebuilds it when it starts";
  return error;
}

class FileSource : public Source {
 public:
  /// `paths` are absent for a copy, which no recorder uses.
  FileSource(std::unique_ptr<Database> database, std::optional<Paths> paths)
      : database_(std::move(database)),
        paths_(std::move(paths)),
        source_(*database_, paths_ && is_locked(paths_->recording_lock())) {}

  base::Result<std::vector<Event>> events(const Selection& selection) override {
    return checked(source_.events(selection));
  }
  base::Result<Coverage> coverage() override { return checked(source_.coverage()); }
  base::Result<std::string> state_at(Time time) override { return checked(source_.state_at(time)); }

 private:
  template <typename T>
  base::Result<T> checked(base::Result<T> result) {
    if (result || !paths_) return result;
    return report_damage(*paths_, result.error());
  }

  std::unique_ptr<Database> database_;
  std::optional<Paths> paths_;
  DatabaseSource source_;
};

class RecorderSource : public Source {
 public:
  explicit RecorderSource(process::UniqueFd fd) : fd_(std::move(fd)) {}

  base::Result<std::vector<Event>> events(const Selection& selection) override {
    std::vector<Event> events;
    ask::Events request{selection.begin, selection.end, selection.subset, selection.newest};
    for (bool more = true; more && events.size() < selection.limit;) {
      const auto reply = call(request);
      if (!reply) return reply.error();
      for (const Record& record : reply->records) {
        auto event = to_event(record.position, record.body);
        if (event && events.size() < selection.limit) events.push_back(std::move(*event));
      }
      more = reply->more;
      if (selection.newest) {
        request.end = reply->last;
      } else {
        request.begin = reply->last.next();
      }
    }
    if (selection.newest) std::ranges::reverse(events);
    return events;
  }

  base::Result<Coverage> coverage() override {
    auto reply = call(ask::Periods{});
    if (!reply) return reply.error();
    return std::move(reply->periods);
  }

  base::Result<std::string> state_at(Time time) override {
    auto reply = call(ask::State{time});
    if (!reply) return reply.error();
    return std::move(reply->text);
  }

 private:
  base::Result<ask::Reply> call(const ask::Request& request) {
    const auto bytes = exchange(fd_.get(), encode(request), kAnswerLimit);
    if (!bytes) return bytes.error();
    auto reply = decode<ask::Reply>(*bytes);
    if (!reply || reply->error == 0) return reply;
    return {base::errc_from_legacy(static_cast<int>(reply->error)), reply->text};
  }

  process::UniqueFd fd_;
};

base::Result<std::unique_ptr<Source>> ask_recorder(const Paths& paths) {
  auto fd = connect_to(paths.query_socket());
  if (fd) return std::unique_ptr<Source>(std::make_unique<RecorderSource>(std::move(*fd)));
  if (fd.error().code == Errc::kPermission) {
    return {Errc::kPermission, "only root and members of the group haclient may read the history"};
  }
  return {Errc::kNotConnected,
          "the recorder does not run on this node; only root can read the history without it"};
}

}  // namespace

base::Result<std::unique_ptr<Source>> open_source(const Paths& paths) {
  auto database = Database::open(paths.database(), Database::Mode::kRead);
  // On a full disk, SQLite cannot create the index that readers share with a writer.
  if (!database &&
      (database.error().code == Errc::kIo || database.error().code == Errc::kNoSpace)) {
    database = Database::open(paths.database(), Database::Mode::kReadIdle);
  }
  if (database) {
    return std::unique_ptr<Source>(std::make_unique<FileSource>(std::move(*database), paths));
  }
  const base::Error& error = database.error();
  if (error.code == Errc::kPermission) return ask_recorder(paths);
  if (error.code != Errc::kNoSuchFile) return report_damage(paths, error);
  return {error.code, base::cat("this node has no history yet (", error.message, ")")};
}

base::Result<std::unique_ptr<Source>> open_file(const std::string& file) {
  auto database = Database::open(file, Database::Mode::kReadIdle);
  if (!database) return database.error();
  return std::unique_ptr<Source>(std::make_unique<FileSource>(std::move(*database), std::nullopt));
}

}  // namespace systole::history
