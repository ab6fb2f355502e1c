#include "crmd/shell/history/event_maker.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lib/base/strings.h"
#include "lib/cib/document.h"

namespace systole::crmd {
namespace {

/// A message takes this long only if the ring is broken or a controller hangs.
constexpr Milliseconds kLongWait = std::chrono::seconds(1);

}  // namespace

EventMaker::EventMaker(const Controller& controller, NodeNumber self, std::string self_name)
    : controller_(controller), self_(self), self_name_(std::move(self_name)) {}

void EventMaker::begin_step(const Now& now) {
  now_ = now;
  began_synchronized_ = controller_.synchronized();
}

std::optional<history::Record> EventMaker::end_step() {
  const bool told_of_members = std::exchange(told_of_members_, false);
  const xml::Element cib = controller_.document().root();
  // A controller that goes on from a checkpoint has not seen its predecessor lose the quorum.
  if (!std::exchange(has_stepped_, true) && cib.attribute("have-quorum") == "0") {
    told_of_lost_quorum_ = static_cast<bool>(cib.first_child("status").first_child("node_state"));
  }
  if (!controller_.synchronized()) return std::nullopt;
  had_quorum_ = cib.attribute("have-quorum") == "1";
  if (!had_quorum_ || !std::exchange(told_of_lost_quorum_, false) || told_of_members) return {};
  // The other nodes have not missed this one, so for them nothing has changed.
  history::QuorumChange change{true, {}};
  for (const xml::Element node : cib.first_child("status").children("node_state")) {
    if (node.attribute("crmd") == "online")
      change.members.emplace_back(node.attribute_or("uname", ""));
  }
  return make_local("quorum", std::move(change), now_);
}

std::vector<history::Record> EventMaker::make(history::Event event) {
  // The core dates an event back if its message has waited, but the order of the stream stands.
  Milliseconds age = history::Time(now_.wall) - event.time;
  if (previous_) age = std::min(age, now_.steady - previous_->steady);
  if (event.as<history::Decision>() != nullptr) age = {};
  event.time = history::Time(now_.wall - age);
  if (event.as<history::Decision>() != nullptr) return make_decision(std::move(event));
  // The core reports every partition without quorum, also that of a node that starts alone.
  const auto* quorum = event.as<history::QuorumChange>();
  if (quorum != nullptr && !quorum->quorate && !had_quorum_) return {};
  if (quorum != nullptr) told_of_lost_quorum_ = !quorum->quorate;
  told_of_members_ = told_of_members_ || event.as<history::NodeChange>() != nullptr;
  causes_.observe(event, is_dc(), now_.steady);
  const Milliseconds steady = now_.steady - age;
  // The kept record of such an event is another node's, and may have quite a different time: that
  // node may misjudge the wait, and a DC that hangs records the changes of that time afterwards.
  const bool is_uncertain = age > kLongWait || event.as<history::ConfigurationChange>() != nullptr;
  const bool is_link = !may_be_older_elsewhere(event) && (is_dc() || !is_uncertain);
  history::Record record = finish(std::move(event), steady);
  // Readers of the significant events must find the whole chain.
  if (record.subset != history::Subset::kAll) {
    if (!is_first_record(record.position.id)) return {};
    if (is_link) previous_ = Mark{record.position.id, steady};
  }
  return {std::move(record)};
}

/// A message that has waited for the end of a round may have been applied seconds earlier in
/// another partition. The history keeps that record, which would date all later events of this one
/// too early.
bool EventMaker::may_be_older_elsewhere(const history::Event& event) const {
  return !began_synchronized_ && (event.as<history::Action>() != nullptr ||
                                  event.as<history::ConfigurationChange>() != nullptr);
}

/// A message that is sent again gives its event again. That record could replace the first one, and
/// its link would then lead back to itself and cut the chain.
bool EventMaker::is_first_record(history::EventId id) {
  constexpr std::size_t kRemembered = 256;
  if (std::ranges::find(recent_, id) != recent_.end()) return false;
  if (recent_.size() == kRemembered) recent_.pop_front();
  recent_.push_back(id);
  return true;
}

history::Record EventMaker::make(const event::FenceObserved& fencing) {
  // One partition may give up a fencing that another one completes. Each outcome has consequences,
  // so neither record may replace the other.
  history::Event event{
      history::event_id(base::cat("fencing ", fencing.id, fencing.succeeded ? "" : " failed")),
      history::Time(now_.wall),
      {},
      history::Fencing{fencing.target, fencing.action, fencing.executor, fencing.origin,
                       fencing.client, fencing.succeeded, fencing.reason, fencing.sudo_user}};
  causes_.observe(event, is_dc(), now_.steady);
  return finish(std::move(event), now_.steady);
}

history::Record EventMaker::make_local(std::string_view key, history::Details details,
                                       const Now& now) const {
  const history::EventId id =
      history::event_id(base::cat(self_name_, " ", now.wall.count(), " ", key));
  return finish({id, history::Time(now.wall), {}, std::move(details)}, now.steady);
}

std::vector<history::Record> EventMaker::make_decision(history::Event event) {
  auto& decision = std::get<history::Decision>(event.details);
  decision.dc = self_name_;
  decision.steps = std::exchange(steps_, {});
  decision.duration = std::max(now_.steady - plan_requested_, Milliseconds(1));
  std::vector<history::Record> records;
  for (history::Event& each :
       causes_.decide(std::move(event), std::exchange(waiting_, {}), plan_requested_)) {
    auto* notice = std::get_if<history::Notice>(&each.details);
    if (notice != nullptr && !notice->node.empty()) {
      notice->node = node_name(notice->node);
      notice->text += notice->node;
    }
    const Milliseconds age = history::Time(now_.wall) - each.time;
    records.push_back(finish(std::move(each), now_.steady - age));
  }
  return records;
}

history::Record EventMaker::finish(history::Event event, Milliseconds steady) const {
  if (previous_) {
    event.previous = previous_->id;
    event.elapsed = steady - previous_->steady;
    if (event.elapsed < Milliseconds()) event.time -= std::exchange(event.elapsed, {});
  }
  return history::to_record(event, is_dc());
}

void EventMaker::note_patch(const std::string& patchset) {
  if (is_dc()) causes_.note_patch(patchset, controller_.document().root());
}

void EventMaker::note_steps(std::vector<history::DecisionStep> steps,
                            std::vector<std::string> waiting) {
  steps_ = std::move(steps);
  waiting_ = std::move(waiting);
}

std::string EventMaker::node_name(const std::string& id) const {
  const xml::Element status = controller_.document().root().first_child("status");
  const xml::Element node = status ? status.first_child("node_state", id) : xml::Element();
  return node ? std::string(node.attribute_or("uname", id)) : id;
}

}  // namespace systole::crmd
