#include "lib/import/piranha.h"

#include <algorithm>
#include <array>
#include <limits>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/block.h"
#include "lib/import/braces.h"
#include "lib/import/patterns.h"
#include "lib/import/pool.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr int kPrimaryScore = 100;
constexpr Bounds kUpToADay = {0, 86400};

constexpr auto kPiranhaDisposals = std::to_array<Disposal>({
    {"heartbeat heartbeat_port keepalive", "Corosync exchanges the heartbeats"},
    {"serial_no rsh_command sync", "the cluster replicates its configuration itself"},
    {"debug_level", "the cluster has its own log settings"},
    {"ipvsadm", "the agent programs the kernel directly"},
    {"hard_shutdown", "a stop always removes the virtual services"},
    {"primary_shared backup_shared reservation_conflict_action",
     "use fence_scsi for SCSI reservations"},
    {"syncd_iface syncd_id", "syncdaemon is off"},
    {"nat_router nat_nmask", "only a NAT director has a router address"},
});

constexpr auto kPiranhaServiceDisposals = std::to_array<Disposal>({
    {"load_monitor client_monitor", "weights are static; the agent does not measure the load"},
    {"master dirs", "the cluster does not copy files between nodes"},
});

constexpr auto kFailoverDisposals = std::to_array<Disposal>({
    {"scheduler persistent pmask fwmark quiesce_server sorry_server reentry load_monitor",
     "a failover service is not load-balanced"},
    kPiranhaServiceDisposals[1],
});

/// Checks the equals signs and removes them, and the directives that have no value.
void remove_equals_signs(Conversion& conversion, std::vector<Directive>& directives) {
  for (Directive& directive : directives) {
    directive.keyword = base::to_lower(directive.keyword);
    if (is_one_of(directive.keyword, "virtual failover server")) {
      if (directive.values.empty() || directive.value() == "=") {
        conversion.expected(directive, "a name and a block in braces");
      }
      remove_equals_signs(conversion, directive.children);
    } else if (directive.value() == "=") {
      directive.values.erase(directive.values.begin());
      if (directive.values.size() > 1 && std::find(directive.values.begin(), directive.values.end(),
                                                   "=") != directive.values.end()) {
        conversion.fail(directive.place,
                        "expected one NAME = VALUE on a line; quote a value that contains =");
      }
    } else {
      conversion.fail(directive.place, "expected NAME = VALUE");
    }
  }
  // Piranha's web interface writes empty fields and 0.0.0.0 for settings that are not in use.
  std::erase_if(directives, [&](const Directive& directive) {
    const bool is_unset = directive.value().empty() ||
                          (directive.value() == "0.0.0.0" && directive.keyword != "address");
    if (is_unset) conversion.drop_unknown(directive, "it is not set");
    return is_unset;
  });
}

/// The bytes of a string of lvs.cf, which may escape line ends, tabs, quotes and backslashes.
std::string piranha_bytes(std::string_view text) {
  constexpr std::string_view kLetters = "nrt'\"\\";
  constexpr std::string_view kMeanings = "\n\r\t'\"\\";
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_escape = text[at] == '\\' && at + 1 < text.size();
    const std::size_t letter = is_escape ? kLetters.find(text[at + 1]) : kLetters.npos;
    bytes += letter == kLetters.npos ? text[at] : kMeanings[letter];
    if (letter != kLetters.npos) ++at;
  }
  return bytes;
}

/// What nanny sends to a service and expects from it.
struct Nanny {
  std::string send{};
  /// With %h for the address; any other % is doubled.
  Words program{};
  /// Has check_expect, if there is an expectation.
  Check expectation{};
  Duration timeout = std::chrono::seconds(10);
};

Nanny read_nanny(Conversion& conversion, Block& block) {
  Nanny nanny{.send = piranha_bytes(block.text("send", "request of the check").value_or(""))};
  nanny.timeout =
      block.seconds("timeout", "interval and timeout of the check").value_or(nanny.timeout);
  if (const Directive* program = block.take("send_program", "command of the check")) {
    for (const std::string& word : command_in(conversion, *program, program->value())) {
      Words pieces = split_fields(word, "%h");
      for (std::string& piece : pieces) piece = without_placeholders(piece);
      nanny.program.push_back(join_fields(pieces, "%h"));
    }
  }
  const bool is_pattern = block.flag("use_regex", "pattern of the check").value_or(false);
  const Directive* expect = block.take("expect", "pattern of the check");
  if (expect == nullptr) return nanny;
  const std::string text = piranha_bytes(expect->value());
  if (is_pattern && text != "*") {
    add_expectation(conversion, *expect, text, nanny.expectation);
  } else {
    nanny.expectation.options = {{"check_expect", text == "*" ? "." : "^" + literal_pattern(text)}};
  }
  return nanny;
}

