#include "crmd/tickler/udp_answers.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <algorithm>
#include <array>
#include <utility>

#include "crmd/tickler/udp_rules.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"

namespace systole::tickler {
namespace {

constexpr std::chrono::seconds kNftTimeout{30};
constexpr std::chrono::seconds kNftRetryDelay{10};

process::Command nft_command(std::string script) {
  return {.argv = {"/usr/sbin/nft", "--file", "-"}, .input = std::move(script)};
}

base::Result<bool> table_has_rules(const std::set<netlink::IpAddress>& addresses) {
  auto socket = netlink::Socket::open(netlink::Protocol::kNetfilter);
  if (!socket) return socket.error();
  netlink::Request request(
      NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETRULE, NLM_F_DUMP,
      nfgenmsg{.nfgen_family = NFPROTO_INET, .version = NFNETLINK_V0, .res_id = 0});
  request.put_string(NFTA_RULE_TABLE, kUdpTable);
  request.put_string(NFTA_RULE_CHAIN, udp_marker_chain(addresses));
  const auto rules = socket->query(request);
  if (!rules) return netlink::failed_to("list the rules of nftables", rules.error());
  return !rules->empty();
}

}  // namespace

void UdpAnswers::follow(const Addresses& configured, const Addresses& held) {
  if (configured == configured_ && held == held_) return;
  for (const netlink::IpAddress& address : held_) {
    if (!held.contains(address)) released_.insert(address);
  }
  configured_ = configured;
  held_ = held;
  if (configured_ != installed_ || !released_.empty()) review();
}

void UdpAnswers::leave() {
  if (installed_.empty() || !held_.empty()) return;
  const auto ended = process::run(nft_command(udp_table_removal()), {.timeout = kNftTimeout});
  if (!ended) warn_(ended.error().message);
}

base::Result<void> UdpAnswers::subscribe() {
  if (watch_.active()) return {};
  constexpr std::array<unsigned, 1> kGroups = {NFNLGRP_NFTABLES};
  auto opened = netlink::Socket::subscribe(netlink::Protocol::kNetfilter, kGroups);
  if (!opened) return opened.error();
  netlink::Socket& events = events_.emplace(*std::move(opened));
  auto watch = loop_.watch(events.fd(), {.readable = true}, [this, &events](daemon::Readiness) {
    const auto news = events.read_notifications();
    if (news) return review();
    watch_.cancel();
    retry_later(news.error().message);
  });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  return {};
}

void UdpAnswers::review() {
  if (is_running_ || retry_.pending()) return;
  if (configured_.empty()) {
    released_.clear();
    if (!installed_.empty()) run_script(udp_table_removal());
    return;
  }
  // Our own scripts cause notifications too, so only the table itself shows that it is gone.
  const base::Result<void> subscribed = subscribe();
  const base::Result<bool> exists = subscribed ? table_has_rules(configured_) : subscribed.error();
  if (!exists) return retry_later(exists.error().message);
  std::string script;
  if (!std::ranges::includes(configured_, installed_)) script = udp_table_removal();
  if (!*exists || configured_ != installed_) script += udp_rules(configured_);
  // Otherwise a program that goes on sending would use an address that another node has.
  for (const netlink::IpAddress& address : released_) {
    if (configured_.contains(address) && !held_.contains(address))
      script += udp_client_removal(address);
  }
  if (script.empty()) return released_.clear();
  run_script(std::move(script));
}

void UdpAnswers::run_script(std::string script) {
  const auto on_end = [this, flushed = released_](const process::Outcome& outcome) {
    is_running_ = false;
    if (outcome.end == process::End::kExited && outcome.code == 0) return review();
    installed_.clear();
    released_.insert(flushed.begin(), flushed.end());
    const std::string text = outcome.err.text();
    retry_later(base::cat("nft failed: ", text.substr(0, text.find('\n'))));
  };
  const auto started =
      runner_.start(nft_command(std::move(script)), {.timeout = kNftTimeout}, on_end);
  if (!started) return retry_later(started.error().message);
  is_running_ = true;
  installed_ = configured_;
  released_.clear();
}

void UdpAnswers::retry_later(const std::string& reason) {
  warn_(base::cat("Cannot correct the source address of UDP answers: ", reason));
  retry_ = loop_.call_after(kNftRetryDelay, [this] {
    retry_.cancel();
    review();
  });
}

}  // namespace systole::tickler
