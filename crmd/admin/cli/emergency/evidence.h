#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/mirrors/lone_copy.h"
#include "lib/model/witness.h"

/// Decides whether a node may serve without the cluster.
namespace systole::crmd::emergency_command {

struct CopyFacts {
  mirrors::LoneCopy::Data data = mirrors::LoneCopy::Data::kUnreadable;  ///< by its metadata alone
  bool is_primary = false;
};

struct NodeFacts {
  enum class State : std::uint8_t {
    kSilent,
    kOn,  ///< it is idle, or does not let the command look
    kRunsCluster,
    kInEmergency,  ///< it runs services without the cluster
  };
  std::string name;
  State state = State::kSilent;
  std::map<std::string, CopyFacts> copies{};  ///< by mirror; empty if they cannot be read
};

struct Evidence {
  NodeFacts own;
  std::vector<NodeFacts> others{};
  std::vector<std::string> answering_addresses{};  ///< of the services, on other machines
  std::optional<model::WitnessReport> witness{};
  bool has_leased_services = false;  ///< the cluster has left some behind on this node
};

struct Judgement {
  std::vector<std::string> obstacles{};   ///< clauses; no option overrides them
  std::vector<std::string> objections{};  ///< clauses; --force overrides them
  std::vector<std::string> risks{};       ///< sentences that say what can be lost
};

Judgement judge(const Evidence& evidence);

}  // namespace systole::crmd::emergency_command