class PiranhaConverter {
 public:
  PiranhaConverter(Conversion& conversion, Place file, const std::vector<Directive>& top)
      : conversion_(conversion), file_(file), global_(conversion, top) {}

  void convert() {
    read_nodes();
    const bool balances = global_.choice("service", "kind of the resources", "lvs fos") != "fos";
    read_director_settings(balances);
    for (const Directive* section : global_.take_all("virtual failover")) {
      Block block(conversion_, section->children);
      if ((section->keyword == "virtual") != balances) {
        conversion_.note_block(*section, Outcome::kDropped, "'service' selects the other mode");
      } else if (conversion_.failed() || !is_active(*section, block)) {
        continue;
      } else if (balances) {
        read_virtual_server(*section, block);
      } else {
        read_failover_service(*section, block);
      }
    }
    if (addresses_.empty()) return;
    add_group(balances);
    global_.finish(kPiranhaDisposals);
  }

 private:
  bool is_active(const Directive& section, Block& block) {
    if (block.flag("active", "it is active").value_or(true)) return true;
    conversion_.note_block(section, Outcome::kDropped, "it is not active");
    return false;
  }

  void read_nodes() {
    std::vector<Node>& nodes = conversion_.cluster().nodes;
    const bool has_backup = global_.flag("backup_active", "number of nodes").value_or(true);
    for (const std::string_view role : {"primary", "backup"}) {
      const Directive* host = global_.take(role, "node in corosync.conf");
      if (host == nullptr && role == "primary") {
        return conversion_.fail(file_, "expected a line 'primary = ADDRESS'");
      }
      if (host != nullptr && role == "backup" && !has_backup) {
        conversion_.note(*host, Outcome::kDropped, "backup_active is 0");
      } else if (host != nullptr) {
        nodes.push_back(
            {cat(Address::parse(host->value()) ? role : host->value()), {node_word(*host)}});
      }
    }
    read_private_links();
    name_nodes();
    conversion_.cluster().dead_time =
        global_.seconds("deadtime", "token timeout in corosync.conf").value_or(Duration(5000));
  }

  std::string node_word(const Directive& host) {
    if (!is_node_word(host.value())) conversion_.expected(host, "an address");
    conversion_.add_own_address(host.value());
    return cat(host.value());
  }

  void read_private_links() {
    std::vector<Node>& nodes = conversion_.cluster().nodes;
    const std::array links = {global_.take("primary_private", "second link in corosync.conf"),
                              global_.take("backup_private", "second link in corosync.conf")};
    const bool is_complete = nodes.size() == 2 && links[0] != nullptr && links[1] != nullptr;
    for (std::size_t at = 0; at < links.size(); ++at) {
      if (is_complete) {
        nodes[at].addresses.push_back(node_word(*links[at]));
      } else if (links[at] != nullptr) {
        conversion_.note(*links[at], Outcome::kDropped,
                         "a second link needs an address on two nodes");
      }
    }
  }

  void name_nodes() {
    std::vector<Node>& nodes = conversion_.cluster().nodes;
    const std::vector<Node>& given = conversion_.options().nodes;
    if (given.empty() && nodes.front().name == "primary") {
      conversion_.leave_work(
          "lvs.cf has no host names, so the nodes are called primary and backup. To use their host "
          "names, import again with --node PRIMARY --node BACKUP.");
    }
    if (!given.empty() && given.size() != nodes.size()) {
      return conversion_.fail_usage(cat("lvs.cf has ", nodes.size(),
                                        " active nodes; give --node for each, the primary first"));
    }
    for (std::size_t at = 0; at < given.size(); ++at) {
      nodes[at].name = given[at].name;
      if (!given[at].addresses.empty()) nodes[at].addresses = given[at].addresses;
    }
  }

