#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/change/editing.h"

/// The resources that `systole service add` makes of its options.
namespace systole::crmd::services {

/// What `--mirror` has come to on the nodes.
struct MirroredMount {
  std::string device;
  std::string directory;
  std::string type;
  std::vector<std::string> nodes;
  bool is_native = true;  ///< false for an existing mirror of release 0.4
};

/// `--balance` with its options.
struct Balancer {
  std::string service;  ///< ADDRESS:PORT
  std::string address;
  std::vector<std::string> servers;
  std::string method;
  std::string sync_interface{};  ///< empty if the directors cannot copy their connections
  int sync_id = 0;
};

/// The values of the options. The texts are as they were typed.
struct ServiceOptions {
  std::vector<std::string> mounts{};
  std::vector<std::string> addresses{};
  std::vector<std::string> agents{};
  std::vector<std::string> units{};
  bool stateless = false;
  std::vector<std::string> checks{};
  std::vector<std::string> needs{};
  std::vector<std::string> exports{};
  std::optional<MirroredMount> mirror{};
  std::optional<Balancer> balancer{};
};

struct Member {
  enum class Kind : std::uint8_t {
    kSupport,  ///< a mount or an address
    kProgram,  ///< an agent or a unit
    kCheck,    ///< its failure restarts the programs
    // The others run outside the group; see companions.h.
    kNeeds,
    kMirror,
    kMirrorState,
    kDirector,
  };
  std::string id;
  ocf::AgentName agent;
  change::Parameters parameters{};
  ocf::Metadata metadata{};  ///< for the caller to fill in
  bool stateless = false;
  Kind kind = Kind::kSupport;
  std::vector<std::string> nodes{};  ///< that run it; empty for all
  /// False if it needs a disk that is not mounted yet, or what the cluster tells a clone.
  bool can_be_validated = true;
  bool is_managed = false;  ///< the cluster runs its unit already

  bool is_in_group() const { return kind <= Kind::kCheck; }
};

/// The members of the group in the order in which they start, and then the others.
/// Errors: kUsage.
base::Result<std::vector<Member>> plan_members(const std::string& service,
                                               const ServiceOptions& options);

/// Fills in the metadata. It refuses parameters that an agent does not have, and missing ones that
/// it requires.
base::Result<void> read_metadata(std::vector<Member>& members);

base::Result<void> check_service_name(const std::string& service);

bool is_native_address(const Member& member);

}  // namespace systole::crmd::services
