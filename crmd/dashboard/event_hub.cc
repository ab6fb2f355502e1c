#include "crmd/dashboard/event_hub.h"

#include <string_view>
#include <utility>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

/// JSON escapes the newlines in its strings, so every newline and its indentation is layout.
std::string one_line(std::string_view json) {
  std::string line;
  line.reserve(json.size());
  bool in_indentation = false;
  for (const char c : json) {
    in_indentation = c == '\n' || (in_indentation && c == ' ');
    if (!in_indentation) line += c;
  }
  return line;
}

std::string event(std::string_view name, std::string_view data) {
  return base::cat("event: ", name, "\ndata: ", data, "\n\n");
}

std::string state_event(const SharedState& state) {
  return state ? event("status", one_line((*state)->status_json))
               : event("unavailable", error_json(state.error().message));
}

}  // namespace

void EventHub::publish(SharedState state) {
  const std::lock_guard lock(mutex_);
  std::swap(state_, state);
  ++state_version_;
  changed_.notify_all();
}

void EventHub::history_changed() {
  const std::lock_guard lock(mutex_);
  ++history_version_;
  changed_.notify_all();
}

void EventHub::what_if_changed() {
  const std::lock_guard lock(mutex_);
  ++what_if_version_;
  changed_.notify_all();
}

void EventHub::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  changed_.notify_all();
}

SharedState EventHub::current() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

Stream EventHub::subscribe(bool with_what_if) {
  const std::lock_guard lock(mutex_);
  Progress sent{.history_version = history_version_,
                .what_if_version = with_what_if ? std::optional(what_if_version_) : std::nullopt,
                .next_ping = std::chrono::steady_clock::now() + ping_interval_};
  return [this, sent]() mutable { return next_events(sent); };
}

std::optional<std::string> EventHub::next_events(Progress& sent) {
  std::unique_lock lock(mutex_);
  changed_.wait_until(lock, sent.next_ping, [&] {
    return closed_ || sent.state_version != state_version_ ||
           sent.history_version != history_version_ ||
           sent.what_if_version.value_or(what_if_version_) != what_if_version_;
  });
  if (closed_) return std::nullopt;
  const bool new_state = std::exchange(sent.state_version, state_version_) != state_version_;
  const bool new_history =
      std::exchange(sent.history_version, history_version_) != history_version_;
  const bool new_what_if =
      sent.what_if_version &&
      std::exchange(*sent.what_if_version, what_if_version_) != what_if_version_;
  const SharedState state = state_;
  lock.unlock();

  std::string events = new_state ? state_event(state) : "";
  if (new_history) events += event("history", "{}");
  if (new_what_if) events += event("what-if", "{}");
  if (const auto now = std::chrono::steady_clock::now(); now >= sent.next_ping) {
    sent.next_ping = now + ping_interval_;
    events += event("ping", "{}");
  }
  return events;
}

}  // namespace systole::crmd::dashboard
