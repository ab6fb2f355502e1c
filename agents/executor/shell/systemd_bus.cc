#include "agents/executor/shell/systemd_bus.h"

#include <systemd/sd-bus.h>

#include <cerrno>
#include <cstring>

#include "lib/base/strings.h"

namespace systole::executor {

base::Result<BusHandle> open_system_bus() {
  sd_bus* bus = nullptr;
  const int code = sd_bus_open_system(&bus);
  if (code >= 0) return BusHandle(bus);
  const bool is_short = code == -EMFILE || code == -ENFILE || code == -ENOMEM || code == -EAGAIN;
  return {is_short ? base::Errc::kBusy : base::Errc::kNotConnected,
          base::cat("cannot connect to the system bus: ", strerror(-code))};
}

std::string read_string(sd_bus_message* message) {
  const char* text = nullptr;
  const int code = sd_bus_message_read(message, "s", &text);
  return code > 0 && text != nullptr ? text : "";
}

std::string read_path(sd_bus_message* message) {
  const char* text = nullptr;
  const int code = sd_bus_message_read(message, "o", &text);
  return code > 0 && text != nullptr ? text : "";
}

std::string read_variant_string(sd_bus_message* message) {
  const char* text = nullptr;
  const int code = sd_bus_message_read(message, "v", "s", &text);
  return code > 0 && text != nullptr ? text : "";
}

std::uint32_t read_variant_number(sd_bus_message* message) {
  std::uint32_t number = 0;
  return sd_bus_message_read(message, "v", "u", &number) > 0 ? number : 0;
}

bool names_job(sd_bus_message* message) {
  std::uint32_t number = 0;
  return sd_bus_message_read(message, "v", "(uo)", &number, nullptr) > 0 && number != 0;
}

std::vector<std::uint32_t> read_processes(sd_bus_message* message) {
  std::vector<std::uint32_t> processes;
  if (sd_bus_message_enter_container(message, 'a', "(sus)") <= 0) return processes;
  std::uint32_t pid = 0;
  while (sd_bus_message_read(message, "(sus)", nullptr, &pid, nullptr) > 0) {
    processes.push_back(pid);
  }
  return processes;
}

UnitChange read_unit_change(sd_bus_message* message) {
  UnitChange change;
  if (sd_bus_message_enter_container(message, 'a', "{sv}") <= 0) return change;
  while (sd_bus_message_enter_container(message, 'e', "sv") > 0) {
    const std::string name = read_string(message);
    if (name == "ActiveState") {
      change.active_state = read_variant_string(message);
    } else if (name == "Job") {
      change.has_job = names_job(message);
    } else if (sd_bus_message_skip(message, "v") < 0) {
      break;
    }
    if (sd_bus_message_exit_container(message) < 0) break;
  }
  return change;
}

std::uint64_t read_variant_time(sd_bus_message* message) {
  std::uint64_t time = 0;
  return sd_bus_message_read(message, "v", "t", &time) > 0 ? time : 0;
}

}  // namespace systole::executor
