// systole-corosync-metrics
//
// Reads Corosync's series for the dashboard, whose connection is its standard input. It ends with
// that connection. corosync_relay.h has the protocol.

#include <unistd.h>

#include <chrono>

#include "crmd/dashboard/metrics/corosync_relay.h"
#include "crmd/dashboard/metrics/corosync_series.h"

int main() {
  using namespace systole;
  using namespace systole::crmd::dashboard;
  const Channel channel{process::UniqueFd(STDIN_FILENO)};
  CorosyncSeries series;
  for (;;) {
    const auto request = channel.receive(std::chrono::hours(1));
    if (!request && request.error().code == base::Errc::kTimeout) continue;
    if (!request || request->front() != kRelayProtocol) return 0;
    const auto text = series.read();
    const Message answer = text ? Message{kSeries, *text} : Message{kRefused, text.error().message};
    if (!channel.send(answer, std::chrono::seconds(10))) return 0;
  }
}
