#pragma once

#include <string>

#include "crmd/admin/change/application.h"

/// The actions of `systole service`. Each returns the exit code.
namespace systole::crmd::service_command {

inline constexpr cli::CommandOption kRemove{
    "remove", 0, "MEMBER",
    "Remove the member with this id, address\nor unit, or this host or real server"};
inline constexpr cli::CommandOption kIndependentOf{
    "independent-of", 0, "SERVICE", "End --with, --apart-from and --after for\nthat service"};

inline constexpr cli::CommandOption kKeepOn{
    "keep-on", 0, "NODE", "Go on without the cluster on this node,\nwith the current data"};

base::Result<int> add_service(cli::Call& call, change::Application& application,
                              const std::string& name);
base::Result<int> change_service(cli::Call& call, change::Application& application,
                                 const std::string& name);
base::Result<int> remove_service(cli::Call& call, change::Application& application,
                                 const std::string& name);
base::Result<int> add_start_conditions(cli::Call& call, change::Application& application,
                                       const std::string& name);

/// An empty name stands for all services.
base::Result<int> show_services(cli::Call& call, const std::string& name);

base::Result<int> list_services(cli::Call& call);

}  // namespace systole::crmd::service_command
