#include "crmd/admin/cli/lvs/listing.h"

#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"

namespace systole::crmd::lvs_command {
namespace {

using base::cat;
using cli::Json;
using cli::or_null;
using cli::Row;

constexpr int kJsonVersion = 1;

std::string state_text(const lvs::ServerReport& server) {
  std::string text = server.is_fallback ? "fallback" : server.health;
  if (server.drained) text += ", drained";
  return server.reason.empty() ? text : cat(text, " (", server.reason, ")");
}

Row row_of(const lvs::ServerReport& server) {
  const auto in_table = [&](std::uint32_t number) { return server.weight ? cat(number) : "-"; };
  return {to_string(server.endpoint),
          server.method,
          cat(in_table(server.weight.value_or(0)), "/", server.configured_weight),
          in_table(server.active_connections),
          in_table(server.inactive_connections),
          state_text(server)};
}

std::string server_table(const lvs::ServiceReport& service, const cli::Terminal& terminal) {
  if (service.servers.empty()) return "    no real servers\n";
  std::vector<Row> rows = {{"SERVER", "METHOD", "WEIGHT", "ACTIVE", "INACTIVE", "STATE"}};
  for (const lvs::ServerReport& server : service.servers) rows.push_back(row_of(server));
  return cli::table_text(rows, terminal, {.indent = 4});
}

Json server_json(const lvs::ServerReport& server) {
  return {{"address", server.endpoint.address.text()},
          {"port", server.endpoint.port},
          {"method", server.method},
          {"fallback", server.is_fallback},
          {"health", server.health},
          {"reason", or_null(server.reason)},
          {"drained", server.drained},
          {"configured_weight", server.configured_weight},
          {"weight", server.weight ? Json(*server.weight) : Json()},
          {"active_connections", server.active_connections},
          {"inactive_connections", server.inactive_connections}};
}

}  // namespace

std::string listing_text(const std::vector<Listing>& listings, const cli::Terminal& terminal) {
  if (listings.empty()) return "No resource uses the agent ocf:systole:lvs.\n";
  std::string text;
  for (const Listing& listing : listings) {
    if (!text.empty()) text += "\n";
    text += listing.report.resource;
    if (!listing.error.empty()) {
      text += cat(": ", listing.error);
    } else if (!listing.running) {
      text += ": not running on this node; showing the configuration";
    }
    text += "\n";
    for (const lvs::ServiceReport& service : listing.report.services) {
      text +=
          cat("  ", service.service, " ", service.scheduler, "\n", server_table(service, terminal));
    }
  }
  return text;
}

std::string listing_json(const std::vector<Listing>& listings) {
  Json resources = Json::array();
  for (const Listing& listing : listings) {
    Json services = Json::array();
    for (const lvs::ServiceReport& service : listing.report.services) {
      services.push_back({{"service", service.service},
                          {"scheduler", service.scheduler},
                          {"servers", cli::json_array(service.servers, server_json)}});
    }
    resources.push_back({{"id", listing.report.resource},
                         {"running", listing.running},
                         {"error", or_null(listing.error)},
                         {"services", services}});
  }
  return cli::json_text({{"version", kJsonVersion}, {"resources", resources}});
}

std::string update_json(const ipvs::Endpoint& server, bool drained,
                        const std::vector<Update>& updates) {
  Json resources = Json::array();
  for (const Update& update : updates) {
    resources.push_back(
        {{"id", update.resource},
         {"changed", update.changed},
         {"applied", update.applied},
         {"active_connections", update.applied ? Json(update.active_connections) : Json()}});
  }
  return cli::json_text({{"version", kJsonVersion},
                         {"server", to_string(server)},
                         {"drained", drained},
                         {"resources", resources}});
}

}  // namespace systole::crmd::lvs_command
