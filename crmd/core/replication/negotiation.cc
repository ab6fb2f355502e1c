#include "crmd/core/replication/negotiation.h"

#include <map>
#include <set>
#include <vector>

#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/silence.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

void stay_out(const AgreementContext& state, base::ProtocolLevel level) {
  state.exiting = true;
  state.out.push_back(
      effect::Exit{effect::After::kStayDown,
                   base::cat("this node supports peer protocol ", to_string(state.boot.protocol),
                             ", but the cluster needs level ", level,
                             "; install a compatible release or correct SYSTOLE_PEER_PROTOCOL")});
}

/// The next round counts them as silent, so it does not have to wait until they have exited.
void continue_without(const AgreementContext& state, const std::set<NodeNumber>& incompatible) {
  Agreement& agreement = state.agreement;
  for (const NodeNumber node : incompatible) {
    const message::Summary& summary = agreement.summaries.at(node);
    state.log(base::LogLevel::kError,
              base::cat("node ", summary.name, " stays out of the cluster: it supports peer ",
                        "protocol ", to_string(summary.protocol), ", but the cluster needs level ",
                        agreement.level));
    agreement.incompatible.insert(node);
    agreement.silent.insert(node);
    std::erase(agreement.view, node);
  }
  agreement.phase = Agreement::Phase::kWaiting;
  agreement.begin_sent = false;
  watch_silence(state);
  begin_round_if_ready(state, true);
}

}  // namespace

bool negotiate_level(const AgreementContext& state) {
  Agreement& agreement = state.agreement;
  std::map<NodeNumber, base::ProtocolOffer> offers;
  for (const auto& [node, summary] : agreement.summaries) {
    offers[node] = {summary.protocol, summary.valid && summary.continued, summary.present};
  }
  const base::ProtocolChoice choice = base::negotiate_protocol(offers);
  if (choice.incompatible.contains(state.self())) {
    stay_out(state, choice.level);
    return false;
  }
  if (choice.level != agreement.level || !state.replica.live) {
    state.log(base::LogLevel::kNotice,
              base::cat("the controllers use peer protocol level ", choice.level));
  }
  agreement.level = choice.level;
  if (!choice.incompatible.empty()) {
    continue_without(state, choice.incompatible);
    return false;
  }
  for (const NodeNumber node : agreement.view) agreement.incompatible.erase(node);
  return true;
}

}  // namespace systole::crmd
