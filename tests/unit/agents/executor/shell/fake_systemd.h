#pragma once

#include <sys/socket.h>
#include <systemd/sd-bus.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agents/executor/shell/bus_connection.h"
#include "lib/base/strings.h"
#include "lib/daemon/event_loop.h"

namespace systole::executor {

/// The part of systemd's D-Bus interface that units as resources need, on one end of a socket pair.
class FakeSystemd {
 public:
  struct Unit {
    std::string load_state = "loaded";
    std::string active_state = "inactive";
    std::string load_state_once_reloaded = load_state;
    std::string description = "A web server";
    std::string type = "notify";
    std::string kill_mode = "control-group";
    std::uint32_t main_process = 0;
    std::uint32_t remaining_process = 0;  ///< 0 for none
    std::uint32_t foreign_job = 0;        ///< 0 for none
    std::string sub_state = "running";
    std::string restart = "no";
    std::string description_once_stopped{};  ///< if set, systemd forgets the unit then
  };

  explicit FakeSystemd(daemon::EventLoop& loop) {
    int ends[2] = {-1, -1};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0) return;
    client_end_ = ends[1];
    sd_bus* bus = nullptr;
    sd_bus_new(&bus);
    sd_bus_set_fd(bus, ends[0], ends[0]);
    sd_bus_set_server(bus, 1, SD_ID128_MAKE(1, 2, 3, 4, 5, 6, 7, 8, 9, a, b, c, d, e, f, 0));
    sd_bus_set_anonymous(bus, 1);
    sd_bus_start(bus);
    serve(loop, bus);
  }

  /// On a bus, under systemd's name.
  FakeSystemd(daemon::EventLoop& loop, const std::string& address) {
    sd_bus* bus = open_bus(address).release();
    sd_bus_request_name(bus, "org.freedesktop.systemd1", 0);
    serve(loop, bus);
  }

  static BusHandle open_bus(const std::string& address) {
    sd_bus* bus = nullptr;
    sd_bus_new(&bus);
    sd_bus_set_address(bus, address.c_str());
    sd_bus_set_bus_client(bus, 1);
    sd_bus_start(bus);
    return BusHandle(bus);
  }

  /// The other end; can be opened once.
  base::Result<BusHandle> open() const {
    sd_bus* bus = nullptr;
    sd_bus_new(&bus);
    sd_bus_set_fd(bus, client_end_, client_end_);
    sd_bus_set_anonymous(bus, 1);
    sd_bus_start(bus);
    return BusHandle(bus);
  }

  void end_job(const std::string& result) {
    sd_bus_emit_signal(bus_->native(), "/org/freedesktop/systemd1",
                       "org.freedesktop.systemd1.Manager", "JobRemoved", "uoss", 1,
                       "/org/freedesktop/systemd1/job/1", "x.service", result.c_str());
    bus_->pump();
  }

  void set_state(const std::string& unit, const std::string& state, std::uint32_t job = 0) {
    units[unit].active_state = state;
    sd_bus_message* message = nullptr;
    sd_bus_message_new_signal(bus_->native(), &message, path_of(unit).c_str(),
                              "org.freedesktop.DBus.Properties", "PropertiesChanged");
    sd_bus_message_append(message, "sa{sv}as", "org.freedesktop.systemd1.Unit", 3,
                          "StateChangeTimestamp", "t", std::uint64_t{1}, "ActiveState", "s",
                          state.c_str(), "Job", "(uo)", job, "/", 0);
    sd_bus_send(bus_->native(), message, nullptr);
    sd_bus_message_unref(message);
    bus_->pump();
  }

  void die() { bus_.reset(); }

  std::map<std::string, Unit> units;
  std::vector<std::string> calls;
  std::string job_result = "done";  ///< empty: jobs last until end_job()
  bool refuses_reload = false;
  int references = 0;     ///< that keep a unit loaded
  std::string leaves_at;  ///< the method whose next call gets the bus's answer for one who left

 private:
  void serve(daemon::EventLoop& loop, sd_bus* bus) {
    sd_bus_add_fallback(bus, nullptr, "/org/freedesktop/systemd1", on_call, this);
    bus_ = std::move(*BusConnection::attach(loop, BusHandle(bus), [](const base::Error&) {}));
  }