  void read_director_settings(bool balances) {
    const auto network = global_.choice("network", "parameter method", "nat direct tunnel");
    method_ = network == "direct" ? "dr" : network.value_or("nat");
    if (global_.flag("syncdaemon", "parameter sync_interface").value_or(false)) {
      const Directive* nic = global_.take("syncd_iface", "parameter sync_interface");
      director_parameters_ = {
          {"sync_interface",
           nic == nullptr ? "eth0" : interface_in(conversion_, *nic, nic->value())},
          {"sync_id", cat(global_.number("syncd_id", "parameter sync_id", {0, 255}).value_or(0))}};
    }
    for (const std::string_view name : {"tcp_timeout", "tcpfin_timeout", "udp_timeout"}) {
      const int seconds = global_.number(name, cat("parameter ", name), kUpToADay).value_or(0);
      if (seconds != 0) director_parameters_.emplace_back(name, cat(seconds, "s"));
    }
    if (balances) return;
    for (const Directive* unused : global_.take_all("network syncdaemon syncd_iface syncd_id "
                                                    "tcp_timeout tcpfin_timeout udp_timeout")) {
      conversion_.note(*unused, Outcome::kDropped, "failover services are not load-balanced");
    }
  }

  /// Reads "ADDRESS INTERFACE:LABEL". Several services may share an address.
  Address add_address(const Directive& line, const Directive* netmask) {
    FloatingAddress address{origin_of(line), conversion_.address_of(line, line.value())};
    if (line.values.size() > 1) set_interface(conversion_, line.value(1), address);
    if (netmask != nullptr) {
      address.netmask = netmask->value();
      if (address.address.prefix_length(address.netmask).value_or(0) == 0) {
        conversion_.expected(*netmask, "a netmask");
      }
    }
    const auto [position, is_new] = positions_.try_emplace(address.address, addresses_.size());
    if (is_new) {
      addresses_.push_back(address);
    } else {
      const FloatingAddress& same = addresses_[position->second];
      conversion_.note(
          line, same.nic == address.nic ? Outcome::kConverted : Outcome::kApproximated,
          cat("line ", same.origin.place.line, " defines the resource of this address"));
    }
    return address.address;
  }

  VirtualService read_service_address(const Directive& section, Block& block) {
    VirtualService service{
        .protocol = block.choice("protocol", "protocol of the service", "tcp udp").value_or("tcp"),
        .port = 80};
    if (const Directive* port = block.take("port", "port of the service")) {
      service.port = conversion_.port_of(*port, port->value());
    }
    const Directive* netmask = block.take("vip_nmask", "parameter cidr_netmask");
    if (const Directive* address = block.take("address", "floating address")) {
      service.address = add_address(*address, netmask);
    } else {
      conversion_.expected(section, "a line 'address = ADDRESS INTERFACE' in the block");
    }
    return service;
  }

  Check read_server_check(Block& block, const VirtualService& service) {
    const Nanny nanny = read_nanny(conversion_, block);
    Check check{.kind = service.protocol};
    if (!nanny.program.empty()) {
      check = command_check(conversion_, nanny.program);
    } else if (!nanny.send.empty()) {
      check.options = {{"check_send", escaped_bytes(nanny.send)}};
    }
    const Parameters& expectation = nanny.expectation.options;
    check.options.insert(check.options.end(), expectation.begin(), expectation.end());
    const int reentry = block.number("reentry", "parameter reentry", kUpToADay).value_or(180);
    check.options.insert(check.options.end(),
                         {{"check_interval", base::cib_duration(nanny.timeout)},
                          {"check_timeout", base::cib_duration(nanny.timeout)},
                          {"reentry", cat(reentry, "s")}});
    return check;
  }

  void read_real_server(const Directive& section, RealServer server, Pool& pool) {
    Block block(conversion_, section.children);
    if (!is_active(section, block)) return;
    server.origin = origin_of(section);
    if (const Directive* address = block.take("address", "parameter real_servers")) {
      server.address = conversion_.address_of(*address, address->value());
    } else {
      conversion_.expected(section, "a line 'address = ADDRESS' in the block");
    }
    if (const Directive* port = block.take("port", "parameter real_servers")) {
      server.port = conversion_.port_of(*port, port->value());
    }
    const int weight = block.number("weight", "weight of the server").value_or(1);
    if (weight != 1) server.options.emplace_back("weight", cat(weight));
    block.finish();
    add_server(conversion_, pool, std::move(server));
  }

