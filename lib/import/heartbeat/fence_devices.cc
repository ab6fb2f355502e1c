#include "lib/import/heartbeat/fence_devices.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/import/heartbeat/ha_cf.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

/// ha.cf gives the values by position. `stonith -t TYPE -n` prints their names.
struct StonithPlugin {
  std::string_view types;
  std::string_view parameters;
};

constexpr auto kStonithPlugins = std::to_array<StonithPlugin>({
    {"apcmaster baytech", "ipaddr login password"},
    {"apcmastersnmp", "ipaddr port community"},
    {"apcsmart nw_rpc100s", "ttydev hostlist"},
    {"bladehpi", "entity_root"},
    {"cyclades", "ipaddr login serialport"},
    {"drac3", "host login password"},
    {"external/drac5", "hostname ipaddr userid"},
    {"external/dracmc-telnet", "nodename cyclades_ip cyclades_port servername username password"},
    {"external/hetzner", "hostname remote_ip"},
    {"external/hmchttp", "hostlist hmc_ipaddr user password"},
    {"external/ibmrsa", "hostname ipaddr userid passwd type"},
    {"external/ibmrsa-telnet", "nodename ip_address username password"},
    {"external/ipmi", "hostname ipaddr userid passwd interface"},
    {"external/ippower9258", "deviceip username password hostlist"},
    {"external/kdumpcheck", "hostlist identity_file"},
    {"external/libvirt", "hostlist hypervisor_uri reboot_method"},
    {"external/nut", "hostname ups username password poweron poweroff reset statusvar upscmd upsc"},
    {"external/rackpdu", "hostlist pduip community"},
    {"external/riloe",
     "hostlist ilo_hostname ilo_user ilo_password ilo_can_reset ilo_protocol ilo_powerdown_method "
     "ilo_proxyhost ilo_proxyport"},
    {"external/vcenter",
     "VI_SERVER VI_PORTNUMBER VI_PROTOCOL VI_SERVICEPATH VI_CREDSTORE HOSTLIST RESETPOWERON"},
    {"external/vmware", "device_host"},
    {"external/xen0", "hostlist dom0"},
    {"external/xen0-ha", "hostlist dom0_cluster_ip timeout"},
    {"external/ssh meatware null ssh", "hostlist"},
    {"ibmhmc", "ipaddr"},
    {"ipmilan", "hostname ipaddr port auth priv login password reset_method"},
    {"rcd_serial", "hostlist ttydev dtr_rts msduration"},
    {"rps10", "serial_to_targets"},
    {"suicide", ""},
    {"wti_mpc", "ipaddr port community mib-version"},
    {"wti_nps", "ipaddr password"},
});

/// The values in the file that the line `stonith TYPE FILE` names.
Words values_in_file(Conversion& conversion, const Directive& line) {
  const std::string path = conversion.locate(line.place, line.value(1));
  const base::Result<std::string> text = conversion.files().read(path);
  if (!text) {
    conversion.fail(line.place, "cannot read the device's file; see the option --root");
    return {};
  }
  for (const Line& row : conversion.lines_of({path, *text})) {
    Words words = split_at_spaces(row.text);
    if (words.empty() || words.front().starts_with('#')) continue;
    conversion.require_text(row.place, row.text);
    return words;
  }
  return {};
}

Parameters name_values(Conversion& conversion, const Directive& line, const StonithPlugin& plugin,
                       const Words& values) {
  const Words names = split_at_spaces(plugin.parameters);
  const bool ends_with_list =
      !names.empty() && is_one_of(names.back(), "hostlist serial_to_targets ipaddr");
  if (values.empty() != names.empty() || (values.size() > names.size() && !ends_with_list)) {
    conversion.expected(line, names.empty() ? "no values" : cat("the values ", plugin.parameters));
    return {};
  }
  Parameters parameters;
  for (std::size_t at = 0; at < values.size(); ++at) {
    if (at < names.size()) {
      parameters.emplace_back(names[at], values[at]);
    } else {
      parameters.back().second += " " + values[at];
    }
  }
  if (values.size() < names.size()) {
    conversion.note(line, Outcome::kApproximated,
                    cat("there is no value for ", names[values.size()], "; check the parameters"));
  }
  return parameters;
}

}  // namespace

void add_fence_device(Conversion& conversion, const Directive& line) {
  const bool is_inline = line.keyword == "stonith_host";
  if (line.values.size() < 2) {
    return conversion.expected(line, is_inline ? "a node or *, and a type" : "a type and a file");
  }
  const std::string_view type = line.value(is_inline ? 1 : 0);
  const auto* plugin = std::find_if(kStonithPlugins.begin(), kStonithPlugins.end(),
                                    [&](const auto& row) { return is_one_of(type, row.types); });
  if (plugin == kStonithPlugins.end()) {
    return conversion.refuse_unless_lenient(line,
                                            "the type is not a STONITH plugin of cluster-glue");
  }
  const Words values = is_inline ? Words(line.values.begin() + 2, line.values.end())
                                 : values_in_file(conversion, line);
  Primitive device{.id = conversion.new_id(line.place, cat("fence-", type)),
                   .agent = cat("stonith:", type),
                   .parameters = name_values(conversion, line, *plugin, values),
                   .monitor_interval = std::chrono::hours(1),
                   .timeout = std::chrono::seconds(60)};
  conversion.note(line, Outcome::kConverted, "resource " + device.id);
  if (is_inline && line.value() != "*") {
    add_location(
        conversion, line.place, "access",
        {.resource = device.id,
         .score = kNever,
         .conditions = {{"#uname", "ne", heartbeat_node(conversion, line, line.value())}}});
  }
  if (is_one_of(type, "null ssh external/ssh suicide")) {
    conversion.leave_work(cat("The plugin ", type, " cannot fence a node that hangs. Replace ",
                              device.id, " with a device that cuts the power."));
  }
  conversion.cluster().fence_devices.push_back(std::move(device));
}

}  // namespace systole::importer
