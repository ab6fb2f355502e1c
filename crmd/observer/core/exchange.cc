#include "crmd/observer/core/exchange.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/readiness.h"

namespace systole::observer {
namespace {

constexpr std::string_view kProfileMessage = "profile-1 ";
constexpr std::string_view kServingMessage = "serving-1 ";

}  // namespace

std::vector<std::string> Exchange::announce(const Profiles& own) {
  std::vector<std::string> messages;
  std::string serving(kServingMessage);
  auto before = std::exchange(sent_, {});
  for (const auto& [service, text] : own) {
    serving += service + " ";
    sent_[service] = std::hash<std::string>()(text);
    if (sent_[service] != before[service])
      messages.push_back(base::cat(kProfileMessage, service, " ", text));
  }
  if (!own.empty() || !before.empty()) messages.push_back(std::move(serving));
  return messages;
}

bool Exchange::receive(base::NodeNumber sender, std::string_view message, Time now) {
  Peer& peer = peers_[sender];
  if (message.starts_with(kProfileMessage)) {
    message.remove_prefix(kProfileMessage.size());
    const std::string service(message.substr(0, message.find(' ')));
    peer.profiles[service] = base::trim(message.substr(service.size()));
    return true;
  }
  if (!message.starts_with(kServingMessage)) return false;
  peer.heard = now;
  const std::vector<std::string_view> services =
      base::split(message.substr(kServingMessage.size()), " ");
  return std::erase_if(peer.profiles, [&](const auto& each) {
           return std::ranges::count(services, each.first) == 0;
         }) > 0;
}

std::string_view Exchange::profile_of(const std::string& service, Time now) const {
  std::string_view newest;
  Time heard = now - model::kReadinessLifetime;
  for (const auto& each : peers_) {
    const auto found = each.second.profiles.find(service);
    if (found == each.second.profiles.end() || each.second.heard < heard) continue;
    newest = found->second;
    heard = each.second.heard;
  }
  return newest;
}

}  // namespace systole::observer
