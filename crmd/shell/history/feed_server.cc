#include "crmd/shell/history/feed_server.h"

#include <sys/socket.h>

#include <utility>

#include "lib/base/log.h"

namespace systole::crmd {
namespace {

namespace feed = history::feed;

/// Items are sent in batches, so that the recorder does little during a failover.
constexpr std::chrono::milliseconds kBatchDelay{50};
constexpr std::size_t kSendWindow = std::size_t{256} << 10U;
constexpr std::size_t kReceiptMax = 256;

}  // namespace

FeedServer::FeedServer(daemon::EventLoop& loop, Snapshot snapshot, std::uint64_t seed,
                       std::size_t backlog_max)
    : loop_(loop),
      snapshot_(std::move(snapshot)),
      backlog_max_(backlog_max),
      last_stream_(seed >> 2U) {}

FeedServer::~FeedServer() {
  end_stream();
  send();
}

base::Result<void> FeedServer::listen(const std::string& path) {
  // The feed contains secrets, so only the daemons' own user may connect.
  auto listener = history::listen_at(path, 0600);
  if (!listener) return listener.error();
  listener_ = std::move(*listener);
  auto watch = loop_.watch(listener_.get(), {.readable = true}, [this](auto) { accept(); });
  if (!watch) return watch.error();
  listening_ = std::move(*watch);
  return {};
}

void FeedServer::add(Content content) {
  if (!overflowed_ && backlog_bytes_ > backlog_max_) {
    base::log(base::LogLevel::kWarning,
              "The recorder does not take events; this node's history has a gap until it does");
    end_stream();
    overflowed_ = true;
  }
  // Events stand by themselves, but a patch needs the CIB before it.
  if (overflowed_ || (stream_ == 0 && !std::holds_alternative<feed::NewEvent>(content))) return;
  append(std::move(content));
}

void FeedServer::append(Content content) {
  // A CIB may be larger than the whole backlog, and must not end its own stream.
  const bool counts = !std::holds_alternative<feed::Begin>(content);
  std::string bytes = history::encode(
      feed::Item{stream_, ++sequence_, history::current_time(), std::move(content)});
  const std::size_t cost = counts ? bytes.size() + sizeof(Entry) : 0;
  backlog_bytes_ += cost;
  backlog_.push_back({sequence_, std::move(bytes), cost});
  if (recorder_ && !sending_.pending())
    sending_ = loop_.call_after(kBatchDelay, [this] { send(); });
}

void FeedServer::hurry() {
  if (recorder_) sending_ = loop_.call_after({}, [this] { send(); });
}

void FeedServer::begin_if_due() {
  if (stream_ != 0 || overflowed_) return;
  std::optional<feed::Begin> begin = snapshot_();
  if (!begin) return;
  stream_ = ++last_stream_;
  append(std::move(*begin));
}

void FeedServer::end_stream() {
  if (stream_ != 0) append(feed::End{});
  stream_ = 0;
}

void FeedServer::send() {
  while (recorder_ && sent_ < backlog_.size() && recorder_->waiting_bytes() == 0) {
    while (sent_ < backlog_.size() && recorder_->waiting_bytes() < kSendWindow) {
      recorder_->queue(backlog_[sent_++].bytes);
    }
    recorder_->flush();
  }
}

void FeedServer::accept() {
  process::UniqueFd fd(accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!fd) {
    // Without a free descriptor the listener stays readable, and would keep the loop busy.
    listening_.set_interest({});
    resuming_ = loop_.call_after(std::chrono::seconds(1),
                                 [this] { listening_.set_interest({.readable = true}); });
    return;
  }
  auto socket = history::FrameSocket::attach(
      loop_, std::move(fd),
      {.on_message = [this](std::string_view bytes) { on_receipt(bytes); },
       .on_closed = [this] { recorder_.reset(); },
       .on_drained = [this] { send(); }},
      kReceiptMax);
  if (!socket) return;
  recorder_ = std::move(*socket);
  sent_ = 0;
  add(feed::Resume{});
  send();
}

void FeedServer::on_receipt(std::string_view bytes) {
  const auto receipt = history::decode<feed::Receipt>(bytes);
  if (!receipt) return;
  for (; sent_ > 0 && backlog_.front().sequence <= receipt->sequence; --sent_) {
    backlog_bytes_ -= backlog_.front().cost;
    backlog_.pop_front();
  }
  if (receipt->broken_stream == stream_) end_stream();
  if (backlog_.empty()) overflowed_ = false;
  begin_if_due();
}

}  // namespace systole::crmd
