#pragma once

#include <map>
#include <string>
#include <vector>

#include "crmd/admin/services/kind.h"

/// Members that an engine such as Docker or libvirt runs, and could also start by itself.
namespace systole::crmd::services {

/// What the action `survey` of the member's agent has printed on one node. Each line has a key, a
/// space and a value. These keys mean the same for all engines:
///
///   defined    the node has the member's definition
///   running    a part that runs, in the order of their starts
///   autostart  a part that the engine would start
///   starter    a unit of systemd that starts the member
///   data       a path that the member writes
///   file       a path that must be equal on all nodes
///   medium     a path that the member reads
///   problem    why the cluster cannot take the member over, as a clause
struct EngineSurvey {
  machines::Machine* node = nullptr;
  std::string text{};
  std::string failure{};  ///< the agent's reason, if it has failed

  std::vector<std::string> values(std::string_view key) const;
  bool has(std::string_view key) const { return !values(key).empty(); }
};
using EngineSurveys = std::vector<EngineSurvey>;

/// Runs an action of the member's agent outside of the cluster, with `more` parameters.
machines::Job agent_job(const Member& member, const std::string& action,
                        change::Parameters more = {});
/// Why such a job has failed.
std::string failure_of(const machines::JobResult& result);

/// An error means that the node did not answer.
base::Result<EngineSurvey> survey_engine(machines::Machine& node, const Member& member);

/// The values that any node has for a key.
std::set<std::string> values_on_any(const EngineSurveys& surveys, std::string_view key);

/// Whether all these nodes have the path on a network or cluster file system, or on one disk.
bool is_on_shared_storage(const EngineSurveys& surveys, const std::string& path);

/// One member that is being taken over, with the nodes whose agent has answered.
struct EngineTakeover {
  const Member& member;
  EngineSurveys surveys;
  std::vector<std::string> mounts;  ///< the directories that its service mounts before it starts
  Work& work;
  bool is_managed = false;               ///< see Candidate
  const EngineSurvey* source = nullptr;  ///< of the node with which the others are compared

  bool is_in_mounts(const std::string& path) const;
};

class EngineKind : public Kind {
 public:
  bool is_running(machines::Machine& node, const Member& member) const final;
  base::Result<void> take_over(const Takeover& takeover) const final;
  base::Result<std::vector<Autostart>> autostarts(machines::Machine& node,
                                                  const Member& member) const final;
  base::Result<machines::Steps> prepare_newcomer(machines::Machine& node,
                                                 const Member& member) const final;

 private:
  /// Such as "the guest mail".
  virtual std::string title(const Member& member) const = 0;
  /// Switches what a line `autostart` of the survey describes.
  virtual machines::Job set_autostart(const std::string& value, bool is_on) const = 0;
  /// Starts what the lines `running` of the survey name, unless it runs.
  virtual machines::Job start_again(const std::vector<std::string>& running) const = 0;
  /// Adds the objections and steps that only this engine needs.
  virtual void examine(const EngineTakeover& takeover) const = 0;

  void plan_release(const EngineSurvey& survey, const Member& member, bool stops, Work& work) const;
};

}  // namespace systole::crmd::services
