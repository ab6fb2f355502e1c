#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/fences/path_testing.h"
#include "crmd/admin/machines/connector.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::string_view kFenceAddHelp =
    "AGENT is a fence agent, with or without 'fence_'. NODE=VALUE gives a node a device of\n"
    "its own: VALUE is the device's address, or the node's plug if ip= is given. Without such\n"
    "words, one device fences all nodes. The other words are parameters of the agent.\n"
    "\n"
    "The command asks for the password, tries the devices, and runs 'systole fence test' in\n"
    "the end. On two nodes it sets the delay, which must be longer than a machine needs to go\n"
    "off.\n"
    "\n"
    "Further devices form fencing levels. kdump goes first, a ping before each power device,\n"
    "and the watchdog last. Changing the address or plug of an existing device needs --force.\n"
    "\n"
    "Two nodes can use a witness instead of a device, or beside one: a third machine that\n"
    "decides which node goes on alone. It covers services that keep their data on a mirror.\n"
    "It guarantees one writer, not one running process. The same command replaces a witness,\n"
    "repairs it and renews its certificates.\n"
    "\n"
    "Examples:\n"
    "  A witness on a machine with the package etcd-server, set up over ssh:\n"
    "    systole fence add witness 192.0.2.30\n"
    "  A witness in an existing etcd (commas separate the URLs of its members):\n"
    "    systole fence add witness https://192.0.2.31:2379 ca=ca.crt cert=my.crt key=my.key\n"
    "  An IPMI device for each node:\n"
    "    systole fence add ipmilan node1=198.51.100.11 node2=198.51.100.12 username=admin\n"
    "  One power switch with a plug for each node:\n"
    "    systole fence add apc_snmp ip=198.51.100.5 node1=1 node2=2\n"
    "  The switch of their second power supplies:\n"
    "    systole fence add apc_snmp ip=198.51.100.6 node1=1 node2=2 --second-supply\n"
    "  Virtual machines, through their hypervisor:\n"
    "    systole fence add virsh ip=198.51.100.7 node1=vm1 node2=vm2 username=root\n"
    "  sbd with a shared disk, and with the watchdog alone (two nodes need a quorum device):\n"
    "    systole fence add sbd /dev/disk/by-id/DISK\n"
    "    systole fence add sbd watchdog=/dev/watchdog0\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'. The exit status is also 4 if\n"
    "the test finds a device that does not work.";

constexpr std::string_view kFenceListHelp =
    "Shows each device, the devices of each node, and why a node cannot be fenced. It shows\n"
    "no passwords. It asks no device; 'systole fence test' does that.\n"
    "\n"
    "Example:\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/fence-list-1.schema.json):\n"
    "    systole fence list --output-as=json\n"
    "\n"
    "Exit status: 0 success, 1 error.";

constexpr std::string_view kFenceRemoveHelp =
    "Removes the devices, their constraints, and the fencing levels that need them. The\n"
    "command objects if a node could no longer be fenced, or if only one of its power\n"
    "supplies would be cut. A device that does not exist is no error. The daemon sbd keeps\n"
    "running.\n"
    "\n"
    "Examples:\n"
    "  Stop using the witness, while both nodes are online:\n"
    "    systole fence remove witness\n"
    "  Remove the IPMI devices, after you have added others:\n"
    "    systole fence remove fence-node1-ipmilan fence-node2-ipmilan";

constexpr std::string_view kFenceDelayHelp =
    "When two nodes lose contact, each tries to fence the other. They take turns of this\n"
    "length, so that one survives. It must be longer than a machine needs to go off (default:\n"
    "15s).\n"
    "\n"
    "Example:\n"
    "  Allow for a slow device:\n"
    "    systole fence delay 30s";

constexpr std::string_view kFenceNodeHelp =
    "Resets the node or switches it off, without stopping its services. The command asks\n"
    "unless you give --yes.\n"
    "\n"
    "Example:\n"
    "  Fence a node that hangs:\n"
    "    systole fence node node2\n"
    "\n"
    "Exit status: 0 done, 1 error, 3 refused.";

constexpr std::string_view kFenceConfirmHelp =
    "The cluster then starts the node's services elsewhere. If the node still runs, they run\n"
    "twice and can corrupt their data. The command asks unless you give --yes.\n"
    "\n"
    "This action is for scripts. It only records the fencing, so the cluster can still wait for\n"
    "quorum or for the witness. In an outage, run 'systole cluster unblock --confirm'.\n"
    "\n"
    "Example:\n"
    "  Go on after you have pulled the plug of node2:\n"
    "    systole fence confirm node2\n"
    "\n"
    "Exit status: 0 done, 1 error, 3 refused.";

}  // namespace

std::vector<cli::CommandAction> fence_actions() {
  return {
      {"add", "add a fence device, and test it", "AGENT [NODE=VALUE]... [PARAMETER=VALUE]...",
       change::with_verb_options(
           {kSecondSupply, kFallback, kPasswordFile, kSecret, kDelay, machines::kSshUser}),
       kFenceAddHelp},
      {"list",
       "show the fence devices, and how each node is fenced",
       "",
       {facts::kFile, facts::kLive},
       kFenceListHelp},
      {"test",
       "test whether fencing would work now, without fencing",
       "[NODE]",
       {fences::kTestLive, fences::kTestFile,
        change::kTimeout.with_help(fences::kTestTimeout.help)},
       fences::kTestHelp},
      {"remove", "remove fence devices and their levels", "DEVICE...",
       change::with_verb_options({machines::kSshUser}), kFenceRemoveHelp},
      {"delay", "let two nodes take turns to fence", "[DURATION]", change::with_verb_options(),
       kFenceDelayHelp},
      {"node", "fence a node now", "NODE", {change::kYes}, kFenceNodeHelp},
      {"confirm",
       "tell the cluster that you have switched a node off",
       "NODE",
       {change::kYes, change::kForce},
       kFenceConfirmHelp},
  };
}

}  // namespace systole::crmd::fence_command
