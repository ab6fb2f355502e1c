#include "agents/native/lvs/control/report.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

using EntryIndex = std::map<ipvs::Endpoint, const ipvs::DestinationEntry*>;

constexpr std::size_t kServerFields = 11;

ServerReport describe_server(const RealServer& server, const HealthMap& checks,
                             const EntryIndex& entries) {
  const Health health = health_of(server, checks);
  ServerReport report{
      .endpoint = server.destination.endpoint,
      .method = std::string(to_string(server.destination.method)),
      .drained = server.drained,
      .health = std::string(server.checks.empty() ? "unchecked" : to_string(health.state)),
      .reason = health.reason,
      .configured_weight = server.destination.weight};
  if (const auto found = entries.find(report.endpoint); found != entries.end()) {
    report.weight = found->second->destination.weight;
    report.active_connections = found->second->active_connections;
    report.inactive_connections = found->second->inactive_connections;
  }
  return report;
}

ServerReport server_from(const Record& record) {
  const auto number = [&](std::size_t field) {
    return base::parse_integer<std::uint32_t>(record[field]);
  };
  return {.endpoint = ipvs::parse_endpoint(record[1]).value_or(ipvs::Endpoint()),
          .method = record[2],
          .is_fallback = record[3] == "fallback",
          .drained = record[4] == "drained",
          .health = record[5],
          .reason = record[6],
          .configured_weight = number(7).value_or(0),
          .weight = number(8),
          .active_connections = number(9).value_or(0),
          .inactive_connections = number(10).value_or(0)};
}

}  // namespace

Report make_report(std::string resource, const Config& config, const HealthMap& health,
                   const KernelTable& table) {
  Report report{.resource = std::move(resource)};
  for (const VirtualService& service : config.services) {
    EntryIndex entries;
    if (const auto found = table.find(service.service.id); found != table.end()) {
      for (const auto& entry : found->second) entries.emplace(entry.destination.endpoint, &entry);
    }
    ServiceReport described{to_string(service.service.id), service.service.scheduler};
    for (const RealServer& server : service.servers) {
      described.servers.push_back(describe_server(server, health, entries));
    }
    for (const RealServer& server : service.fallbacks) {
      described.servers.push_back(describe_server(server, health, entries));
      described.servers.back().is_fallback = true;
    }
    report.services.push_back(std::move(described));
  }
  return report;
}

std::vector<std::string> unserved_services(const Report& report) {
  const auto works = [](const ServerReport& server) {
    return !server.is_fallback && !server.drained && server.configured_weight > 0 &&
           server.health != to_string(HealthState::kDown) &&
           server.health != to_string(HealthState::kRecovering);
  };
  std::vector<std::string> names;
  for (const ServiceReport& service : report.services) {
    if (std::ranges::none_of(service.servers, works)) names.push_back(service.service);
  }
  return names;
}

Records to_records(const Report& report) {
  Records records = {{"resource", report.resource}};
  for (const ServiceReport& service : report.services) {
    records.push_back({"service", service.service, service.scheduler});
    for (const ServerReport& server : service.servers) {
      records.push_back({"server", to_string(server.endpoint), server.method,
                         server.is_fallback ? "fallback" : "", server.drained ? "drained" : "",
                         server.health, server.reason, base::cat(server.configured_weight),
                         server.weight ? base::cat(*server.weight) : "",
                         base::cat(server.active_connections),
                         base::cat(server.inactive_connections)});
    }
  }
  return records;
}

Report report_from(const Records& records) {
  Report report;
  for (const Record& record : records) {
    if (record[0] == "resource" && record.size() >= 2) {
      report.resource = record[1];
    } else if (record[0] == "service" && record.size() >= 3) {
      report.services.push_back({record[1], record[2]});
    } else if (record[0] == "server" && record.size() >= kServerFields &&
               !report.services.empty()) {
      report.services.back().servers.push_back(server_from(record));
    }
  }
  return report;
}

}  // namespace systole::lvs
