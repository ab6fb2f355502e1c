#include "agents/executor/shell/watcher.h"

#include <signal.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"
#include "lib/process/process_group.h"

namespace systole::executor {
namespace {

using base::LogLevel;

constexpr int kSearchAttempts = 3;
/// A service may have detached any number of workers. Its main processes are the oldest.
constexpr std::size_t kMaxDaemons = 8;

void log_unwatched(const std::string& resource, const base::Error& why) {
  base::log(LogLevel::kWarning, "Cannot watch resource ", resource,
            ", so only its monitor's interval detects a failure: ", why.message);
}

/// The path as the mount table has it, unless it contains symbolic links.
std::string normal_directory(const std::string& path) {
  std::string normal = std::filesystem::path(path).lexically_normal();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

/// The finder's lines of the form "NUMBER TEXT".
std::vector<std::pair<int, std::string_view>> numbered_lines(std::string_view output) {
  std::vector<std::pair<int, std::string_view>> lines;
  for (const std::string_view line : base::split(output, "\n")) {
    const std::size_t blank = line.find(' ');
    const std::optional<int> number = base::parse_integer<int>(line.substr(0, blank));
    if (number && blank != std::string_view::npos)
      lines.emplace_back(*number, line.substr(blank + 1));
  }
  return lines;
}

std::optional<netlink::IpAddress> address_in(std::string_view text) {
  return netlink::IpAddress::parse(text.substr(0, text.find('/')));
}

}  // namespace

Watcher::Watcher(daemon::EventLoop& loop, std::string finder_path, UnitManager* units,
                 Changed changed, Exited exited)
    : loop_(loop),
      units_(units),
      changed_(std::move(changed)),
      exited_(std::move(exited)),
      finder_(loop, std::move(finder_path)) {
  if (units_ == nullptr) return;
  units_->set_unit_down_handler([this](const std::string& unit) {
    report_all(
        [&](const Watched& each) {
          return each.target.kind == Kind::kUnit && ocf::unit_name(each.target.subject) == unit;
        },
        base::cat("unit ", unit, " is no longer active"));
  });
}

Watcher::~Watcher() {
  if (units_ != nullptr) units_->set_unit_down_handler({});
}

void Watcher::update(const WatchUpdate& update) {
  const auto known = watched_.find(update.resource);
  if (known != watched_.end() && known->second.target != update.target) remove(update.resource);
  if (!update.target) return;
  if (!watched_.contains(update.resource)) add(update.resource, *update.target);
  Watched& watched = watched_.at(update.resource);
  if (update.monitor == WatchUpdate::Monitor::kNotHealthy) watched.searches_left = kSearchAttempts;
  if (update.monitor == WatchUpdate::Monitor::kActive && watched.searches_left > 0 &&
      watched.search == 0) {
    search(update.resource, watched);
  }
}

bool Watcher::is_searching(const std::string& resource) const {
  const auto found = watched_.find(resource);
  return found != watched_.end() && found->second.search != 0;
}

void Watcher::add(const std::string& resource, const WatchTarget& target) {
  Watched& watched = watched_[resource];
  watched.target = target;
  watched.searches_left = kSearchAttempts;
  if (target.kind == Kind::kMount) watched.mount_point = normal_directory(target.subject);
  if (target.kind == Kind::kAddress) watched.address = address_in(target.subject);
  if (const base::Result<void> done = subscribe(target.kind); !done) {
    log_unwatched(resource, done.error());
  }
}

void Watcher::remove(const std::string& resource) {
  watched_.erase(resource);
  // Not at once, because this call may come from within the callback of a subscription.
  unsubscribe_ = loop_.call_after(base::Milliseconds(0), [this] {
    const auto is_needed = [this](Kind kind) {
      return std::any_of(watched_.begin(), watched_.end(),
                         [kind](const auto& each) { return each.second.target.kind == kind; });
    };
    if (!is_needed(Kind::kMount)) mounts_.reset();
    if (!is_needed(Kind::kAddress)) {
      routes_watch_.cancel();
      routes_.reset();
    }
  });
}

base::Result<void> Watcher::subscribe(Kind kind) {
  if (kind == Kind::kAddress && !routes_watch_.active()) return subscribe_to_routes();
  if (kind != Kind::kMount || mounts_) return {};
  base::Result<std::unique_ptr<MountEvents>> mounts =
      MountEvents::subscribe(loop_, [this](const std::string& point) {
        report_all([&](const Watched& each) { return each.mount_point == point; },
                   base::cat("the mount at ", point, " was removed or changed"));
      });
  if (!mounts) return mounts.error();
  mounts_ = std::move(*mounts);
  return {};
}

base::Result<void> Watcher::subscribe_to_routes() {
  base::Result<netlink::RouteEvents> routes = netlink::RouteEvents::open();
  if (!routes) return routes.error();
  routes_.emplace(std::move(*routes));
  base::Result<daemon::Watch> watch = loop_.watch(routes_->fd(), {.readable = true},
                                                  [this](daemon::Readiness) { on_route_events(); });
  if (!watch) return watch.error();
  routes_watch_ = std::move(*watch);
  return {};
}

void Watcher::search(const std::string& resource, Watched& watched) {
  --watched.searches_left;
  const WatchTarget& target = watched.target;
  switch (target.kind) {
    case Kind::kAddress:
      return ask(resource, watched, {"addresses"}, &Watcher::found_addresses);
    case Kind::kMount:
      if (!mounts_ || mounts_->is_mounted(watched.mount_point)) break;
      return ask(resource, watched, {"directory", target.subject}, &Watcher::found_directory);
    case Kind::kUnit:
      break;
    case Kind::kPidFile:
      return ask(resource, watched, {"pid-file", target.subject}, &Watcher::found_pid);
    case Kind::kNginx:
      return ask(resource, watched, {"nginx", target.subject}, &Watcher::found_pid);
    case Kind::kApache:
      return ask(resource, watched, {"apache", target.subject, target.env_files},
                 &Watcher::found_pid);
    case Kind::kProcesses:
      return ask(resource, watched, {"daemons"}, &Watcher::found_daemons);
  }
  watched.searches_left = 0;
}

void Watcher::ask(const std::string& resource, Watched& watched, const FinderClient::Query& query,
                  Found found) {
  watched.search = ++last_search_;
  finder_.ask(query, [this, resource, found,
                      number = watched.search](const base::Result<std::string>& output) {
    const auto entry = watched_.find(resource);
    if (entry == watched_.end() || entry->second.search != number) return;
    entry->second.search = 0;
    if (!output) return log_unwatched(resource, output.error());
    (this->*found)(resource, entry->second, *output);
  });
}

void Watcher::found_pid(const std::string& resource, Watched& watched, std::string_view output) {
  const std::optional<pid_t> pid = base::parse_integer<pid_t>(base::trim(output));
  if (pid && *pid > 0 && *pid != watched.missing_process) {
    watch_processes(resource, watched, {*pid});
  } else {
    // The agent finds the service active without this PID file.
    ask(resource, watched, {"daemons"}, &Watcher::found_daemons);
  }
}

void Watcher::found_daemons(const std::string& resource, Watched& watched,
                            std::string_view output) {
  std::vector<pid_t> pids;
  for (const auto& [pid, owner] : numbered_lines(output)) {
    if (owner == resource && pid > 0 && pids.size() < kMaxDaemons) pids.push_back(pid);
  }
  // Many agents have no process at all, whereas a PID file may only be late.
  if (watched.target.kind == Kind::kProcesses) watched.searches_left = 0;
  watch_processes(resource, watched, pids);
}

void Watcher::found_directory(const std::string& resource, Watched& watched,
                              std::string_view output) {
  if (output.ends_with('\n')) output.remove_suffix(1);
  if (output.empty() || !mounts_) return;
  const bool is_new = watched.mount_point != output;
  watched.mount_point = output;
  watched.searches_left = 0;
  // Until now, the removal of this mount would not have been noticed.
  if (is_new && !mounts_->is_mounted(watched.mount_point)) {
    report(resource, base::cat("nothing is mounted at ", output));
  }
}

void Watcher::found_addresses(const std::string&, Watched& watched, std::string_view output) {
  watched.links.clear();
  for (const auto& [link, text] : numbered_lines(output)) {
    if (watched.address && address_in(text) == watched.address) watched.links.insert(link);
  }
  if (!watched.links.empty()) watched.searches_left = 0;
}

void Watcher::watch_processes(const std::string& resource, Watched& watched,
                              const std::vector<pid_t>& pids) {
  watched.processes.clear();
  pid_t missing = 0;
  for (const pid_t pid : pids) {
    base::Result<daemon::Watch> watch =
        loop_.on_process_exit(pid, [this, resource, pid, layout = process::memory_layout(pid)] {
          if (exited_) exited_(resource, layout);
          on_process_exit(resource, pid);
        });
    if (watch) {
      base::log(LogLevel::kInfo, "Watching process ", pid, " of resource ", resource);
      watched.processes.emplace(pid, std::move(*watch));
    } else if (kill(pid, 0) != 0 && errno == ESRCH) {
      missing = pid;
    } else {
      log_unwatched(resource, watch.error());
    }
  }
  if (!watched.processes.empty()) {
    watched.searches_left = 0;
  } else if (missing != 0) {
    // It exited after the monitor checked it, or the monitor took its zombie for a live process.
    watched.missing_process = missing;
    report(resource, base::cat("process ", missing, " exited"));
  }
}

void Watcher::on_process_exit(const std::string& resource, pid_t pid) {
  watched_.at(resource).processes.erase(pid);
  report(resource, base::cat("process ", pid, " exited"));
}

void Watcher::on_route_events() {
  if (!routes_) return;
  const base::Result<std::vector<netlink::RouteEvent>> events = routes_->read();
  if (!events) {
    // A socket that stays in error would keep the loop busy. The next watched address opens
    // another.
    base::log(LogLevel::kWarning, "Addresses are not watched any more: ", events.error().message);
    routes_watch_.cancel();
    return;
  }
  for (const netlink::RouteEvent& event : *events) on_route_event(event);
}

void Watcher::on_route_event(const netlink::RouteEvent& event) {
  if (const auto* removed = std::get_if<netlink::AddressRemoved>(&event)) {
    report_all([&](const Watched& each) { return each.address == removed->address; },
               "its address was removed");
  } else if (const auto* lost = std::get_if<netlink::CarrierLost>(&event)) {
    report_all([&](const Watched& each) { return each.links.contains(lost->link); },
               "the link of its address has no carrier");
  } else if (const auto* gone = std::get_if<netlink::LinkRemoved>(&event)) {
    report_all([&](const Watched& each) { return each.links.contains(gone->link); },
               "the link of its address was removed");
  } else if (const auto* first = std::get_if<netlink::AddressFollowed>(&event)) {
    report_all([&](const Watched& each) { return each.address == first->address; },
               "its address precedes a new one");
  } else {
    report_all([](const Watched& each) { return each.address.has_value(); },
               "the kernel dropped network notifications");
  }
}

void Watcher::report_all(const std::function<bool(const Watched&)>& is_affected,
                         std::string_view event) {
  // A report may add or remove watches.
  std::vector<std::string> affected;
  for (const auto& [resource, watched] : watched_) {
    if (is_affected(watched)) affected.push_back(resource);
  }
  for (const std::string& resource : affected) report(resource, event);
}

void Watcher::report(const std::string& resource, std::string_view event) {
  const auto found = watched_.find(resource);
  if (found == watched_.end()) return;
  // While another process of the resource lives, a new search could only add short-lived workers,
  // each of which would cause one more monitor.
  if (found->second.processes.empty()) found->second.searches_left = kSearchAttempts;
  base::log(LogLevel::kInfo, "Running the monitor of ", resource, " early: ", event);
  changed_(resource);
}

}  // namespace systole::executor
