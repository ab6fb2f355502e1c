#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/comparison.h"
#include "crmd/survey/node/file_collector.h"
#include "crmd/survey/node/inspection.h"

/// What Compose projects and guests need. The observer does not start the daemon of Docker for
/// that.
namespace systole::observer {

/// The results of a look at the members of one service on its serving node.
struct Description {
  Inventory& needs;
  FileCollector& files;
  std::vector<LocalData> local_data{};
  std::vector<Listener> published_ports{};
  std::vector<pid_t> host_network_processes{};  ///< of containers
};

void describe_project(Survey& survey, const Member& member, Caller caller,
                      Description& description);
void describe_guest(Survey& survey, const Member& member, Description& description);

/// The ids of Docker's running containers, other than those of projects, whose names are words of
/// these commands. If there is none, those whose images are.
std::set<std::string> containers_named_in(Survey& survey, std::string_view commands);

/// These add to `found` what this node has of `needs`.
void inspect_docker(Survey& survey, const Inventory& needs, Inventory& found);
void inspect_libvirt(Survey& survey, const Inventory& needs, Inventory& found);

/// The name of the container that publishes a port; empty if there is none. Nothing if the
/// container is the service's own.
std::optional<std::string> foreign_container_with(Survey& survey, const Service& service,
                                                  const Listener& listener);

}  // namespace systole::observer
