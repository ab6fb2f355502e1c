#include "lib/import/keepalived/globals.h"

#include <array>

#include "lib/base/strings.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr auto kGlobalDisposals = std::to_array<Disposal>({
    {"notification_email notification_email_from smtp_* no_email_faults no_checker_emails",
     "configure an alert with alert_smtp.sh.sample to get mail"},
    {"startup_script* shutdown_script*", "run the script from a systemd unit"},
    {"notify_fifo* vrrp_notify_* lvs_notify_* fifo_write_vrrp_states_on_reload",
     "configure an alert to be notified of changes"},
    {"snmp_socket enable_snmp* enable_traps enable_dbus dbus_*",
     "the cluster has no SNMP or D-Bus interface; use the dashboard's metrics"},
    {"vrrp_garp_* vrrp_gna_interval vrrp_min_garp", "the agent ip has its own announcements"},
    {"vrrp_* default_interface", "Corosync replaces VRRP"},
    {"lvs_flush*", "the agent manages only its own virtual services"},
    {"enable_script_security", "the cluster does not check the permissions of scripts"},
    {"nftables*", "the cluster installs no firewall rules"},
    {"process_name* checker_* bfd_* lvs_process_name lvs_netlink_* process_monitor_* "
     "tmp_config_directory config_save_dir data_use_instance dynamic_interfaces reload_* umask "
     "random_seed include_check max_auto_priority min_auto_priority_delay log_unknown_vrids "
     "disable_local_igmp vmac_prefix vmac_addr_prefix use_symlink_paths rs_init_notifies "
     "linkbeat_use_polling json_version",
     "it tunes keepalived itself"},
});

std::string user_in(Conversion& conversion, const Directive& line, const Words& words) {
  if (words.empty() || !is_made_of(words[0], "._-") || words[0].starts_with('-')) {
    conversion.expected(line, "a user name; put a command with arguments into quotes");
    return {};
  }
  if (words.size() > 1) {
    conversion.note(line, Outcome::kApproximated, "scripts run with the user's primary group");
  }
  return words[0] == "root" ? "" : words[0];
}

Parameters read_lvs_timeouts(Conversion& conversion, const Directive& line) {
  Parameters parameters;
  for (const std::string_view name : {"tcp", "tcpfin", "udp"}) {
    int seconds = 0;
    for (std::size_t at = 0; at < line.values.size(); at += 2) {
      if (!is_one_of(line.value(at), "tcp tcpfin udp")) {
        conversion.expected_or_ignored(line, "tcp, tcpfin or udp", Outcome::kApproximated);
      } else if (line.value(at) == name) {
        seconds = number_or_ignored(conversion, line, line.value(at + 1), {0, 2000000}).value_or(0);
      }
    }
    if (seconds != 0) parameters.emplace_back(cat(name, "_timeout"), cat(seconds, "s"));
  }
  return parameters;
}

}  // namespace

Words KeepalivedScript::as_user() const {
  Words words = command;
  if (!user.empty()) words.insert(words.begin(), {"/sbin/runuser", "-u", user, "--"});
  return words;
}

KeepalivedGlobals read_keepalived_globals(Conversion& conversion, Block& top) {
  KeepalivedGlobals globals;
  for (const Directive* section : top.take_all("global_defs")) {
    conversion.note(*section, Outcome::kConverted, "see its lines");
    Block block(conversion, section->children);
    globals.router_id = block.text("router_id lvs_id", "name of the node, unless --node gives it")
                            .value_or(globals.router_id);
    if (const Directive* user = block.take("script_user", "user of the scripts")) {
      globals.script_user = user_in(conversion, *user, user->values);
      globals.names_script_user = true;
    }
    if (const Directive* sync = block.take("lvs_sync_daemon", "parameter sync_interface")) {
      globals.sync_daemon = sync;
    }
    if (const Directive* timeouts = block.take("lvs_timeouts", "timeouts of the directors")) {
      globals.lvs_timeouts = read_lvs_timeouts(conversion, *timeouts);
    }
    block.finish(kGlobalDisposals);
  }
  return globals;
}

Parameters sync_parameters(Conversion& conversion, const Directive& line,
                           const std::map<std::string, int>& router_ids) {
  std::optional<int> id;
  int instance_id = 0;
  int port = 8848;
  Address group = *Address::parse("224.0.0.81");
  for (std::size_t at = 1; at < line.values.size(); ++at) {
    const std::string_view word = line.value(at);
    if (word == "id") {
      id = number_or_ignored(conversion, line, line.value(++at), {0, 255});
    } else if (word == "port") {
      port = number_or_ignored(conversion, line, line.value(++at), {1, 65535}).value_or(port);
    } else if (word == "group") {
      group = Address::parse(line.value(++at)).value_or(Address());
      const bool is_multicast = group.is_ipv6 ? group.bytes[0] == 0xff : group.bytes[0] >> 4 == 0xe;
      if (!is_multicast) conversion.expected(line, "a multicast address");
    } else if (is_one_of(word, "maxlen ttl")) {
      conversion.note(line, Outcome::kApproximated, "the agent has no maxlen and no ttl");
      ++at;
    } else if (const auto instance = router_ids.find(cat(word)); instance != router_ids.end()) {
      instance_id = instance->second;
    } else if (at == 2 && base::parse_integer<int>(word)) {
      id = number_in(conversion, line, word, {0, 255});
    } else if (word != "inst") {
      conversion.expected_or_ignored(line, "a VRRP instance, id, maxlen, port, ttl or group",
                                     Outcome::kApproximated);
    }
  }
  return {{"sync_interface", interface_in(conversion, line, line.value())},
          {"sync_id", cat(id.value_or(instance_id))},
          {"sync_group", group.with_port(port)}};
}

std::optional<Address> keepalived_address(std::string_view text) {
  return Address::parse(text.substr(0, text.find('/')));
}

std::optional<Address> address_or_ignored(Conversion& conversion, const Directive& line) {
  if (const std::optional<Address> address = keepalived_address(line.value())) return address;
  if (conversion.look_up(line.value())) return conversion.address_of(line, line.value());
  conversion.expected_or_ignored(line, "an IP address");
  return std::nullopt;
}

KeepalivedScript read_keepalived_script(Conversion& conversion, const Directive& line,
                                        const KeepalivedGlobals& globals, const Directive* user) {
  Words values = line.values;
  if (line.value().starts_with('\''))
    values = command_in(conversion, line, base::join(values, " "));
  KeepalivedScript script{command_in(conversion, line, values.empty() ? "" : values[0]),
                          globals.script_user};
  if (values.size() > 1)
    script.user = user_in(conversion, line, {values.begin() + 1, values.end()});
  if (user != nullptr) script.user = user_in(conversion, *user, user->values);
  if (!globals.names_script_user && user == nullptr && values.size() == 1) {
    conversion.leave_work(
        "Scripts without a user now run as root. keepalived ran them as keepalived_script if that "
        "user existed; add script_user to global_defs and import again to keep that.");
  }
  return script;
}

}  // namespace systole::importer
