#include "agents/native/mirror/watcher/publisher.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/records.h"

namespace systole::mirror {
namespace {

constexpr Seconds kRepeatPause{3};

/// The message comes first, so that the peer has it before the score can cause a promotion.
Attributes named(std::string_view mirror, std::string_view primitive, const Decision& decision,
                 std::string report) {
  return {{base::cat(kPeerMessagePrefix, mirror), to_text(decision.message)},
          {base::cat("master-", primitive), decision.can_serve ? std::string(kPromotionScore) : ""},
          {base::cat(model::kMirrorReportPrefix, mirror), std::move(report)},
          {base::cat(model::kMirrorAttributePrefix, mirror), decision.state}};
}

std::string_view value_in(const cib::Values& values, std::string_view name) {
  const auto found = values.find(name);
  return found == values.end() ? "" : found->second;
}

}  // namespace

Attributes attributes_of(std::string_view mirror, const Settings& settings,
                         const Decision& decision) {
  model::MirrorReport report = decision.report;
  report.peer = settings.peer;
  return named(mirror, settings.primitive, decision, model::to_text(report));
}

Attributes attributes_after_stop(std::string_view mirror, std::string_view primitive) {
  return named(mirror, primitive, {.message = {.has_stopped = true}}, "");
}

bool Publisher::is_shown(const Attributes& wanted, const cib::Values& shown) {
  return std::ranges::all_of(
      wanted, [&](const auto& each) { return value_in(shown, each.first) == each.second; });
}

base::Result<void> Publisher::publish(const Attributes& wanted, const cib::Values& shown,
                                      Milliseconds now) {
  for (const auto& [name, value] : wanted) {
    const auto sent = sent_.find(name);
    if (sent != sent_.end() && sent->second.value == value &&
        (value_in(shown, name) == value || now - sent->second.time < kRepeatPause)) {
      continue;
    }
    if (!client_) {
      auto connected = client::AttributeClient::connect("systole-mirror");
      if (!connected) return connected.error();
      client_ = *std::move(connected);
    }
    auto done = client_->update(
        {.name = name, .value = value.empty() ? std::nullopt : std::optional(value)});
    if (!done) {
      client_.reset();
      return done;
    }
    sent_[name] = {value, now};
  }
  return {};
}

}  // namespace systole::mirror
