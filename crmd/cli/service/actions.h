#pragma once

#include "crmd/change/application.h"
#include "crmd/services/members.h"
#include "crmd/services/relations.h"

/// The options and the actions of `systole service`. Each action returns the exit code.
namespace systole::crmd::service_command {

inline constexpr cli::CommandOption kAddress{"address", 'a', "ADDRESS[/PREFIX]",
                                             "Add an IP address"};
inline constexpr cli::CommandOption kUnit{"unit", 'u', "UNIT", "Run a unit of systemd"};
inline constexpr cli::CommandOption kMount{"mount", 'm', "DEVICE,DIRECTORY,TYPE",
                                           "Mount a file system; mount options may follow"};
inline constexpr cli::CommandOption kAgent{"agent", 0, "AGENT[,NAME=VALUE]...",
                                           "Run a resource agent"};
inline constexpr cli::CommandOption kCheck{
    "check", 0, "URL", "Recover the service when this http, https\nor tcp URL does not answer"};
inline constexpr cli::CommandOption kNeeds{
    "needs", 0, "HOST", "add: move the service when only other\nnodes reach this host"};
inline constexpr cli::CommandOption kStateless{
    "stateless", 0, "", "add: fail over without fencing; for\nservices without shared data"};
inline constexpr cli::CommandOption kMirror{
    "mirror", 0, "DISK,DIRECTORY[,TYPE]",
    "add: mirror a blank disk between two\nnodes, and move the directory to it"};
inline constexpr cli::CommandOption kFrom{"from", 0, "NODE",
                                          "add: the node whose data the mirror gets"};
inline constexpr cli::CommandOption kOn{
    "on", 0, "NODE,NODE", "add: the nodes of the mirror, if the\ncluster has more than two"};
inline constexpr cli::CommandOption kExport{"export", 0, "CLIENTS[,OPTION]...",
                                            "add: export the mirror or the first\nmount with NFS"};
inline constexpr cli::CommandOption kBalance{
    "balance", 0, "ADDRESS:PORT", "add: balance the connections to this\naddress with LVS"};
inline constexpr cli::CommandOption kTo{"to", 0, "SERVER[,SERVER]...",
                                        "add: the real servers of --balance"};
inline constexpr cli::CommandOption kMethod{
    "method", 0, "METHOD", "add: how --balance forwards,\none of: dr (default), nat, tunnel"};
inline constexpr cli::CommandOption kRemove{
    "remove", 0, "MEMBER", "change: remove the member with this id,\naddress or unit"};
inline constexpr cli::CommandOption kPrefer{
    "prefer", 0, "NODE", "Run on this node whenever it can; \"none\"\nends that"};
inline constexpr cli::CommandOption kWith{"with", 0, "SERVICE", "Run only where that service runs"};
inline constexpr cli::CommandOption kApartFrom{
    "apart-from", 0, "SERVICE", "Avoid the node of that service, unless\nno other is left"};
inline constexpr cli::CommandOption kAfter{"after", 0, "SERVICE",
                                           "Start after that service, and stop\nbefore it"};
inline constexpr cli::CommandOption kIndependentOf{
    "independent-of", 0, "SERVICE",
    "change: end --with, --apart-from and\n--after for that service"};

services::ServiceOptions read_service_options(const cli::Call& call);
services::Relations read_relations(const cli::Call& call);

base::Result<int> add_service(cli::Call& call, change::Application& application,
                              const std::string& name);
base::Result<int> change_service(cli::Call& call, change::Application& application,
                                 const std::string& name);
base::Result<int> guard_service(cli::Call& call, change::Application& application,
                                const std::string& name);
/// Removes the guards of the units that have ceased to be resources since the configuration
/// `before`. It may fail, because each controller also lifts them.
void remove_unused_guards(cli::Call& call, const facts::Source& source, xml::Element before);
/// An empty name stands for all services.
base::Result<int> show_services(cli::Call& call, const std::string& name);

}  // namespace systole::crmd::service_command
