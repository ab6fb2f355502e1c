#include "crmd/recorder/feed_client.h"

#include <utility>

namespace systole::recorder {
namespace {

constexpr std::chrono::milliseconds kRetryDelay{250};
/// Long enough to read the rest of a batch, which then takes one transaction.
constexpr std::chrono::milliseconds kDeliveryDelay{2};
constexpr std::size_t kBatchBytesMax = std::size_t{1} << 20U;

}  // namespace

void FeedClient::connect() {
  if (auto fd = history::connect_to(path_)) {
    auto socket = history::FrameSocket::attach(
        loop_, std::move(*fd),
        {.on_message = [this](std::string_view bytes) { on_message(bytes); },
         .on_closed = [this] { on_closed(); }});
    if (socket) {
      socket_ = std::move(*socket);
      return;
    }
  }
  retry_ = loop_.call_after(kRetryDelay, [this] { connect(); });
}

void FeedClient::disconnect() {
  socket_.reset();
  items_ = {};
  item_bytes_ = 0;
  retry_.cancel();
}

void FeedClient::acknowledge(const history::feed::Receipt& receipt) {
  if (socket_) socket_->send(history::encode(receipt));
}

void FeedClient::drain() {
  if (socket_) socket_->read_now();
  deliver();
}

void FeedClient::on_message(std::string_view bytes) {
  // An item of a later release is skipped; the hole in the sequence starts a new stream.
  auto item = history::decode<history::feed::Item>(bytes);
  if (!item) return;
  items_.push_back(std::move(*item));
  item_bytes_ += bytes.size();
  if (item_bytes_ > kBatchBytesMax) {
    deliver();
  } else if (!delivery_.pending()) {
    delivery_ = loop_.call_after(kDeliveryDelay, [this] { deliver(); });
  }
}

void FeedClient::on_closed() {
  socket_.reset();
  retry_ = loop_.call_after(kRetryDelay, [this] { connect(); });
  deliver();
  handlers_.on_lost();
}

void FeedClient::deliver() {
  item_bytes_ = 0;
  const std::vector<history::feed::Item> items = std::exchange(items_, {});
  if (!items.empty()) handlers_.on_items(items);
}

}  // namespace systole::recorder
