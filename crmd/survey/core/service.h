#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace systole::observer {

/// A resource, as far as the observer needs to know it.
struct Member {
  enum class Kind : std::uint8_t {
    kUnit,     ///< `name` is the unit
    kAgent,    ///< an agent or init script that starts a program; `name` is its path
    kProject,  ///< `name` is the Compose file
    kGuest,    ///< `name` is the guest
    kMount,    ///< `name` is the directory
    kAddress,  ///< `name` is the address
    kKernel,   ///< the kernel serves the clients, as with NFS
    kOther,
    kCheck,  ///< `name` is the host and the port of its request, separated by a blank
  };

  std::string id;
  Kind kind = Kind::kOther;
  std::string name{};
  /// The absolute paths among an agent's parameters, or the folder of a project's volumes.
  std::vector<std::string> files{};
  /// The CIB has this guest's definition, which replaces that of a node when the guest starts.
  bool is_recorded = false;

  bool is_program() const { return kind <= Kind::kGuest; }
  /// What a job writes, such as a dump, is its product, and no data of the service.
  bool runs_jobs() const {
    return kind == Kind::kUnit &&
           (name.ends_with(".timer") || name == "cron.service" || name == "crond.service");
  }
  bool operator==(const Member&) const = default;
};

struct Service {
  std::string name;
  std::vector<Member> members{};
  /// Further files and whole folders to compare, whatever is in them.
  std::vector<std::string> paths{};
  /// It runs on several nodes and has no standby, so only commands compare it.
  bool is_cloned = false;
  bool has_mirror = false;
  /// The cluster is about to take a program over, so the observer has never watched it.
  bool is_new = false;
  /// Its owner has declared that it keeps no data.
  bool is_stateless = false;

  std::vector<std::string> names_of(Member::Kind kind) const {
    std::vector<std::string> names;
    for (const Member& member : members) {
      if (member.kind == kind) names.push_back(member.name);
    }
    return names;
  }
  /// Whether it has a member with this id whose writes are the service's data.
  bool keeps_data_through(const std::string& id) const {
    const auto member = std::ranges::find(members, id, &Member::id);
    return member != members.end() && !member->runs_jobs();
  }
  bool operator==(const Service&) const = default;
};

/// The parts of the configuration that concern all services.
struct ClusterFacts {
  std::vector<std::string> mounts{};  ///< the directories that the cluster mounts
  std::vector<std::string> nodes{};
  std::string accepted{};                ///< the value of model::kAcceptedProperty
  std::vector<std::string> addresses{};  ///< of all services

  bool operator==(const ClusterFacts&) const = default;
};

}  // namespace systole::observer
