#include "crmd/shell/history/history_feed.h"

#include <chrono>
#include <utility>

#include "crmd/shell/identity.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/history/paths.h"

namespace systole::crmd {

using history::Notice;

HistoryFeed::HistoryFeed(daemon::EventLoop& loop, const Controller& controller, NodeNumber self,
                         std::string self_name)
    : loop_(loop),
      controller_(controller),
      self_name_(std::move(self_name)),
      maker_(controller, self, self_name_) {}

void HistoryFeed::start(const std::string& run) {
  const auto snapshot = [this]() -> std::optional<history::feed::Begin> {
    if (!controller_.synchronized()) return std::nullopt;
    return history::feed::Begin{self_name_, controller_.document().xml().compact()};
  };
  const auto seed = random_number();
  if (seed) server_ = std::make_unique<FeedServer>(loop_, snapshot, *seed);
  const base::Result<void> listening =
      seed ? server_->listen(history::Paths{.run = run}.feed_socket()) : seed.error();
  if (listening) return;
  server_.reset();
  base::log(base::LogLevel::kWarning,
            "This node cannot record a history: ", listening.error().message, ", ignoring");
}

void HistoryFeed::record(effect::Record record) {
  if (!server_) return;
  const bool decides = record.event.as<history::Decision>() != nullptr;
  for (history::Record& each : maker_.make(std::move(record.event))) {
    send(std::move(each), std::exchange(record.patchset, {}));
    // Only this node knows the decision, and the plan may be the last thing that it does.
    if (decides) server_->hurry();
  }
}

void HistoryFeed::record(const event::FenceObserved& fencing) {
  if (server_) send(maker_.make(fencing));
}

void HistoryFeed::record(const ConfigurationAlert& alert) {
  // The history has no kind of notice for these alerts, and would show them as conflicts.
  if (!server_ || alert.task.starts_with("failure-")) return;
  Notice::Kind kind = Notice::Kind::kConflict;
  if (alert.task == "disk-failed") kind = Notice::Kind::kDiskFailed;
  if (alert.task == "disk-recovered") kind = Notice::Kind::kDiskRecovered;
  if (alert.task == "interlock-refusal") kind = Notice::Kind::kInterlockRefusal;
  if (alert.task == "interlock-warning") kind = Notice::Kind::kInterlockWarning;
  if (alert.task == "claim-released") kind = Notice::Kind::kClaimReleased;
  record_local(alert.description, Notice{kind, alert.node, alert.description});
}

void HistoryFeed::record(const model::FenceTest& test) {
  if (!server_) return;
  for (const model::FenceTestTarget& target : test.targets) {
    history::FenceTest details{target.name, test.origin, std::string(target.verdict_name()),
                               target.can_be_fenced()};
    for (const model::FencePath& path : target.paths) {
      details.paths.push_back({path.executor, path.device, std::string(path.result_name()),
                               path.duration, path.reason});
    }
    const history::Event event{
        history::event_id(base::cat("fence test ", test.id, " ", target.name)),
        history::Time(Milliseconds(test.time_ms)),
        {},
        std::move(details)};
    send(history::to_record(event, maker_.is_dc()));
  }
}

void HistoryFeed::record(history::LinkChange change) {
  const std::string key = base::cat("link ", change.link, " ", change.peer, change.up ? "+" : "-");
  record_local(key, std::move(change));
}

void HistoryFeed::record(history::NearMiss miss) {
  const std::string key =
      base::cat("near miss ", static_cast<int>(miss.kind), " ", miss.silence.count());
  record_local(key, std::move(miss));
}

void HistoryFeed::record(Notice notice) {
  const std::string key = notice.text;
  record_local(key, std::move(notice));
}

void HistoryFeed::record_impairment(const std::string& text) {
  record_local(text, Notice{Notice::Kind::kImpairment, self_name_, text});
}

void HistoryFeed::record_local(std::string_view key, history::Details details) {
  if (!server_) return;
  const Now now{.steady = std::chrono::floor<Milliseconds>(
                    std::chrono::steady_clock::now().time_since_epoch()),
                .wall = history::current_time().time_since_epoch()};
  send(maker_.make_local(key, std::move(details), now));
  // No other node has this event, so it must not wait for a batch.
  server_->hurry();
}

void HistoryFeed::note_patch(const std::string& patchset) {
  if (!server_) return;
  maker_.note_patch(patchset);
  server_->add(history::feed::Patch{patchset});
}

void HistoryFeed::end_step() {
  if (!server_) return;
  if (auto record = maker_.end_step()) send(*std::move(record));
  server_->begin_if_due();
}

void HistoryFeed::send(history::Record record, std::string patchset) {
  server_->add(history::feed::NewEvent{std::move(record), std::move(patchset)});
}

}  // namespace systole::crmd
