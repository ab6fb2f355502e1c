#include <curl/curl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <vector>

#include "agents/guard/guard_daemon.h"
#include "fencing/witness/emergency_claim.h"
#include "fencing/witness/etcd.h"
#include "fencing/witness/guard_files.h"
#include "fencing/witness/hand_over.h"
#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/daemon/process_setup.h"
#include "lib/process/boot_clock.h"
#include "lib/process/priority.h"
#include "lib/witness/board.h"

namespace systole::witness {
namespace {

constexpr const char* kGuardUsage =
    "usage: systole-guard [report | try FILE | create FILE | follow FILE | delete FILE]\n"
    "       systole-guard read|take|force NODE [MIRROR...]\n"
    "It talks to the witness of a cluster; see 'systole fence add witness'.\n";
constexpr auto kActions = std::to_array<std::string_view>({"try", "create", "follow", "delete"});
constexpr auto kClaimActions = std::to_array<std::string_view>({"read", "take", "force"});
constexpr int kExitUsage = 64;
constexpr int kHighestNice = -20;

/// A guard that stalls for half the tolerance interrupts a healthy service. It still works without
/// these privileges.
void protect_process() {
  static_cast<void>(process::raise_priority());
  setpriority(PRIO_PROCESS, 0, kHighestNice);
  const sched_param priority{.sched_priority = sched_get_priority_max(SCHED_RR)};
  sched_setscheduler(0, SCHED_RR, &priority);
  // Loading all libraries at once would make a restart too slow for the lease. The first call fails
  // under a limit for locked memory, with which later allocations would fail.
  if (mlockall(MCL_CURRENT | MCL_ONFAULT) == 0) mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
}

int serve() {
  protect_process();
  daemon::set_up_process("systole-guard");
  base::log(base::LogLevel::kCritical, "cannot start: ", run_guard().message);
  return static_cast<int>(is_configured() ? base::EndCode::kError : base::EndCode::kFatal);
}

base::Result<void> act_once(std::string_view action, Etcd& etcd) {
  if (action == "delete") return etcd.erase();
  const bool creates = action == "create";
  const RecordResult result =
      etcd.call({creates ? RecordCall::Kind::kWrite : RecordCall::Kind::kProbe});
  if (result.trouble.empty() || (!creates && result.trouble == model::witness_trouble::kMissing))
    return {};
  return {base::Errc::kIo, etcd.error()};
}

/// A wrong URL would go unnoticed until the day on which it is needed.
base::Result<void> try_each_url(const Settings& settings) {
  for (const std::string& url : settings.urls) {
    Etcd etcd({settings.id, {url}});
    base::Result<void> done = act_once("try", etcd);
    if (!done) done = act_once("try", etcd);
    if (done) done = etcd.check_durability();
    if (!done) return done;
  }
  return {};
}

base::Result<void> follow(const Settings& next) {
  const auto present = read_settings(std::string(kSettingsPath));
  if (!present) return present.error();
  Etcd from(*present);
  Etcd to(next);
  return hand_over([&](const RecordCall& call) { return from.call(call); },
                   [&](const RecordCall& call) { return to.call(call); }, next.id);
}

base::Result<void> act(std::string_view action, const std::string& path) {
  const auto settings = read_settings(path);
  if (!settings) return settings.error();
  if (action == "try" && !settings->urls.empty()) return try_each_url(*settings);
  if (action == "follow") return follow(*settings);
  Etcd etcd(*settings);
  base::Result<void> done = act_once(action, etcd);
  for (std::size_t i = 0; !done && i < settings->urls.size(); ++i) done = act_once(action, etcd);
  return done;
}

/// `words` are the action, the node and its mirrors.
base::Result<void> act_for_emergency(const std::vector<std::string>& words) {
  const auto settings = read_settings(std::string(kSettingsPath));
  auto promises = settings ? read_promises() : settings.error();
  if (!promises) return promises.error();
  if (promises->id != settings->id) promises->revision.reset();
  const EmergencyClaim claim{words[1], {words.begin() + 2, words.end()}, *std::move(promises)};
  Etcd etcd(*settings);
  const CallRecord call = [&](const RecordCall& wanted) {
    RecordResult result{.trouble = std::string(model::witness_trouble::kUnarmed)};
    // After a failure, the client goes on to the next member.
    for (std::size_t i = 0; !result.trouble.empty() && i < settings->urls.size(); ++i)
      result = etcd.call(wanted);
    return result;
  };
  if (words[0] != "read")
    return record_claim(call, claim,
                        words[0] == "force" ? PeerRights::kOverruled : PeerRights::kRespected);
  std::puts(model::to_text(judge_claim(call({RecordCall::Kind::kProbe}), claim)).c_str());
  return {};
}

int run(const std::vector<std::string>& words) {
  if (words.size() == 1 && words[0] == "report") {
    const Board board = BoardReader().read().value_or(Board());
    std::puts(model::to_text(board.current_report(process::time_since_boot())).c_str());
    return 0;
  }
  curl_global_init(CURL_GLOBAL_DEFAULT);
  if (words.empty()) return serve();
  const bool is_claim = words.size() >= 2 && std::ranges::contains(kClaimActions, words[0]);
  if (!is_claim && (words.size() != 2 || std::ranges::count(kActions, words[0]) == 0)) {
    const bool is_asked = words[0] == "--help";
    std::fputs(kGuardUsage, is_asked ? stdout : stderr);
    return is_asked ? 0 : kExitUsage;
  }
  const base::Result<void> done = is_claim ? act_for_emergency(words) : act(words[0], words[1]);
  if (!done) std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return done ? 0 : 1;
}

}  // namespace
}  // namespace systole::witness

int main(int argc, char** argv) {
  return systole::witness::run({argv + 1, argv + argc});
}
