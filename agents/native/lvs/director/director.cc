#include "agents/native/lvs/director/director.h"

#include <sys/prctl.h>

#include <csignal>
#include <utility>

#include "agents/native/common/daemon_process.h"
#include "agents/native/lvs/director/kernel_table.h"
#include "agents/native/lvs/director/request_server.h"
#include "lib/base/log.h"
#include "lib/daemon/process_setup.h"
#include "lib/process/descriptor_limit.h"

namespace systole::lvs {
namespace {

using base::LogLevel;
using Clock = std::chrono::steady_clock;

/// When many servers change their state at once, their changes share an update.
constexpr base::Milliseconds kUpdateSpacing{20};
constexpr base::Milliseconds kRetryDelay{1000};

std::set<Check> checks_of(const Config& config) {
  std::set<Check> checks;
  for (const VirtualService& service : config.services) {
    for (const RealServer& server : service.servers) {
      checks.insert(server.checks.begin(), server.checks.end());
    }
  }
  return checks;
}

base::Result<Records> empty_answer(const base::Result<void>& result) {
  if (!result) return result.error();
  return Records();
}

base::Result<void> serve(const std::string& resource) {
  auto kernel = ipvs::Kernel::open();
  if (!kernel) return kernel.error();
  daemon::EventLoop loop;
  const auto termination = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!termination) return termination.error();
  Director director(loop, *std::move(kernel), resource);
  RequestServer server(loop, process::UniqueFd(native::kDaemonSocket),
                       [&](const Records& request) { return director.answer(request); });
  if (auto started = server.start(); !started) return started;
  loop.run();
  return {};
}

}  // namespace

Director::Director(daemon::EventLoop& loop, ipvs::Kernel kernel, std::string resource)
    : loop_(loop),
      kernel_(std::move(kernel)),
      resource_(std::move(resource)),
      checker_(loop, std::bind_front(&Director::note_change, this)) {}

base::Result<Records> Director::answer(const Records& request) {
  const std::string& verb = request.front().front();
  if (verb == "configure") return empty_answer(configure(request));
  if (!config_) return {base::Errc::kNotFound, "the health checker has not received its table"};
  if (verb == "progress") return Records{{"pending", base::cat(checker_.pending())}};
  if (verb == "verify") return empty_answer(verify(*config_));
  if (verb != "report") {
    return {base::Errc::kProtocol, base::cat("the health checker does not know '", verb, "'")};
  }
  const auto table = read_kernel_table(kernel_, *config_);
  if (!table) return table.error();
  return to_records(make_report(resource_, *config_, checker_.health(), *table));
}

base::Result<void> Director::configure(const Records& request) {
  Parameters parameters;
  for (const Record& record : request) {
    if (record[0] == "parameter" && record.size() >= 3) parameters[record[1]] = record[2];
  }
  auto config = read_config(parameters);
  if (!config) return config.error();
  checker_.set_checks(checks_of(*config));
  config_ = *std::move(config);
  return update_table();
}

base::Result<void> Director::verify(const Config& config) {
  if (auto updated = update_table(); !updated) return updated;
  if (!config.sync) return {};
  return ensure_sync(kernel_, *config.sync, OtherSync::kKeep);
}

void Director::note_change(const Check& check, HealthState before, const Health& now) {
  const std::string server = to_string(check.target);
  if (now.state == HealthState::kDown) {
    base::log(LogLevel::kWarning, resource_, ": real server ", server, " is down: ", now.reason);
  } else {
    base::log(before == HealthState::kUnknown ? LogLevel::kDebug : LogLevel::kNotice, resource_,
              ": real server ", server, " is ", to_string(now.state));
  }
  if (!update_timer_.pending() || !last_error_.empty()) {
    schedule_update(last_update_ + kUpdateSpacing - Clock::now());
  }
}

void Director::schedule_update(std::chrono::nanoseconds delay) {
  // update_table() logs its own error and tries again.
  update_timer_ = loop_.call_after(delay, [this] { (void)update_table(); });
}

base::Result<void> Director::update_table() {
  update_timer_.cancel();
  if (!config_) return {};
  base::Result<void> result = reconcile_kernel(kernel_, *config_, checker_.health());
  last_update_ = Clock::now();
  if (result) {
    last_error_.clear();
    return result;
  }
  if (std::exchange(last_error_, result.error().message) != result.error().message) {
    base::log(LogLevel::kError, resource_, ": ", last_error_, "; retrying every second");
  }
  schedule_update(kRetryDelay);
  return result;
}

int run_checker(const std::string& resource) {
  if (!native::take_daemon_descriptors()) return 1;
  prctl(PR_SET_NAME, "systole-lvs");
  daemon::set_up_process(kCheckerProgram);
  process::raise_descriptor_limit();
  const base::Result<void> result = serve(resource);
  if (!result) base::log(LogLevel::kError, resource, ": ", result.error().message);
  return result ? 0 : 1;
}

}  // namespace systole::lvs
