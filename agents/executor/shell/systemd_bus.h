#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agents/executor/shell/bus_connection.h"

/// The names and the messages of org.freedesktop.systemd1(5).
namespace systole::executor {

inline constexpr const char* kSystemdBusName = "org.freedesktop.systemd1";
inline constexpr const char* kManagerPath = "/org/freedesktop/systemd1";
inline constexpr const char* kManager = "org.freedesktop.systemd1.Manager";
inline constexpr const char* kUnitInterface = "org.freedesktop.systemd1.Unit";
inline constexpr const char* kServiceInterface = "org.freedesktop.systemd1.Service";
inline constexpr const char* kProperties = "org.freedesktop.DBus.Properties";

/// The system bus of this machine ($DBUS_SYSTEM_BUS_ADDRESS). kNotConnected, or kBusy when
/// descriptors or memory are short.
base::Result<BusHandle> open_system_bus();

// These return an empty text or 0 if the message has no such value.
std::string read_string(sd_bus_message* message);
std::string read_path(sd_bus_message* message);
std::string read_variant_string(sd_bus_message* message);
std::uint32_t read_variant_number(sd_bus_message* message);
std::uint64_t read_variant_time(sd_bus_message* message);

/// Whether a unit's property Job is set.
bool names_job(sd_bus_message* message);

/// The process ids in the reply to GetProcesses.
std::vector<std::uint32_t> read_processes(sd_bus_message* message);

/// The changed properties of a unit in a PropertiesChanged signal.
struct UnitChange {
  std::string active_state;  ///< empty if the signal does not have it
  bool has_job = false;
};
UnitChange read_unit_change(sd_bus_message* message);

}  // namespace systole::executor
