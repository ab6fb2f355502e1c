#include "crmd/shell/warnings/clock_check.h"

#include <algorithm>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kClockGroup = "systole-clock";
/// A recovery needs the network first.
constexpr std::chrono::seconds kAskAfterChange{5};
constexpr std::chrono::seconds kAnswerTime{5};
constexpr std::chrono::seconds kAskAgainIfWrong{60};
constexpr std::chrono::seconds kAskAgain{600};
/// About the year 6400. Sums of such times cannot overflow.
constexpr std::uint64_t kLatestClock = std::uint64_t{1} << 47U;

std::chrono::milliseconds wall_milliseconds() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
}

}  // namespace

ClockCheck::ClockCheck(daemon::EventLoop& loop, NameOf name_of, std::function<void()> changed)
    : loop_(loop), name_of_(std::move(name_of)), changed_(std::move(changed)) {}

base::Result<void> ClockCheck::start(cluster::Cluster& cluster) {
  self_ = cluster.local_node();
  auto group = cluster.join(
      kClockGroup,
      {.on_view = [this](const cluster::View& view) { on_view(view); },
       .on_message = [this](const cluster::Member& sender,
                            const std::string& text) { on_message(sender.node, text); }});
  if (!group) return group.error();
  group_ = *std::move(group);
  return {};
}

void ClockCheck::note_jump() {
  send("1 set");
}

void ClockCheck::send(std::string text) {
  if (!group_) return;
  if (const auto sent = group_->multicast(std::move(text)); !sent) {
    base::log(base::LogLevel::kWarning,
              "Cannot compare the clocks of the nodes: ", sent.error().message, ", ignoring");
  }
}

void ClockCheck::on_view(const cluster::View& view) {
  members_ = view.members.size();
  asks_ = members_ > 1 && view.members.front().node == self_;
  if (asks_) return ask_after(kAskAfterChange);
  timer_.cancel();
  round_.clear();
  if (!std::exchange(offsets_, {}).empty()) changed_();
}

void ClockCheck::ask_after(std::chrono::seconds delay) {
  round_.clear();
  timer_ = loop_.call_after(delay, [this] { ask(); });
}

void ClockCheck::ask() {
  asked_at_ = std::chrono::steady_clock::now();
  asked_wall_ = wall_milliseconds();
  round_ = base::cat(self_.value(), "-", asked_at_.time_since_epoch().count());
  readings_ = {{.node = name_of_(self_)}};
  timer_ = loop_.call_after(kAnswerTime, [this] { conclude(); });
  send(base::cat("1 ask ", round_));
}

void ClockCheck::on_message(base::NodeNumber sender, std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " ");
  if (words.size() < 2 || words[0] != "1") return;
  if (words[1] == "set" && asks_) return ask_after(std::chrono::seconds(1));
  if (sender == self_ || words.size() < 3) return;
  if (words[1] == "ask")
    return send(base::cat("1 time ", words[2], " ", wall_milliseconds().count()));
  if (words[1] != "time" || words.size() < 4 || words[2] != round_) return;
  const auto clock = base::parse_integer<std::uint64_t>(words[3]);
  if (!clock || *clock > kLatestClock) return;
  // The peer read its clock between the question and the answer.
  const auto half = std::chrono::ceil<std::chrono::milliseconds>(
      (std::chrono::steady_clock::now() - asked_at_) / 2);
  readings_.push_back(
      {name_of_(sender), std::chrono::milliseconds(*clock) - asked_wall_ - half, half});
  if (readings_.size() >= members_) conclude();
}

void ClockCheck::conclude() {
  const bool is_precise =
      readings_.size() >= members_ && std::ranges::all_of(readings_, [](const ClockReading& each) {
        return each.error < std::chrono::milliseconds(25);
      });
  std::vector<model::ClockOffset> offsets = find_clock_offsets(readings_, offsets_);
  ask_after(is_precise && offsets.empty() ? kAskAgain : kAskAgainIfWrong);
  if (offsets == offsets_) return;
  offsets_ = std::move(offsets);
  changed_();
}

}  // namespace systole::crmd
