#include "lib/ocf/fence_parameters.h"

#include <string_view>

#include "lib/base/strings.h"

namespace systole::ocf {
namespace {

std::vector<ClusterOption> general_fence_parameters() {
  return {
      {.name = "pcmk_host_argument",
       .type = "string",
       .default_value = "port",
       .summary = "An alternate parameter to supply instead of 'port'",
       .detail = "The agent's parameter that names the machine to be fenced, for agents that do "
                 "not take 'port'. The value 'none' keeps the cluster from supplying any.",
       .advanced = true},
      {.name = "pcmk_host_map",
       .type = "string",
       .default_value = "",
       .summary =
           "A mapping of host names to ports numbers for devices that do not support host names.",
       .detail =
           "For example node1:1;node2:2,3 uses port 1 for node1 and ports 2 and 3 for node2."},
      {.name = "pcmk_host_list",
       .type = "string",
       .default_value = "",
       .summary = "Eg. node1,node2,node3",
       .detail =
           "The machines that this device controls (optional unless pcmk_host_check=static-list)."},
      {.name = "pcmk_host_check",
       .type = "string",
       .default_value = "dynamic-list",
       .summary = "How to determine which machines are controlled by the device.",
       .detail = "One of: dynamic-list (ask the device with its 'list' command), static-list (look "
                 "into pcmk_host_list), status (ask the device with its 'status' command), none "
                 "(every device can fence every machine)."},
      {.name = "pcmk_delay_max",
       .type = "time",
       .default_value = "0s",
       .summary =
           "Enable a random delay for fencing actions and specify the maximum of the whole delay.",
       .detail = "Wait before fencing, pcmk_delay_base and a random time that together stay below "
                 "this maximum."},
      {.name = "pcmk_delay_base",
       .type = "string",
       .default_value = "0s",
       .summary = "Enable a base delay for fencing actions and specify base delay value.",
       .detail = "Wait this long before fencing, which keeps two nodes from fencing each other at "
                 "the same time. A single time for every target, or a map such as "
                 "node1:1s;node2:5."},
      {.name = "pcmk_action_limit",
       .type = "integer",
       .default_value = "1",
       .summary = "The maximum number of actions can be performed in parallel on this device",
       .detail = "How many actions may run on this device at once; -1 is unlimited."},
  };
}

void add_action_parameters(std::string_view action, std::vector<ClusterOption>& parameters) {
  using base::cat;
  parameters.push_back(
      {.name = cat("pcmk_", action, "_action"),
       .type = "string",
       .default_value = std::string(action),
       .summary = cat("An alternate command to run instead of '", action, "'"),
       .detail = cat("The device's own command that does what '", action, "' stands for."),
       .advanced = true});
  parameters.push_back(
      {.name = cat("pcmk_", action, "_timeout"),
       .type = "time",
       .default_value = "60s",
       .summary = cat("Specify an alternate timeout to use for ", action,
                      " actions instead of stonith-timeout"),
       .detail = cat("For devices that need much more or less time than usual for '", action, "'."),
       .advanced = true});
  parameters.push_back(
      {.name = cat("pcmk_", action, "_retries"),
       .type = "integer",
       .default_value = "2",
       .summary = cat("The maximum number of times to retry the '", action,
                      "' command within the timeout period"),
       .detail = cat("A device that is busy can fail; '", action,
                     "' is then tried again while there is time. This limits how often."),
       .advanced = true});
}

}  // namespace

std::vector<ClusterOption> fence_parameters() {
  std::vector<ClusterOption> parameters = general_fence_parameters();
  for (const std::string_view action : {"reboot", "off", "on", "list", "monitor", "status"}) {
    add_action_parameters(action, parameters);
  }
  return parameters;
}

}  // namespace systole::ocf
