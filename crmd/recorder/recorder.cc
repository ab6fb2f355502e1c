#include "crmd/recorder/recorder.h"

#include <malloc.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "crmd/recorder/answers.h"
#include "crmd/recorder/storage.h"
#include "lib/base/log.h"

namespace systole::recorder {
namespace {

using base::log;
using base::LogLevel;
using history::current_time;
using std::chrono::milliseconds;

constexpr milliseconds kReopenDelay{3000};
/// A failover usually ends within this time, and a burst of joins leads to one inventory.
constexpr milliseconds kInventoryDelay{1000};
constexpr milliseconds kAnnouncementPause{500};
constexpr milliseconds kRequestPause{20};
constexpr milliseconds kAnswerLimit{10'000};
constexpr milliseconds kSettleDelay{5000};
constexpr std::chrono::hours kAgingInterval{24};

}  // namespace

Recorder::Recorder(daemon::EventLoop& loop, Settings settings)
    : loop_(loop),
      settings_(std::move(settings)),
      feed_(loop, settings_.paths.feed_socket(),
            {.on_items = [this](std::span<const history::feed::Item> items) { on_items(items); },
             .on_lost =
                 [this] {
                   transact([](Store& store) { store.ingestion.interrupt(current_time()); });
                 }}),
      queries_(loop,
               {.answer =
                    [this](const cib::Subject& subject, const history::ask::Request& request) {
                      return answer_query(subject, request);
                    },
                .check =
                    [this] {
                      // A new connection reads the file, and not this one's cached pages.
                      feed_.disconnect();
                      store_.reset();
                      if (auto opened = open(); !opened) fail(opened.error());
                    }}) {}

Recorder::~Recorder() {
  feed_.drain();
  transact([](Store& store) { store.ingestion.interrupt(current_time()); });
}

base::Result<void> Recorder::start() {
  base::Result<void> opened = open();
  if (!opened && opened.error().code == base::Errc::kVersion) return opened;
  if (!opened) fail(opened.error());
  return queries_.listen(settings_.paths.query_socket());
}

base::Result<void> Recorder::open() {
  reopening_.cancel();
  if (auto space = check_free_space(settings_.paths); !space) return space;
  auto opened = open_storage(settings_.paths);
  if (!opened) return opened.error();
  history::Database& database = **opened;
  store_ = std::make_unique<Store>(Store{std::move(*opened),
                                         Ingestion(database, settings_.detection_time),
                                         CatchUp(database, settings_.id, settings_.limits)});
  auto prepared = database.transaction([&] {
    store_->ingestion.interrupt(std::nullopt);
    history::limit_age(database, settings_.limits, current_time());
  });
  if (!prepared) return prepared;
  auto lock = take_lock(settings_.paths.recording_lock());
  if (!lock) return lock.error();
  store_->lock = std::move(*lock);
  if (!std::exchange(last_error_, {}).empty())
    log(LogLevel::kNotice, "Recording the history again");
  feed_.connect();
  schedule_inventory(true);
  schedule_settling();
  return {};
}

bool Recorder::transact(const std::function<void(Store&)>& body) {
  if (!store_) return false;
  base::Result<void> done = check_free_space(settings_.paths);
  if (done) {
    done = store_->database->transaction([&] {
      body(*store_);
      history::limit_size(*store_->database, settings_.limits);
    });
  }
  if (!done) fail(done.error());
  return done.ok();
}

void Recorder::fail(const base::Error& error) {
  feed_.disconnect();
  store_.reset();
  const bool repeated = std::exchange(last_error_, error.message) == error.message;
  const bool rebuilds = error.code == history::kCorrupt && set_aside(settings_.paths, error).ok();
  if (!repeated && !rebuilds) {
    log(LogLevel::kError, "Cannot record the history: ", error.message,
        "; the cluster is not affected, and the recorder keeps trying");
  }
  reopening_ = loop_.call_after(rebuilds && !repeated ? milliseconds() : kReopenDelay, [this] {
    if (auto opened = open(); !opened) fail(opened.error());
  });
}

void Recorder::on_items(std::span<const history::feed::Item> items) {
  Ingestion::Outcome outcome;
  if (!transact([&](Store& store) { outcome = store.ingestion.store(items); })) return;
  announce(std::move(outcome.for_peers));
  feed_.acknowledge(outcome.receipt);
  if (outcome.events_added) queries_.notify();
  if (outcome.members_changed) schedule_inventory(true);
  schedule_settling();
}

/// Each node has its own record of an action, so a stream of those may wait for a while.
void Recorder::announce(std::vector<history::Record> records) {
  const auto is_action = [](const history::Record& record) {
    const auto event = history::to_event(record.position, record.body);
    return event && event->as<history::Action>() != nullptr;
  };
  const bool waits = announcing_.pending() && std::ranges::all_of(records, is_action);
  std::ranges::move(records, std::back_inserter(unannounced_));
  if (waits || unannounced_.empty() || !store_) return;
  settings_.multicast(store_->catch_up.announcement(std::exchange(unannounced_, {})));
  announcing_ = loop_.call_after(kAnnouncementPause, [this] {
    announcing_.cancel();
    announce({});
  });
}

void Recorder::on_peer_message(std::string_view bytes) {
  CatchUp::Outcome outcome;
  if (!transact([&](Store& store) { outcome = store.catch_up.receive(bytes, current_time()); })) {
    return;
  }
  if (outcome.answer) settings_.multicast(std::move(*outcome.answer));
  if (outcome.events_added) queries_.notify();
  if (outcome.inventory_wanted) schedule_inventory(false);
  if (store_->catch_up.has_work()) schedule_request();
  schedule_settling();
}

base::Result<history::ask::Reply> Recorder::answer_query(const cib::Subject& subject,
                                                         const history::ask::Request& request) {
  // A user who was just denied access must not get an answer by the old rules.
  feed_.drain();
  xml::Element cib;
  const auto restore = [&](Store& store) {
    if (!cib::is_exempt(subject.user)) cib = store.ingestion.current_cib();
  };
  if (!transact(restore)) return answer_without_store(subject, request);
  schedule_settling();
  auto reply = answer(*store_->database, true, cib, subject, request);
  if (!reply && reply.error().code == history::kCorrupt) fail(reply.error());
  return reply;
}

base::Result<history::ask::Reply> Recorder::answer_without_store(
    const cib::Subject& subject, const history::ask::Request& request) const {
  const auto database =
      history::Database::open(settings_.paths.database(), history::Database::Mode::kReadIdle);
  if (!database) return {base::Errc::kIo, "the recorder cannot use its database: " + last_error_};
  // The stored CIB is out of date, and might allow what the current one denies.
  std::optional<xml::Document> cib;
  if (!cib::is_exempt(subject.user) && settings_.query_cib) {
    if (auto current = settings_.query_cib()) cib = std::move(*current);
  }
  return answer(**database, false, cib ? cib->root() : xml::Element(), subject, request);
}

void Recorder::schedule_inventory(bool wants_answer) {
  wants_inventories_ = wants_inventories_ || wants_answer;
  if (inventory_.pending()) return;
  inventory_ = loop_.call_after(kInventoryDelay, [this] {
    std::string message;
    const bool wants = std::exchange(wants_inventories_, false);
    if (transact(
            [&](Store& store) { message = store.catch_up.inventory(wants, current_time()); })) {
      settings_.multicast(std::move(message));
    }
  });
}

void Recorder::schedule_request() {
  request_ = loop_.call_after(kRequestPause, [this] {
    std::optional<std::string> message;
    if (!transact([&](Store& store) { message = store.catch_up.next_request(current_time()); }) ||
        !message) {
      return;
    }
    request_ = loop_.call_after(kAnswerLimit, [this] {
      if (!store_) return;
      store_->catch_up.give_up();
      schedule_request();
    });
    settings_.multicast(std::move(*message));
  });
}

void Recorder::schedule_settling() {
  if (!settling_.pending()) settling_ = loop_.call_after(kSettleDelay, [this] { settle(); });
}

void Recorder::settle() {
  const bool ages = !aging_.pending();
  const auto tidy = [&](Store& store) {
    if (store.ingestion.compact()) schedule_settling();
    if (ages) history::limit_age(*store.database, settings_.limits, current_time());
  };
  if (!transact(tidy)) return;
  if (ages) aging_ = loop_.call_after(kAgingInterval, [this] { schedule_settling(); });
  if (auto settled = store_->database->settle(); !settled) fail(settled.error());
  malloc_trim(0);
}

}  // namespace systole::recorder
