#include <algorithm>
#include <cstdlib>
#include <thread>

#include "agents/native/lvs/control/channel.h"
#include "agents/native/lvs/table/drain_list.h"
#include "crmd/admin/cli/lvs/listing.h"
#include "crmd/admin/cli/lvs/resources.h"
#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/netlink/addresses.h"

namespace systole::crmd::lvs_command {
namespace {

using base::Errc;
using base::Result;

constexpr cli::CommandOption kResourceOption{
    "resource", 'r', "ID", "Work only on this resource (default: all that use ocf:systole:lvs)"};
constexpr auto kFileOption =
    facts::kFile.with_help("Work on the CIB in this file instead of the cluster");
constexpr cli::CommandOption kWaitOption{
    "wait", 'w', "", "drain: also wait until the server has no active connections"};
constexpr cli::CommandOption kTimeoutOption{
    "timeout", 'T', "DURATION",
    "How long to wait (default: 60s, or 1h with --wait; 0: do not wait)"};

constexpr std::string_view kHelp =
    "SERVER is ADDRESS:PORT, or ADDRESS for all its ports. A drain is stored in the CIB, so it\n"
    "applies to every director and survives takeovers and restarts.\n"
    "\n"
    "Exit status: 0 success, 1 a resource could not be listed, 2 a resource has an invalid\n"
    "parameter, 64 incorrect usage, 102 the cluster cannot be reached, 105 no such server or\n"
    "resource, 124 the change is saved but the wait timed out. A file that does not hold a valid\n"
    "CIB gives 78 or 105.";

constexpr std::string_view kLvsListHelp =
    "Shows the real servers as this node's director sees them.\n"
    "\n"
    "Example:\n"
    "  Validate the parameters in a file:\n"
    "    systole lvs list -x cib.xml";

constexpr std::string_view kLvsDrainHelp =
    "SERVER is ADDRESS:PORT, or ADDRESS for all its ports. Existing connections continue.\n"
    "\n"
    "Example:\n"
    "  Take a server out for maintenance:\n"
    "    systole lvs drain 192.0.2.11 --wait";

constexpr std::string_view kLvsRestoreHelp =
    "SERVER is ADDRESS:PORT, or ADDRESS for all its ports.\n"
    "\n"
    "Example:\n"
    "  Bring a server back:\n"
    "    systole lvs restore 192.0.2.11";

std::vector<cli::CommandAction> lvs_actions() {
  return {
      {"list",
       "show the real servers (the default)",
       "",
       {kResourceOption, kFileOption},
       kLvsListHelp},
      {"drain",
       "send no new connections to a server",
       "SERVER",
       {kResourceOption, kFileOption, kWaitOption, kTimeoutOption},
       kLvsDrainHelp},
      {"restore",
       "undo a drain",
       "SERVER",
       {kResourceOption, kFileOption, kTimeoutOption},
       kLvsRestoreHelp},
  };
}

constexpr base::Milliseconds kAnswerTimeout{10000};
constexpr base::Milliseconds kPollInterval{200};

struct Request {
  std::optional<Direction> direction{};  ///< absent for `list`
  ipvs::Endpoint server{};
  std::optional<std::string> resource{};
  facts::Source source{};
  bool until_idle = false;
  base::Milliseconds timeout{0};

