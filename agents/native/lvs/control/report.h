#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agents/native/lvs/control/records.h"
#include "agents/native/lvs/table/config.h"
#include "agents/native/lvs/table/health.h"

namespace systole::lvs {

struct ServerReport {
  ipvs::Endpoint endpoint{};
  std::string method{};
  bool is_fallback = false;
  bool drained = false;
  /// A name of HealthState, or "unchecked" for a server without checks.
  std::string health{};
  std::string reason{};
  std::uint32_t configured_weight = 0;
  std::optional<std::uint32_t> weight{};  ///< in the kernel's table; absent if it is not in there
  std::uint32_t active_connections = 0;
  std::uint32_t inactive_connections = 0;

  bool operator==(const ServerReport&) const = default;
};

struct ServiceReport {
  std::string service{};
  std::string scheduler{};
  std::vector<ServerReport> servers{};

  bool operator==(const ServiceReport&) const = default;
};

/// What the director of one resource is doing, for `systole lvs`.
struct Report {
  std::string resource{};
  std::vector<ServiceReport> services{};

  bool operator==(const Report&) const = default;
};

using KernelTable = std::map<ipvs::ServiceId, std::vector<ipvs::DestinationEntry>>;

Report make_report(std::string resource, const Config& config, const HealthMap& health,
                   const KernelTable& table);

/// The virtual services whose real servers are all down, drained or without weight. A fallback
/// server does not count as a real one. A server whose first check is pending counts as working.
std::vector<std::string> unserved_services(const Report& report);

Records to_records(const Report& report);
/// Ignores records that are unknown or incomplete.
Report report_from(const Records& records);

}  // namespace systole::lvs
