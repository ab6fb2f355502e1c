#include "crmd/shell/warnings/node_warnings.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/model/readiness.h"
#include "lib/text/time_text.h"

namespace systole::crmd {

NodeWarnings::NodeWarnings(Context context)
    : context_(std::move(context)),
      clocks_(
          context_.loop, [this](NodeNumber node) { return name_of(node); }, [this] { publish(); }) {
}

void NodeWarnings::start() {
  if (const auto started = clocks_.start(context_.cluster); !started) {
    base::log(base::LogLevel::kWarning,
              "Cannot compare the clocks of the nodes: ", started.error().message, ", ignoring");
  }
  note_change();
}

void NodeWarnings::note_change() {
  if (review_.pending()) return;
  review_ = context_.loop.call_after(std::chrono::seconds(1), [this] {
    review_.cancel();
    if (context_.controller.synchronized() && !std::exchange(observes_, true)) observe();
    publish();
  });
}

void NodeWarnings::observe() {
  // A controller that was restarted goes on from what its predecessor found.
  links_ = model::parse_links_value(shown(model::kLinksAttribute));
  disk_ = model::parse_disk_value(shown(model::kDiskAttribute));
  readiness_ = shown(model::kReadinessAttribute);
  const auto on_loop = [&loop = context_.loop, alive = std::weak_ptr(alive_)](auto handle) {
    return [&loop, alive, handle](const auto&... values) {
      loop.post([alive, handle, values...] {
        if (!alive.expired()) handle(values...);
      });
    };
  };
  const auto failed = [](const base::Error& error) {
    base::log(base::LogLevel::kWarning, "Cannot watch Corosync's links and token: ", error.message,
              ", ignoring");
  };
  auto observer = Observer::start(
      context_.folders, context_.run, disk_,
      {.links = on_loop([this](const std::vector<LinkState>& states) { on_links(states); }),
       .silence = on_loop([this](const Silence& silence) { on_silence(silence); }),
       .disk = on_loop([this](const std::optional<model::LowDisk>& disk) { on_disk(disk); }),
       .impairments = on_loop([this](const ImpairmentNews& news) { on_impairments(news); }),
       .readiness = on_loop([this](const std::string& report) {
         readiness_ = report;
         publish();
       }),
       .followed = on_loop([this](const std::string& text) {
         context_.history.record(history::Notice{history::Notice::Kind::kFollowed,
                                                 context_.cluster.local_name(), text});
       }),
       .clock_jumped = on_loop([this] { clocks_.note_jump(); }),
       .failed = on_loop(failed)});
  if (!observer) {
    retry_ = context_.loop.call_after(std::chrono::minutes(1), [this] { observe(); });
    return failed(observer.error());
  }
  observer_ = *std::move(observer);
}

void NodeWarnings::on_links(const std::vector<LinkState>& states) {
  const std::int64_t now = alert_time_now().seconds;
  // A link that is no longer configured is dropped without an announcement.
  const std::vector<model::DownLink> before = std::exchange(links_, {});
  for (const LinkState& state : states) {
    const model::DownLink link{name_of(state.peer), state.link, now};
    const auto known = std::ranges::find_if(before, [&](const model::DownLink& each) {
      return each.peer == link.peer && each.link == link.link;
    });
    const bool is_first = state.verdict != LinkState::Verdict::kUnknown &&
                          judged_links_.emplace(link.peer, link.link).second;
    if (known == before.end()) {
      // The history may have it as down since before this node was restarted.
      if (is_first && state.verdict == LinkState::Verdict::kUp &&
          std::ranges::count(states, state.peer, &LinkState::peer) > 1) {
        context_.history.record(
            history::LinkChange{context_.cluster.local_name(), link.peer, link.link, true});
      }
      if (state.verdict != LinkState::Verdict::kDown) continue;
      links_.push_back(link);
      announce(link, false);
    } else if (state.verdict == LinkState::Verdict::kUp) {
      announce(link, true);
    } else {
      links_.push_back(*known);
    }
  }
  publish();
}

void NodeWarnings::announce(const model::DownLink& link, bool up) {
  const std::string& self = context_.cluster.local_name();
  const std::string text = base::cat("Corosync link ", link.link, " from ", self, " to ", link.peer,
                                     up ? " is up again" : " is down");
  base::log(up ? base::LogLevel::kNotice : base::LogLevel::kWarning, text);
  context_.history.record(history::LinkChange{self, link.peer, link.link, up});
  context_.alert({.node = self,
                  .node_id = std::to_string(context_.cluster.local_node().value()),
                  .peer = link.peer,
                  .link = link.link,
                  .up = up,
                  .description = text});
}

void NodeWarnings::on_silence(const Silence& silence) {
  using Kind = history::NearMiss::Kind;
  base::log(base::LogLevel::kWarning, "Near miss: Corosync's token was missing for at least ",
            text::duration_text(silence.length),
            silence.paused ? " because Corosync was not scheduled" : "", "; after ",
            text::duration_text(silence.limit), " a node is considered lost");
  context_.history.record(
      history::NearMiss{silence.paused ? Kind::kSchedulingPause : Kind::kTokenDelay,
                        context_.cluster.local_name(), silence.length, silence.limit});
}

void NodeWarnings::on_disk(std::optional<model::LowDisk> disk) {
  disk_ = std::move(disk);
  if (disk_) {
    base::log(base::LogLevel::kWarning, "The disk is nearly full: less than ", disk_->below_mib,
              " MiB are free for ", disk_->path);
  }
  publish();
}

void NodeWarnings::on_impairments(const ImpairmentNews& news) {
  const std::string& self = context_.cluster.local_name();
  for (const model::Impairment each : news.to_record) {
    const std::string text = base::cat(self, " is impaired: ", model::impairment_text(each));
    base::log(base::LogLevel::kWarning, "Node ", text);
    context_.history.record_impairment(text);
  }
  impairments_ = news.present;
  publish();
}

void NodeWarnings::publish() {
  if (!observes_ || !context_.controller.synchronized()) return note_change();
  for (const auto& [name, value] :
       {std::pair(model::kLinksAttribute, model::links_value(links_)),
        std::pair(model::kDiskAttribute, model::disk_value(disk_)),
        std::pair(model::kImpairmentsAttribute, model::impairments_value(impairments_)),
        std::pair(model::kReadinessAttribute, readiness_),
        std::pair(model::kClocksAttribute, model::clocks_value(clocks_.offsets()))}) {
    if (shown(name) == value) continue;
    event::AttributeCall call;
    call.request.name = name;
    if (!value.empty()) call.request.value = value;
    context_.deliver(std::move(call));
  }
}

std::string NodeWarnings::shown(std::string_view attribute) const {
  const std::string id = std::to_string(context_.cluster.local_node().value());
  xml::Element at = context_.controller.document().root().first_child("status");
  if (at) at = at.first_child("node_state", id);
  if (at) at = at.first_child("transient_attributes");
  if (at) at = at.first_child("instance_attributes", base::cat("status-", id));
  if (!at) return {};
  for (const xml::Element pair : at.children("nvpair")) {
    if (pair.attribute("name") == attribute) return std::string(pair.attribute_or("value", ""));
  }
  return {};
}

std::string NodeWarnings::name_of(NodeNumber node) const {
  for (const NodeView& known : context_.controller.nodes()) {
    if (known.number == node && !known.name.empty()) return known.name;
  }
  return std::to_string(node.value());
}

}  // namespace systole::crmd
