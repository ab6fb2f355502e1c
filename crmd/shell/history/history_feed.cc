#include "crmd/shell/history/history_feed.h"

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
    : loop_(loop), controller_(controller), self_(self), self_name_(std::move(self_name)) {}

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
  history::Event& event = record.event;
  if (event.as<history::Decision>() != nullptr) return record_decision(std::move(event));
  // The core reports every partition without quorum, also that of a node that starts alone.
  const auto* quorum = event.as<history::QuorumChange>();
  if (quorum != nullptr && !quorum->quorate && !had_quorum_) return;
  causes_.observe(event, is_dc(), history::current_time());
  send(event, std::move(record.patchset));
}

void HistoryFeed::record_decision(history::Event event) {
  auto& decision = std::get<history::Decision>(event.details);
  decision.dc = self_name_;
  decision.steps = std::exchange(steps_, {});
  decision.duration =
      std::chrono::ceil<Milliseconds>(std::chrono::steady_clock::now() - plan_requested_);
  std::vector<history::Event> events =
      causes_.decide(std::move(event), std::exchange(waiting_, {}));
  for (history::Event& each : events) {
    auto* notice = std::get_if<Notice>(&each.details);
    if (notice != nullptr && !notice->node.empty()) {
      notice->node = node_name(notice->node);
      notice->text += notice->node;
    }
    send(each);
  }
  // Only this node knows the decision, and the plan may be the last thing that it does.
  if (!events.empty()) server_->hurry();
}

void HistoryFeed::record(const event::FenceObserved& fencing) {
  record(effect::Record{
      {history::event_id(base::cat("fencing ", fencing.id)),
       history::current_time(),
       {},
       history::Fencing{fencing.target, fencing.action, fencing.executor, fencing.origin,
                        fencing.client, fencing.succeeded, fencing.reason}}});
}

void HistoryFeed::record(const ConfigurationAlert& alert) {
  if (!server_) return;
  Notice::Kind kind = Notice::Kind::kConflict;
  if (alert.task == "disk-failed") kind = Notice::Kind::kDiskFailed;
  if (alert.task == "disk-recovered") kind = Notice::Kind::kDiskRecovered;
  const history::Time now = history::current_time();
  const std::string key =
      base::cat(alert.node, " ", now.time_since_epoch().count(), " ", alert.description);
  send({history::event_id(key), now, {}, Notice{kind, alert.node, alert.description}});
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
    send(event);
  }
}

void HistoryFeed::note_patch(const std::string& patchset) {
  if (!server_) return;
  if (is_dc()) causes_.note_patch(patchset);
  server_->add(history::feed::Patch{patchset});
}

void HistoryFeed::end_step() {
  if (!server_) return;
  if (controller_.synchronized()) {
    had_quorum_ = controller_.document().root().attribute("have-quorum") == "1";
  }
  server_->begin_if_due();
}

void HistoryFeed::send(const history::Event& event, std::string patchset) {
  server_->add(history::feed::NewEvent{history::to_record(event, is_dc()), std::move(patchset)});
}

std::string HistoryFeed::node_name(const std::string& id) const {
  const xml::Element status = controller_.document().root().first_child("status");
  const xml::Element node = status ? status.first_child("node_state", id) : xml::Element();
  return node ? std::string(node.attribute_or("uname", id)) : id;
}

}  // namespace systole::crmd
