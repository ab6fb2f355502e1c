#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agents/executor/core/watch_target.h"
#include "agents/executor/shell/finder_client.h"
#include "agents/executor/shell/mount_events.h"
#include "agents/executor/shell/unit_manager.h"
#include "lib/daemon/event_loop.h"
#include "lib/netlink/route_events.h"

namespace systole::executor {

/// Watches the processes, addresses, mounts and units of resources, and reports when one goes.
///
/// It has no timer and does not poll, and it subscribes to a source of events only while a resource
/// needs it. It never opens a path that a resource names; the finder does that. Any failure here
/// only leaves a resource to its monitor's interval.
class Watcher {
 public:
  /// Gets the id of a resource. It is called from the event loop, never from within update().
  using Changed = std::function<void(const std::string&)>;
  /// Gets a resource and the process::memory_layout() of its process that has exited.
  using Exited = std::function<void(const std::string& resource, const std::string& layout)>;

  /// `units` may be nullptr. It and `loop` outlive this.
  Watcher(daemon::EventLoop& loop, std::string finder_path, UnitManager* units, Changed changed,
          Exited exited = {});
  ~Watcher();
  Watcher(const Watcher&) = delete;
  Watcher& operator=(const Watcher&) = delete;

  void update(const WatchUpdate& update);

  /// Whether the finder is being asked about a resource, whose watch is then incomplete.
  bool is_searching(const std::string& resource) const;

 private:
  using Kind = WatchTarget::Kind;

  struct Watched {
    WatchTarget target{};
    /// How many more successful monitors may start a search. It is 0 once a search has succeeded,
    /// so an idle resource costs nothing, and is refilled when the resource may have changed.
    int searches_left = 0;
    std::uint64_t search = 0;  ///< identifies the search in progress; 0 without one
    std::map<pid_t, daemon::Watch> processes{};
    pid_t missing_process = 0;  ///< the last one that a search named but that did not exist
    std::string mount_point{};  ///< without symbolic links once a search has resolved them
    std::optional<netlink::IpAddress> address{};
    std::set<int> links{};  ///< the indexes of the links that have the address
  };
  using Found = void (Watcher::*)(const std::string& resource, Watched&, std::string_view output);

  void add(const std::string& resource, const WatchTarget& target);
  void remove(const std::string& resource);
  base::Result<void> subscribe(Kind kind);
  base::Result<void> subscribe_to_routes();

  void search(const std::string& resource, Watched& watched);
  void ask(const std::string& resource, Watched& watched, const FinderClient::Query& query,
           Found found);
  void found_pid(const std::string& resource, Watched& watched, std::string_view output);
  void found_daemons(const std::string& resource, Watched& watched, std::string_view output);
  void found_directory(const std::string& resource, Watched& watched, std::string_view output);
  void found_addresses(const std::string& resource, Watched& watched, std::string_view output);
  void watch_processes(const std::string& resource, Watched& watched,
                       const std::vector<pid_t>& pids);

  void on_process_exit(const std::string& resource, pid_t pid);
  void on_route_events();
  void on_route_event(const netlink::RouteEvent& event);
  /// Reports each resource for which `is_affected` is true.
  void report_all(const std::function<bool(const Watched&)>& is_affected, std::string_view event);
  void report(const std::string& resource, std::string_view event);

  daemon::EventLoop& loop_;
  UnitManager* units_;
  Changed changed_;
  Exited exited_;
  FinderClient finder_;
  std::map<std::string, Watched> watched_;
  std::uint64_t last_search_ = 0;
  std::unique_ptr<MountEvents> mounts_;
  std::optional<netlink::RouteEvents> routes_;
  daemon::Watch routes_watch_;
  daemon::Timer unsubscribe_;
};

}  // namespace systole::executor
