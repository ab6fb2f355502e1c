#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/service.h"
#include "lib/xml/element.h"

/// How a command uses the observer's comparison. It runs the program as root on the nodes:
///
///   describe  reads one Request on each line, and prints a line with this node's profile for each
///   compare   the same for requests with a profile; each line is a model::ReadinessReport
///   settings  reads one Request on each line, and prints the rows after kSettingsHeading
///   refresh   makes this node's daemon look again, and succeeds even if none runs
///
/// The report has all findings, without a delay. On the node that made the profile, it has those
/// that hold for every standby.
namespace systole::observer {

/// Each row has a file or a whole folder that belongs into a backup, the command that puts a change
/// into effect, and a file of the package that a node must have to get a copy.
inline constexpr std::string_view kSettingsHeading = "observer-settings,1";

/// The path of systole-observer.
std::string program_path();

struct Request {
  Service service;
  ClusterFacts cluster{};
  std::string node{};  ///< the name of the node that gets the request
  std::string key{};   ///< random bytes for the digests, the same for all nodes
  std::string profile{};

  bool operator==(const Request&) const = default;
};

std::string to_text(const Request& request);
/// Nothing for another format.
std::optional<Request> parse_request(std::string_view text);

/// All services except bundles. Parameters that depend on a rule are left out.
std::vector<Service> read_services(xml::Element configuration);
ClusterFacts read_cluster_facts(xml::Element configuration);

}  // namespace systole::observer
