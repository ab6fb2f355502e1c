#include "lib/daemon/log_sink.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <qb/qblog.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "lib/base/log.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/daemon/environment.h"
#include "lib/daemon/log_queue.h"
#include "lib/daemon/process_setup.h"

namespace systole::daemon {

using base::cat;

namespace {

struct NamedNumber {
  std::string_view name;
  int number;
};

constexpr NamedNumber kFacilities[] = {
    {"none", -1},           {"daemon", LOG_DAEMON},     {"user", LOG_USER},
    {"auth", LOG_AUTH},     {"authpriv", LOG_AUTHPRIV}, {"cron", LOG_CRON},
    {"syslog", LOG_SYSLOG}, {"local0", LOG_LOCAL0},     {"local1", LOG_LOCAL1},
    {"local2", LOG_LOCAL2}, {"local3", LOG_LOCAL3},     {"local4", LOG_LOCAL4},
    {"local5", LOG_LOCAL5}, {"local6", LOG_LOCAL6},     {"local7", LOG_LOCAL7}};

constexpr NamedNumber kPriorities[] = {
    {"emerg", LOG_EMERG},     {"alert", LOG_ALERT},   {"crit", LOG_CRIT}, {"error", LOG_ERR},
    {"warning", LOG_WARNING}, {"notice", LOG_NOTICE}, {"info", LOG_INFO}, {"debug", LOG_DEBUG}};

constexpr std::size_t kNameWidth = 20;
constexpr std::size_t kMessageMax = 4000;
constexpr std::size_t kQueuedBytesMax = std::size_t{4} << 20;
constexpr std::chrono::seconds kFlushLimit{1};

template <std::size_t N>
std::optional<int> number_of(const NamedNumber (&table)[N], std::string_view name) {
  const auto found = std::find_if(std::begin(table), std::end(table), [&](const NamedNumber& row) {
    return base::equal_ignoring_case(row.name, name);
  });
  if (found == std::end(table)) return std::nullopt;
  return found->number;
}

// "yes", "no", or a list of the processes that are meant.
bool enabled_for(const char* variable_name, std::string_view process) {
  const std::string value = environment(variable_name);
  if (const auto flag = base::parse_bool(value)) return *flag;
  const auto names = base::split(value, ", ");
  return std::find(names.begin(), names.end(), process) != names.end();
}

struct Target {
  int priority = LOG_INFO;  // less severe messages are left out
  // "node1 pacemakerd [28]". Empty for syslog, which adds that and the time itself.
  std::string origin;
  std::shared_ptr<LogQueue> queue;
};
using Targets = std::vector<Target>;

// Never freed, because threads log while the process exits.
std::atomic<const Targets*> log_targets = nullptr;

std::span<const Target> current_targets() {
  const Targets* targets = log_targets;
  return targets != nullptr ? std::span(*targets) : std::span<const Target>();
}

std::string origin_of(std::string_view name) {
  std::array<char, 256> node{};
  gethostname(node.data(), node.size() - 1);
  std::string padded(name);
  padded.resize(std::max(padded.size(), kNameWidth), ' ');
  return cat(std::string_view(node.data()), " ", padded, "[", getpid(), "]");
}

std::string time_stamp() {
  timespec now = {};
  clock_gettime(CLOCK_REALTIME, &now);
  std::tm local = {};
  localtime_r(&now.tv_sec, &local);
  std::array<char, 32> text{};
  const std::size_t size = std::strftime(text.data(), text.size(), "%b %d %T.", &local);
  return std::string(text.data(), size) + std::to_string(1000 + now.tv_nsec / 1000000).substr(1);
}

LogQueue::Line make_line(const std::string& origin, base::LogLevel level, std::string_view text) {
  const std::string_view severity = kPriorities[static_cast<int>(level)].name;
  if (origin.empty()) return {level, cat("[", severity, "] ", text)};
  return {level, cat(time_stamp(), " ", origin, " \t", severity, ": ", text, "\n")};
}

void enqueue(base::LogLevel level, std::string_view message) {
  // The output of agents often has several lines, which read better without escapes.
  std::string line(message.substr(0, kMessageMax));
  if (message.size() > kMessageMax) line += "...";
  std::ranges::replace_if(
      line, [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
  const std::string text = base::printable(line);
  for (const Target& target : current_targets()) {
    if (static_cast<int>(level) > target.priority) continue;
    target.queue->push(make_line(target.origin, level, text));
  }
  // The process may abort next.
  if (level == base::LogLevel::kCritical) flush_log(kFlushLimit);
}

void from_libqb(std::int32_t, qb_log_callsite* site, timespec*, const char* message) {
  const int priority = std::clamp<int>(site->priority, LOG_ERR, LOG_DEBUG);
  base::log(static_cast<base::LogLevel>(priority), message);
}

// libqb's own targets write in the calling thread.
void capture_libqb(const char* name, int priority) {
  qb_log_init(name, LOG_DAEMON, LOG_EMERG);
  qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
  const std::int32_t target = qb_log_custom_open(from_libqb, nullptr, nullptr, nullptr);
  qb_log_filter_ctl(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*",
                    static_cast<std::uint8_t>(priority));
  qb_log_ctl(target, QB_LOG_CONF_ENABLED, QB_TRUE);
}

// The unprivileged daemons write the same file, so that it must be theirs from the beginning.
int open_log_file(const LogSettings& settings, const std::optional<Account>& owner) {
  const int fd = open(settings.file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW,
                      settings.file_mode);
  if (fd < 0) {
    base::log(base::LogLevel::kWarning, "cannot log to ", settings.file, ": ", std::strerror(errno),
              ", ignoring");
  } else if (geteuid() == 0) {
    struct stat info = {};
    if (owner && fstat(fd, &info) == 0 && info.st_uid != owner->uid) {
      // Some file systems refuse; root's daemons can still write then.
      [[maybe_unused]] const int changed = fchown(fd, owner->uid, owner->gid);
    }
    fchmod(fd, settings.file_mode);
  }
  return fd;
}

using LineWriter = std::function<bool(const LogQueue::Line&)>;

bool write_line(int fd, const LogQueue::Line& line) {
  return write(fd, line.text.data(), line.text.size()) == std::ssize(line.text);
}

// Opening a file blocks on a stalled disk as well, so the writing thread does it.
LineWriter file_writer(const LogSettings& settings) {
  return [settings, owner = daemon_account(),
          fd = std::optional<int>()](const LogQueue::Line& line) mutable {
    if (!fd) fd = open_log_file(settings, owner);
    return write_line(*fd, line);
  };
}

bool write_to_syslog(const LogQueue::Line& line) {
  syslog(static_cast<int>(line.level), "%s", line.text.c_str());
  return true;
}

Target make_target(const std::string& name, int priority, const std::string& origin,
                   LineWriter writer) {
  const auto describe_loss = [name, origin](std::size_t count) {
    return make_line(
        origin, base::LogLevel::kWarning,
        cat(count, " log messages were dropped because ", name, " was blocked or full"));
  };
  return {priority, origin,
          std::make_shared<LogQueue>(LogQueue::Destination{std::move(writer), describe_loss},
                                     kQueuedBytesMax)};
}

}  // namespace

LogSettings log_settings_from_environment(std::string_view name) {
  LogSettings settings;
  const std::string file = environment("PCMK_logfile");
  if (base::equal_ignoring_case(file, "none") || file == "/dev/null") {
    settings.file.clear();
  } else if (file.starts_with('/')) {
    settings.file = file;
  }
  const std::string mode = environment("PCMK_logfile_mode");
  char* end = nullptr;
  const unsigned long bits = std::strtoul(mode.c_str(), &end, 8);
  if (*end == '\0' && bits != 0 && bits <= 0777) settings.file_mode = static_cast<unsigned>(bits);
  settings.facility =
      number_of(kFacilities, environment("PCMK_logfacility")).value_or(settings.facility);
  settings.syslog_priority =
      number_of(kPriorities, environment("PCMK_logpriority")).value_or(settings.syslog_priority);
  settings.debug = enabled_for("PCMK_debug", name);
  settings.to_stderr = enabled_for("PCMK_stderr", name);
  return settings;
}

void start_logging(std::string_view name, const LogSettings& settings) {
  // libqb and openlog() keep the pointer.
  static std::array<char, 64> process_name;
  process_name[name.copy(process_name.data(), process_name.size() - 1)] = '\0';
  capture_libqb(process_name.data(), settings.debug ? LOG_DEBUG : LOG_WARNING);
  const std::string origin = origin_of(name);
  auto targets = std::make_unique<Targets>();
  if (!settings.file.empty()) {
    targets->push_back(make_target("the log file", LOG_DEBUG, origin, file_writer(settings)));
  }
  if (settings.to_stderr) {
    targets->push_back(make_target("standard error", LOG_DEBUG, origin,
                                   std::bind_front(write_line, STDERR_FILENO)));
  }
  if (settings.facility >= 0) {
    openlog(process_name.data(), LOG_PID, settings.facility);
    targets->push_back(make_target("syslog", settings.syslog_priority, "", write_to_syslog));
  }
  log_targets = targets.release();
  base::set_log_level(settings.debug ? base::LogLevel::kDebug : base::LogLevel::kInfo);
  base::set_log_sink(enqueue);
  std::atexit([] { flush_log(kFlushLimit); });
}

void flush_log(std::chrono::milliseconds limit) {
  for (const Target& target : current_targets()) target.queue->flush(limit);
}

BlockedLogs blocked_logs(std::chrono::milliseconds at_least) {
  BlockedLogs blocked;
  for (const Target& target : current_targets()) {
    if (target.queue->blocked_for() < at_least) continue;
    (target.origin.empty() ? blocked.syslog : blocked.file) = true;
  }
  return blocked;
}

void stop_logging() {
  base::set_log_sink(nullptr);
  flush_log(kFlushLimit);
  qb_log_fini();
}

}  // namespace systole::daemon