  static std::string path_of(const std::string& unit) {
    return base::cat("/org/freedesktop/systemd1/unit/", unit.substr(0, unit.find('.')));
  }

  static int on_call(sd_bus_message* message, void* data, sd_bus_error*) {
    return static_cast<FakeSystemd*>(data)->answer(message);
  }

  int answer(sd_bus_message* message) {
    const std::string member = sd_bus_message_get_member(message);
    if (member == leaves_at) {
      leaves_at.clear();
      return sd_bus_reply_method_errorf(message, SD_BUS_ERROR_NO_REPLY, "Recipient disconnected");
    }
    if (member == "Get") return answer_property(message);
    if (member == "GetProcesses") {
      const std::uint32_t pid = unit_of(message).remaining_process;
      return sd_bus_reply_method_return(message, "a(sus)", pid == 0 ? 0 : 1, "/", pid, "daemon");
    }
    if (member == "ResetFailedUnit") return sd_bus_reply_method_return(message, "");
    if (member == "RefUnit" || member == "UnrefUnit") {
      references += member == "RefUnit" ? 1 : -1;
      return sd_bus_reply_method_return(message, "");
    }
    if (member == "Reload" && refuses_reload) {
      return sd_bus_reply_method_errorf(message, "org.freedesktop.systemd1.DiskFull", "No space");
    }
    const char* unit = "";
    if (member != "Reload" && member != "Subscribe") sd_bus_message_read(message, "s", &unit);
    calls.push_back(unit[0] == '\0' ? member : base::cat(member, " ", unit));
    if (member == "LoadUnit") {
      return sd_bus_reply_method_return(message, "o", path_of(unit).c_str());
    }
    if (member == "Reload") {
      for (auto& [name, each] : units) each.load_state = each.load_state_once_reloaded;
    }
    if (member == "StopUnit" && units[unit].load_state == "not-found" &&
        units[unit].active_state == "inactive") {
      return sd_bus_reply_method_errorf(message, "org.freedesktop.systemd1.NoSuchUnit",
                                        "Unit %s not loaded.", unit);
    }
    if (member == "StopUnit" && units[unit].foreign_job != 0) {
      const char* mode = "";
      sd_bus_message_read(message, "s", &mode);
      if (std::string_view(mode) == "fail") {
        return sd_bus_reply_method_errorf(
            message, "org.freedesktop.systemd1.TransactionIsDestructive", "A job is queued");
      }
    }
    if (member == "StartUnit" || member == "StopUnit") {
      if (job_result == "done") {
        units[unit].active_state = member == "StartUnit" ? "active" : "inactive";
        if (member == "StopUnit" && !units[unit].description_once_stopped.empty())
          units[unit].description = units[unit].description_once_stopped;
      }
      const int sent = sd_bus_reply_method_return(message, "o", "/org/freedesktop/systemd1/job/1");
      if (!job_result.empty()) end_job(job_result);
      return sent;
    }
    return sd_bus_reply_method_return(message, "");
  }

  const Unit& unit_of(sd_bus_message* message) {
    const std::string path = sd_bus_message_get_path(message);
    return units[base::cat(path.substr(path.rfind('/') + 1), ".service")];
  }

  int answer_property(sd_bus_message* message) {
    const char* interface = nullptr;
    const char* property = nullptr;
    sd_bus_message_read(message, "ss", &interface, &property);
    const Unit& unit = unit_of(message);
    if (std::string_view(property) == "ExecMainPID") {
      return sd_bus_reply_method_return(message, "v", "u", unit.main_process);
    }
    if (std::string_view(property) == "Job") {
      return sd_bus_reply_method_return(message, "v", "(uo)", unit.foreign_job, "/");
    }
    const std::map<std::string, std::string> values = {
        {"LoadState", unit.load_state},    {"ActiveState", unit.active_state},
        {"Description", unit.description}, {"Type", unit.type},
        {"SubState", unit.sub_state},      {"Restart", unit.restart},
        {"KillMode", unit.kill_mode}};
    return sd_bus_reply_method_return(message, "v", "s", values.at(property).c_str());
  }

  int client_end_ = -1;
  std::unique_ptr<BusConnection> bus_;
};

}  // namespace systole::executor
