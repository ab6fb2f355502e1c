#include "agents/native/mirror/agent/handler.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>
#include <utility>

#include "agents/native/common/outcome.h"
#include "agents/native/mirror/agent/watcher_process.h"
#include "agents/native/mirror/control/channel.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/settings.h"

namespace systole::mirror {
namespace {

/// DRBD's exit codes. After a refusal, a promotion fails, and suspended writes keep waiting.
constexpr int kPeerIsOutdated = 4;
constexpr int kRefused = 1;
constexpr const char* kStockHandler = "/usr/lib/drbd/crm-fence-peer.sh";
constexpr Seconds kAnswerTimeout{10};
constexpr Milliseconds kHandlerPause{200};

bool is_waiting_primary(const Settings& settings) {
  const auto state = read_drbd(settings.minor.value_or(0)).value_or(std::nullopt);
  return state && state->is_primary && !state->is_linked();
}

}  // namespace

int run_handler(const std::string& mirror) {
  if (!is_mirror_name(mirror)) return kRefused;
  const auto settings = read_settings(mirror);
  if (!settings && settings.error().code == base::Errc::kNoSuchFile) {
    // LINBIT's agent may run this mirror: during a conversion, or after one has been undone. Its
    // handler refuses unless the CIB has that agent for this DRBD resource.
    execl(kStockHandler, kStockHandler, nullptr);
  }
  if (!settings) return kRefused;
  for (Milliseconds pause = kFirstPause;;
       std::this_thread::sleep_for(std::exchange(pause, std::min(2 * pause, kHandlerPause)))) {
    const auto answer = ask_watcher(mirror, Request::kWriteAlone, kAnswerTimeout);
    if (answer && *answer == Answer::kWait) continue;
    if (answer) return *answer == Answer::kYes ? kPeerIsOutdated : kRefused;
    if (!is_waiting_primary(*settings)) return kRefused;
    // In maintenance, no monitor replaces a watcher that has died. The next round tries again.
    static_cast<void>(start_watcher(mirror));
  }
}

int run_question(const std::string& mirror, std::string_view request) {
  const std::optional<Request> known = request_named(request);
  if (!known || !is_mirror_name(mirror)) return static_cast<int>(native::Exit::kArgs);
  const auto answer = await_answer(mirror, *known, kAnswerTimeout);
  if (answer) return *answer == Answer::kYes ? 0 : 1;
  std::fprintf(stderr, "%s\n", answer.error().message.c_str());
  const bool is_stopped = answer.error().code == base::Errc::kNotConnected;
  return static_cast<int>(is_stopped ? native::Exit::kNotRunning : native::Exit::kGeneric);
}

}  // namespace systole::mirror