  void read_virtual_server(const Directive& section, Block& block) {
    VirtualService service = read_service_address(section, block);
    service.mark = block.number("fwmark", "parameter service", {0, std::numeric_limits<int>::max()})
                       .value_or(0);
    Pool pool{origin_of(section), cat(section.value()), {service}, director_parameters_};
    pool.parameters.emplace_back(
        "scheduler", block.choice("scheduler", "parameter scheduler", kSchedulers).value_or("wlc"));
    if (const int time =
            block.number("persistent", "parameter persistent", kUpToADay).value_or(0)) {
      pool.parameters.emplace_back("persistent", cat(time, "s"));
    }
    if (const Directive* mask = block.take("pmask", "parameter persistent_netmask")) {
      add_persistent_netmask(conversion_, *mask, pool);
    }
    if (block.flag("quiesce_server", "parameter quiescent").value_or(false)) {
      pool.parameters.emplace_back("quiescent", "true");
    }
    RealServer server{.port = service.port, .method = method_};
    if (const Directive* sorry = block.take("sorry_server", "parameter fallback")) {
      pool.fallbacks = {{origin_of(*sorry), conversion_.address_of(*sorry, sorry->value()),
                         service.port, method_}};
    }
    server.checks = {read_server_check(block, service)};
    for (const Directive* real : block.take_all("server")) {
      if (!conversion_.failed()) read_real_server(*real, server, pool);
    }
    block.finish(kPiranhaServiceDisposals);
    if (forwards_to_a_node(conversion_, pool)) {
      active_directors_.push_back(pool_resource(conversion_, pool));
    } else {
      directors_.push_back(add_director(conversion_, pool));
    }
  }

  /// The command line that checks a failover service. Empty if there is no way to check it.
  static std::string failover_test(const Nanny& nanny, const VirtualService& service) {
    const Parameters& expectation = nanny.expectation.options;
    const std::string pattern = expectation.empty() ? "" : expectation.front().second;
    if (!nanny.program.empty()) {
      Words program;
      for (const std::string& word : nanny.program) {
        Words pieces = split_fields(word, "%%");
        for (auto& piece : pieces)
          piece = join_fields(split_fields(piece, "%h"), service.address.text());
        program.push_back(join_fields(pieces, "%"));
      }
      const std::string run = cat("(exec ", command_line(program), ")");
      return pattern.empty() ? run : cat(run, " | grep -qaE -e ", quoted_word(pattern));
    }
    if (service.protocol == "udp" && pattern.empty()) return "";
    const std::string_view script =
        R"(exec 3<>"$1" && printf %b "$2" >&3 && { [ -z "$3" ] || grep -qaE -e "$3" <&3; })";
    return command_line(
        {"bash", "-c", cat(script), "check",
         cat("/dev/", service.protocol, "/", service.address.text(), "/", service.port),
         escaped_bytes(nanny.send), pattern});
  }

  void read_failover_service(const Directive& section, Block& block) {
    const VirtualService service = read_service_address(section, block);
    const std::string name(section.value());
    Parameters commands;
    std::vector<Words> lines;
    for (const std::string_view key : {"start_cmd", "stop_cmd"}) {
      const Directive* command = block.take(key, cat("parameter ", key));
      if (command == nullptr) return conversion_.expected(section, cat(key, " in the block"));
      lines.push_back(command_in(conversion_, *command, base::join(command->values, " ")));
      commands.emplace_back(key, "exec " + command_line(lines.back()));
    }
    // An init script can also tell whether its service runs.
    const std::string& program = lines[0][0];
    if (is_one_of(folder_of(program), "/etc/init.d/ /etc/rc.d/init.d/") &&
        lines == std::vector<Words>{{program, "start"}, {program, "stop"}}) {
      commands = {{"script", program}, {"status", "auto"}};
    }
    services_.push_back(script_resource(conversion_, section.place, name, commands));
    conversion_.note(section, Outcome::kConverted, "resource " + services_.back().id);
    const Nanny nanny = read_nanny(conversion_, block);
    block.finish(kFailoverDisposals);
    const std::string test = failover_test(nanny, service);
    conversion_.note(section, Outcome::kApproximated,
                     test.empty() ? cat("resource ", services_.back().id, " has no health check")
                                  : cat("resource ", services_.back().id,
                                        " is checked from its own node, not from the standby"));
    if (test.empty()) return;
    services_.push_back(
        {.id = conversion_.new_id(section.place, name + "-check"),
         .agent = "ocf:systole:check",
         .parameters = {{"command", test}, {"timeout", base::cib_duration(nanny.timeout)}},
         .meta = {{"migration-threshold", "1"}},
         .monitor_interval = nanny.timeout,
         .timeout = nanny.timeout * 2 + std::chrono::seconds(60)});
  }

