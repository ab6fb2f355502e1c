#include "agents/native/mirror/watcher/count_exchange.h"

#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "agents/native/mirror/disk/memory.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/witness/state_folder.h"

namespace systole::mirror {
namespace {

constexpr Seconds kExchangeInterval{2};
/// The cluster forgets the attribute when it stops on this node.
constexpr Seconds kRepublishInterval{30};
constexpr Seconds kCountFileInterval{2};

}  // namespace

struct CountExchange::Shared {
  std::string path;
  bool is_foreign = false;  ///< the file is from a later release, and is left untouched
  std::mutex mutex;
  std::condition_variable has_work;
  std::optional<WriteCount> stored;
  std::optional<WriteCount> wanted;  ///< set until the thread has tried to store it

  [[noreturn]] void run() {
    for (bool has_failed = false;;) {
      std::unique_lock lock(mutex);
      has_work.wait_for(lock, kCountFileInterval, [this] { return wanted.has_value(); });
      const std::optional<WriteCount> next = wanted;
      const bool had_file = stored.has_value();
      lock.unlock();
      // The agent deletes the file when another disk becomes the copy.
      const bool is_deleted = had_file && access(path.c_str(), F_OK) != 0 && errno == ENOENT;
      base::Result<void> done;
      if (next && !is_deleted) done = witness::store_state(path, to_text(*next) + "\n");
      if (next && !std::exchange(has_failed, !done) && !done)
        base::log(base::LogLevel::kError, done.error().message);
      lock.lock();
      if (is_deleted || (next && done)) stored = is_deleted ? std::nullopt : next;
      if (next || is_deleted) wanted.reset();
    }
  }
};

CountExchange::CountExchange(const std::string& mirror, std::string peer)
    : attribute_(base::cat(kWriteCountPrefix, mirror)),
      peer_(std::move(peer)),
      shared_(std::make_shared<Shared>()) {
  shared_->path = count_path(mirror);
  const auto content = process::read_file(shared_->path);
  const std::string text = content.value_or("");
  shared_->stored = parse_write_count(text);
  shared_->is_foreign = text.starts_with("systole-mirror-count-") &&
                        !text.starts_with(base::split(to_text(WriteCount()), " ").front());
  if (shared_->is_foreign) {
    base::log(base::LogLevel::kError, shared_->path, " has a later format, ignoring");
  } else if (!shared_->stored && access(shared_->path.c_str(), F_OK) == 0) {
    base::log(base::LogLevel::kError,
              content ? shared_->path + " is damaged" : content.error().message,
              "; this copy does not take over alone until it has been in sync again");
  }
  std::thread([shared = shared_] { shared->run(); }).detach();
}

WriteCounts CountExchange::observe(Milliseconds now, bool is_peer_online, bool is_urgent) {
  std::unique_lock lock(shared_->mutex);
  const std::optional<WriteCount> own = observed_ = shared_->stored;
  lock.unlock();
  if (!is_peer_online) {
    peer_count_.reset();
    next_exchange_ = next_publication_ = {};
  } else if (is_urgent || now >= next_exchange_ || own != published_) {
    next_exchange_ = now + kExchangeInterval;
    const base::Result<void> done = exchange(own, now);
    if (!done) client_.reset();
    if (!std::exchange(has_failed_, !done) && !done) {
      base::log(base::LogLevel::kWarning, "cannot compare the write counts with ", peer_,
                ", so a snapshot can go unnoticed: ", done.error().message);
    }
  }
  return {own, peer_count_};
}

base::Result<void> CountExchange::exchange(const std::optional<WriteCount>& own, Milliseconds now) {
  if (!client_) {
    auto connected = client::AttributeClient::connect("systole-mirror");
    if (!connected) return connected.error();
    client_ = *std::move(connected);
    next_publication_ = {};
  }
  if (own != published_ || now >= next_publication_) {
    auto sent = client_->update({.name = attribute_,
                                 .value = own ? std::optional(to_text(*own)) : std::nullopt,
                                 .is_private = true});
    if (!sent) return sent;
    published_ = own;
    next_publication_ = now + kRepublishInterval;
  }
  const auto values = client_->query(attribute_, peer_);
  if (!values && values.error().code != base::Errc::kNotFound) return values.error();
  const bool has_value = values && !values->empty();
  peer_count_ = parse_write_count(has_value ? values->front().value.value_or("") : "");
  return {};
}

void CountExchange::store(const std::optional<WriteCount>& wanted) {
  const std::lock_guard lock(shared_->mutex);
  if (!wanted || wanted == shared_->stored || shared_->wanted || shared_->is_foreign) return;
  // A decision from before the last write would lower the count, which looks like a snapshot.
  if (shared_->stored != observed_) return;
  shared_->wanted = wanted;
  shared_->has_work.notify_one();
}

}  // namespace systole::mirror