  /// This node's directors belong only to the cluster that this node is in.
  bool uses_directors() const { return source.is_local(); }
  bool selects(std::string_view id) const { return !resource || *resource == id; }
};

Result<Request> read_request(const cli::Call& call) {
  auto source = facts::choose_source(call);
  if (!source) return {Errc::kUsage, source.error().message};
  Request request{.resource = call.value(kResourceOption),
                  .source = *std::move(source),
                  .until_idle = call.has(kWaitOption)};
  const std::string verb = call.arguments().empty() ? "list" : call.arguments().front();
  if (verb != "list" && verb != "drain" && verb != "restore") {
    return {Errc::kUsage, base::cat("unknown command '", verb, "'; use list, drain or restore")};
  }
  if (request.until_idle && verb != "drain") return {Errc::kUsage, "--wait applies only to drain"};
  const auto timeout =
      call.duration(kTimeoutOption, std::chrono::minutes(request.until_idle ? 60 : 1));
  if (!timeout) return timeout.error();
  request.timeout = *timeout;
  if (verb == "list") {
    if (call.arguments().size() <= 1) return request;
    return {Errc::kUsage, "list takes no argument; to choose a resource, use --resource"};
  }
  const auto server =
      call.arguments().size() == 2 ? ipvs::parse_endpoint(call.arguments()[1]) : std::nullopt;
  if (!server) return {Errc::kUsage, base::cat(verb, " needs one server: ADDRESS or ADDRESS:PORT")};
  request.server = *server;
  request.direction = verb == "drain" ? Direction::kDrain : Direction::kRestore;
  return request;
}

lvs::RunFiles files_of(std::string_view resource) {
  const char* given = std::getenv("HA_RSCTMP");
  return lvs::run_files_of(given != nullptr && *given != '\0' ? given : "/run/resource-agents",
                           resource);
}

/// kNotFound if the resource is not started on this node.
Result<lvs::Report> ask_director(const lvs::RunFiles& files) {
  const auto answer = lvs::ask_checker(files, {{"report"}}, kAnswerTimeout);
  if (answer) return lvs::report_from(*answer);
  if (answer.error().code == Errc::kPermission) {
    return {Errc::kPermission, "only root can see the state of the director"};
  }
  if (answer.error().code == Errc::kNotConnected && access(files.claim().c_str(), F_OK) != 0) {
    return {Errc::kNotFound, "it is not running on this node"};
  }
  return answer.error();
}

Result<std::vector<Resource>> selected_resources(client::CibClient& cib, const Request& request) {
  const auto document = cib.query("configuration");
  if (!document) return document.error();
  std::vector<Resource> resources = find_resources(document->root());
  std::erase_if(resources, [&](const Resource& each) { return !request.selects(each.id); });
  if (request.resource && resources.empty()) {
    return {Errc::kNotFound,
            base::cat("'", *request.resource, "' is not a primitive of the agent ocf:systole:lvs")};
  }
  return resources;
}

Listing listing_of(const Resource& resource, const Request& request) {
  Listing listing{.report = {.resource = resource.id}};
  const auto config = lvs::read_config(resource.parameters);
  if (config) listing.report = lvs::make_report(resource.id, *config, {}, {});
  if (request.uses_directors()) {
    const auto report = ask_director(files_of(resource.id));
    listing.running = report.ok();
    if (report) listing.report = *report;
    if (!report && report.error().code != Errc::kNotFound) listing.error = report.error().message;
  }
  if (!config) listing.error = config.error().message;
  return listing;
}

/// The directors keep forwarding while the cluster is down, and can then still be listed.
std::vector<Listing> running_directors(const Request& request) {
  std::vector<Listing> listings;
  for (const lvs::RunFiles& files : lvs::started_resources(files_of("").directory).value_or({})) {
    const auto report = ask_director(files);
    if (report && request.selects(report->resource)) listings.push_back({*report, true});
  }
  return listings;
}

Result<int> list(const Request& request, cli::Call& call) {
  std::vector<Listing> listings;
  int code = 0;
  if (const auto cib = facts::connect(request.source.cib)) {
    const auto resources = selected_resources(**cib, request);
    if (!resources) return resources.error();
    for (const Resource& resource : *resources) {
      listings.push_back(listing_of(resource, request));
      if (listings.back().error.empty()) continue;
      code = std::max(code, config_of(resource) ? 1 : 2);
    }
  } else {
    code = call.report(cib.error());
    if (request.uses_directors()) listings = running_directors(request);
    if (listings.empty()) return code;
  }
  call.print(call.wants_json() ? listing_json(listings) : listing_text(listings, call.terminal()));
  return code;
}

/// A standby director without connection synchronisation counts no connections, however many the
/// server has. Which director gets the packets of a firewall mark cannot be told.
bool sees_connections(const lvs::Config& config) {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (config.sync || !socket) return true;
  return std::ranges::any_of(config.services, [&](const lvs::VirtualService& each) {
    if (each.service.id.mark != 0) return true;
    const auto entries = netlink::find_address(*socket, each.service.id.endpoint.address);
    return !entries || !entries->empty();
  });
}

/// The resources that the drain or restore concerns. It fails before anything is changed if a
/// resource is invalid, because nobody can tell whether that one uses the server.
Result<std::vector<Update>> plan_updates(const std::vector<Resource>& resources,
                                         const Request& request) {
  std::vector<Update> updates;
  for (Resource resource : resources) {
    const auto config = config_of(resource);
    if (!config) return config.error();
    const auto drained = lvs::parse_drain_list(resource.parameters["drained"]);
    // A server that has left the configuration can still be removed from the list.
    const bool is_listed = request.direction == Direction::kRestore &&
                           lvs::with_restored(*drained, request.server, *config) != *drained;
    if (is_listed || !lvs::servers_covered(*config, request.server).empty()) {
      updates.push_back({.resource = resource.id});
    }
  }
  if (!updates.empty()) return updates;
  return {Errc::kNotFound, base::cat(to_string(request.server), " is not a server of ",
                                     request.resource.value_or("any ocf:systole:lvs resource"))};
}

/// Fills in `applied` and the connections, and returns whether the wait is over.
bool note_progress(const lvs::Report& report, const Request& request, Update& update) {
  update.applied = true;
  update.active_connections = 0;
  for (const lvs::ServiceReport& service : report.services) {
    for (const lvs::ServerReport& server : service.servers) {
      if (!lvs::covers(request.server, server.endpoint)) continue;
      if (server.drained != (request.direction == Direction::kDrain)) update.applied = false;
      update.active_connections += server.active_connections;
    }
  }
  return update.applied && (!request.until_idle || update.active_connections == 0);
}

Result<void> wait_for_director(const Request& request, Update& update,
                               std::chrono::steady_clock::time_point deadline) {
  while (true) {
    const auto report = request.uses_directors()
                            ? ask_director(files_of(update.resource))
                            : Result<lvs::Report>(Errc::kNotFound, "this is not its cluster");
    if (!report) {
      const bool is_out_of_sight =
          report.error().code == Errc::kNotFound || report.error().code == Errc::kPermission;
      if (is_out_of_sight && !request.until_idle) return {};
      return {Errc::kIo, base::cat("the change is saved, but cannot wait for ", update.resource,
                                   ": ", report.error().message)};
    }
    if (note_progress(*report, request, update)) return {};
    if (request.timeout.count() == 0 && !request.until_idle) return {};
    if (std::chrono::steady_clock::now() >= deadline) break;
    std::this_thread::sleep_for(kPollInterval);
  }
  if (update.applied) {
    return {Errc::kTimeout, base::cat(to_string(request.server),
                                      " still has active connections in ", update.resource)};
  }
  return {Errc::kTimeout,
          base::cat("the change is saved, but the cluster has not reloaded ", update.resource,
                    " on this node; check 'systole status' for maintenance mode or a failure")};
}

std::string update_text(const Request& request, const Update& update) {
  const bool drains = request.direction == Direction::kDrain;
  std::string text = base::cat(update.resource, ": ", to_string(request.server));
  if (update.changed) text += drains ? " is drained" : " is restored";
  if (!update.changed) text += drains ? " was already drained" : " was not drained";
  if (!update.applied) return text + " in the configuration";
  return drains ? base::cat(text, "; active connections: ", update.active_connections) : text;
}

Result<void> drain_or_restore(const Request& request, Direction direction, cli::Call& call) {
  const auto cib = facts::connect(request.source.cib);
  if (!cib) return cib.error();
  const auto resources = selected_resources(**cib, request);
  if (!resources) return resources.error();
  auto updates = plan_updates(*resources, request);
  if (!updates) return updates.error();
  for (Update& update : *updates) {
    const auto changed = update_drained(**cib, update.resource, request.server, direction);
    if (!changed) return changed.error();
    update.changed = *changed;
  }
  const auto deadline = std::chrono::steady_clock::now() + request.timeout;
  Result<void> result;
  for (Update& update : *updates) {
    Result<void> waited = wait_for_director(request, update, deadline);
    const auto config = config_of(*std::ranges::find(*resources, update.resource, &Resource::id));
    if (waited && request.until_idle && config && !sees_connections(*config)) {
      waited = base::Error{
          Errc::kIo,
          base::cat("the change is saved, but cannot wait for ", update.resource,
                    ": this node is a standby and does not see the connections; repeat the "
                    "command on the node that has the virtual address")};
    }
    if (result) result = std::move(waited);
    if (call.wants_text()) call.print(base::cat(update_text(request, update), "\n"));
  }
  if (call.wants_json()) {
    call.print(update_json(request.server, direction == Direction::kDrain, *updates));
  }
  return result;
}

Result<int> run(cli::Call& call) {
  const auto request = read_request(call);
  if (!request) return request.error();
  const std::optional<Direction> direction = request->direction;
  if (!direction) return list(*request, call);
  if (const auto done = drain_or_restore(*request, *direction, call); !done) return done.error();
  return 0;
}

}  // namespace

cli::Command command() {
  return {.name = "lvs",
          .summary = "list, drain and restore the real servers of a load balancer",
          .usage = "[list | drain SERVER | restore SERVER]",
          .max_arguments = 2,
          .options = {kResourceOption, kFileOption, kWaitOption, kTimeoutOption},
          .help = kHelp,
          .run = run,
          .actions = lvs_actions()};
}

}  // namespace systole::crmd::lvs_command