  void add_hooks(Group& group) {
    std::array<std::vector<Words>, 2> commands;
    const std::array hooks = {global_.take("active_cmd", "resource hooks"),
                              global_.take("inactive_cmd", "resource hooks")};
    for (std::size_t at = 0; at < hooks.size(); ++at) {
      if (hooks[at] == nullptr) continue;
      commands[at] = {command_in(conversion_, *hooks[at], base::join(hooks[at]->values, " "))};
    }
    if (commands[0].empty() && commands[1].empty()) return;
    group.members.push_back(hook_resource(conversion_, file_, "hooks", commands[0], commands[1]));
  }

  void watch_links(const Group& group) {
    std::set<std::string> nics;
    for (const FloatingAddress& address : addresses_) nics.insert(address.nic);
    nics.erase("");
    for (const std::string& nic : nics) {
      const std::string id = conversion_.new_id(file_, "link-" + nic);
      add_clone(conversion_, file_,
                {.id = id,
                 .agent = "ocf:systole:check",
                 .parameters = {{"command", link_test(nic)}, {"attribute", id}},
                 .monitor_interval = std::chrono::seconds(2),
                 .timeout = std::chrono::seconds(60)});
      add_location(conversion_, file_, "needs-" + id,
                   {.resource = group.id, .score = kNever, .conditions = {{id, "ne", "1"}}});
    }
  }

  void add_group(bool balances) {
    if (balances && method_ == "nat") {
      const Directive* netmask = global_.take("nat_nmask", "parameter cidr_netmask");
      if (const Directive* router = global_.take("nat_router", "floating address")) {
        add_address(*router, netmask);
      }
    }
    Group group{.id = conversion_.new_id(file_, balances ? "addresses" : "services"),
                .members = active_directors_,
                .failure_timeout = kSlowRetry};
    for (const FloatingAddress& address : addresses_) {
      group.members.push_back(address_resource(conversion_, address));
    }
    group.members.insert(group.members.end(), services_.begin(), services_.end());
    add_hooks(group);
    if (global_.flag("monitor_links", "checks of the links").value_or(false)) watch_links(group);
    if (conversion_.failed()) return;
    add_location(conversion_, file_, "prefers-primary",
                 {.resource = group.id,
                  .score = kPrimaryScore,
                  .node = conversion_.cluster().nodes.front().name});
    for (const std::string& director : directors_) {
      add_dependency(conversion_, file_, group.id, director);
    }
    conversion_.cluster().groups.push_back(std::move(group));
  }

  Conversion& conversion_;
  Place file_;
  Block global_;
  std::string method_;
  /// The parameters that every director gets.
  Parameters director_parameters_;
  std::vector<FloatingAddress> addresses_;
  /// The index of each address in `addresses_`.
  std::map<Address, std::size_t> positions_;
  /// The ids of the clones of the virtual servers.
  Words directors_;
  /// The virtual servers that only the active router may have.
  std::vector<Primitive> active_directors_;
  /// The failover services and their checks.
  std::vector<Primitive> services_;
};

}  // namespace

void convert_piranha(Conversion& conversion, const Source& source) {
  std::vector<Line> lines = conversion.lines_of(source);
  for (Line& line : lines) line.text.resize(without_comment(line.text, "#").size());
  std::vector<Directive> top = parse_braces(conversion, lines, "=");
  remove_equals_signs(conversion, top);
  if (!conversion.failed())
    PiranhaConverter(conversion, conversion.whole_file(source), top).convert();
}

}  // namespace systole::importer
