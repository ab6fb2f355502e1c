#include "crmd/shell/problems/problem_watch.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "crmd/facts/source.h"
#include "crmd/shell/host/own_attributes.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/model/announced_problems.h"
#include "lib/process/file.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kShortestReviewPause{500};
/// A certificate comes near its end without any change of the CIB.
constexpr Milliseconds kLongestReviewPause = std::chrono::hours(1);

struct ReviewedStatus {
  std::shared_ptr<const policy::view::View> view{};  ///< null for an invalid CIB
  Milliseconds valid_for = kLongestReviewPause;
};

ReviewedStatus read_reviewed_status(const std::string& text) {
  const facts::Source source;
  const auto cib = xml::Document::parse(text, {.max_bytes = text.size()});
  const auto snapshot = cib ? source.read_snapshot(cib->root(), false) : cib.error();
  // The planner logs the same error.
  if (!snapshot) return {};
  const policy::Plan plan = policy::plan(*snapshot);
  ReviewedStatus status{std::make_shared<const policy::view::View>(
      facts::status_view(plan, cib->root(), false, {}, source.corosync_file()))};
  const std::chrono::seconds left(plan.status->next_change.when().value_or(0) - snapshot->now);
  if (left.count() > 0 && left < std::chrono::floor<std::chrono::seconds>(status.valid_for))
    status.valid_for = left;
  return status;
}

Milliseconds review_clock() {
  return std::chrono::floor<Milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
}

std::string announced_on(xml::Element cib, NodeNumber node) {
  const cib::Values values = transient_attributes(cib, base::cat(node.value()));
  const auto found = values.find(std::string(model::kAnnouncedAttribute));
  return found == values.end() ? std::string() : std::string(found->second);
}

}  // namespace

ProblemWatch::ProblemWatch(Context context)
    : context_(std::move(context)), pause_(kShortestReviewPause) {
  // On Linux, each thread has its own nice value.
  reviews_.submit([] { (void)setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()), 10); });
}

void ProblemWatch::start() {
  const auto text = process::read_file(context_.file);
  if (text) announced_ = problems::parse_announcements(*text);
  saved_ = problems::announcements_value(announced_);
  may_save_ = !text || !problems::is_of_other_version(*text);
  if (!may_save_) {
    base::log(base::LogLevel::kWarning, context_.file, " is from a later release, ignoring");
  } else if (!text && text.error().code != base::Errc::kNoSuchFile) {
    base::log(base::LogLevel::kWarning, text.error().message, ", ignoring");
  }
  note_change();
}

void ProblemWatch::note_change(std::string_view patchset) {
  // The attribute goes with its node, which may be lost before the timer fires.
  if (patchset.find(model::kAnnouncedAttribute) != std::string_view::npos) absorb();
  last_change_ = review_clock();
  if (!timer_.pending()) timer_ = context_.loop.call_after(pause_, [this] { on_timer(); });
}

bool ProblemWatch::is_dc() const {
  return context_.controller.synchronized() && context_.controller.coordinator() == context_.self;
}

void ProblemWatch::on_timer() {
  constexpr Milliseconds kCalm{100};
  constexpr int kMostPostponements = 4;
  timer_.cancel();
  // Copying the CIB takes the event loop's time, which a recovery needs.
  const bool is_busy =
      review_clock() - last_change_ < kCalm && postponements_++ < kMostPostponements;
  if (is_busy || is_reviewing_ || !context_.controller.synchronized()) return note_change();
  postponements_ = 0;
  publish();
  if (is_dc()) return begin_review();
  announcer_ = {};
  deadline_.cancel();
}

problems::Announcements ProblemWatch::absorb() {
  problems::Announcements others;
  for (const NodeView& node : context_.controller.nodes()) {
    const std::string value = announced_on(context_.controller.document().root(), node.number);
    merge(problems::parse_announcements(value), node.number == context_.self ? announced_ : others);
  }
  merge(others, announced_);
  drop_old(announced_);
  drop_old(others);
  return others;
}

void ProblemWatch::publish() {
  const problems::Announcements others = absorb();
  const std::string value = problems::announcements_value(announced_);
  if (may_save_ && std::exchange(saved_, value) != value) {
    files_.submit([file = context_.file, value] {
      const auto saved = process::replace_file(file, value + "\n", {.mode = 0600, .sync = true});
      if (!saved) base::log(base::LogLevel::kWarning, saved.error().message, ", ignoring");
    });
  }
  // One current copy in the CIB is enough. A node withdraws only an outdated one, so that two nodes
  // never rely on each other.
  const std::string own = announced_on(context_.controller.document().root(), context_.self);
  const bool is_needed = others != announced_;
  if (own == value || (own.empty() && !is_needed)) return;
  event::AttributeCall call;
  call.request.name = model::kAnnouncedAttribute;
  if (is_needed) call.request.value = value;
  context_.deliver(std::move(call));
}

void ProblemWatch::begin_review() {
  std::string cib = xml::to_string(context_.controller.document().root());
  // A second for each megabyte keeps the reviews of a large, busy cluster cheap.
  pause_ = std::clamp<Milliseconds>(Milliseconds(cib.size() / 1000), kShortestReviewPause,
                                    std::chrono::seconds(10));
  is_reviewing_ = true;
  reviews_.submit([this, cib = std::move(cib), alive = std::weak_ptr(alive_)] {
    context_.loop.post([this, alive, status = read_reviewed_status(cib)] {
      if (!alive.expired()) end_review(status.view.get(), status.valid_for);
    });
  });
}

void ProblemWatch::end_review(const policy::view::View* view, Milliseconds valid_for) {
  is_reviewing_ = false;
  if (!is_dc()) return note_change();
  if (view == nullptr) return;
  const Milliseconds now = review_clock();
  const std::vector<problems::News> news = announcer_.review(*view, now, announced_);
  // If the controller dies in between, an alert is repeated rather than lost.
  for (const problems::News& each : news) announce(*view, each);
  if (!news.empty()) publish();
  if (const auto next = announcer_.next_review()) valid_for = std::min(valid_for, *next - now);
  deadline_ = context_.loop.call_after(valid_for, [this] { note_change(); });
}

void ProblemWatch::announce(const policy::view::View& view, const problems::News& news) {
  using Kind = history::Notice::Kind;
  using policy::view::Node;
  base::log(news.has_ended ? base::LogLevel::kNotice : base::LogLevel::kWarning, news.text);
  context_.record({news.has_ended ? Kind::kProblemEnded : Kind::kProblem, news.node, news.text,
                   news.unavailable});
  if (news.task.empty()) return;
  // Alert agents expect a node in every event.
  const auto node = news.node.empty()
                        ? std::ranges::find(view.nodes, base::cat(context_.self.value()), &Node::id)
                        : std::ranges::find(view.nodes, news.node, &Node::name);
  const bool exists = node != view.nodes.end();
  context_.alert({exists ? node->name : news.node, exists ? node->id : "", news.task, news.text});
}

}  // namespace systole::crmd
