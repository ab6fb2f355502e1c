#pragma once

#include <functional>
#include <optional>
#include <set>

#include "crmd/admin/change/plan.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/services/service.h"

namespace systole::crmd::services {

using change::Phase;

/// Whether the node has the attribute of lib/model/voter.h. It then need not have Systole.
bool only_votes(xml::Element configuration, const std::string& node);

/// The nodes that run services, as far as they can be reached. Each is connected at its first use.
class Nodes {
 public:
  using Question = std::function<base::Result<void>(machines::Machine&)>;

  /// Unless `is_local`, the configuration is a file or another cluster's, and no node is asked.
  Nodes(const cli::Call& call, bool is_local, machines::Prompts prompts)
      : call_(call), is_local_(is_local), prompts_(prompts) {}

  bool is_local() const { return is_local_; }
  void leave_out_voters(xml::Element configuration);
  /// Counts a node as unreachable without a try.
  void give_up(const std::string& node, std::string message);
  base::Result<machines::RunningCluster*> cluster();

  /// Calls `question` for each node. After an error, that node counts as unreachable.
  void ask(const Question& question);
  /// An error message for each such node, by its name.
  const std::map<std::string, std::string>& unreachable() const { return unreachable_; }

 private:
  const cli::Call& call_;
  bool is_local_;
  machines::Prompts prompts_;
  std::optional<machines::RunningCluster> cluster_;
  std::set<std::string> voters_;
  std::map<std::string, std::string> unreachable_;
};

/// Where a program is before the cluster takes it over, and what the other nodes must have of it.
struct Origin {
  std::set<std::string> running;  ///< nodes
  std::set<std::string> defined;  ///< the nodes that have the project or guest
  std::set<std::string> equal_files;
  std::set<std::string> networks;

  /// The node with the highest rank is the model for the others.
  int rank_of(const std::string& node, Nodes& nodes) const;
};

/// What the kinds have found, and what has to happen on the machines.
struct Work {
  std::set<std::string> objections;  ///< clauses
  std::set<std::string> warnings;    ///< sentences
  /// Sentences that tell the user about the steps before the question.
  std::vector<std::string> announcements;
  std::vector<std::string> last_words;  ///< lines that are printed at the end
  /// The services that the cluster must have stopped, because their data move.
  std::set<std::string> must_be_stopped;
  std::map<std::string, Origin> origins;  ///< by member
  /// For each new service: the node that has its data or runs it; empty if there is none.
  std::map<std::string, std::string> first_nodes;
  /// The members that the cluster must stop for the steps, with those that follow them.
  std::set<std::string> paused;
  /// For the plan: the programs that the steps stop, such as "nginx.service on node1".
  std::vector<std::string> stopped;
  /// The jobs on the command line. The nodes are examined for them even if the service has them.
  std::set<std::string> named_jobs;
  std::set<std::string> new_mirror_disks;
  std::string new_mirror_files;  ///< their texts
  change::PhasedSteps steps;
};

/// A primitive that a change adds or changes.
struct Candidate {
  Member member;
  xml::Element primitive;  ///< in the new configuration
  /// The cluster manages this unit, address or guest already, so a step must not stop it.
  bool is_managed = false;
  std::set<std::string> excluded_nodes{};
  bool is_new = false;  ///< the cluster has no resource with its id, and so will probe it

  bool runs_on(const machines::Machine& node) const {
    return !excluded_nodes.contains(node.name());
  }
};

struct Takeover {
  std::vector<Candidate> candidates;  ///< those of one kind, and at least one
  const change::Preview& preview;
  Nodes& nodes;
  Work& work;
  bool is_forced = false;

  using Question = std::function<base::Result<void>(machines::Machine&, const Candidate&)>;
  /// Nodes::ask() for each candidate that can run on the node.
  void ask(const Question& question) const;
};

}  // namespace systole::crmd::services
