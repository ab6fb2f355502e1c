#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/admin/machines/agent_check.h"
#include "crmd/admin/machines/files.h"
#include "crmd/admin/machines/unit_survey.h"
#include "crmd/admin/services/autostart.h"
#include "crmd/admin/services/service.h"
#include "lib/model/readiness.h"

/// Whether each node could take over: what it is asked, and what it has answered.
namespace systole::crmd::check_command {

struct Facts;

struct NodeQuestions {
  std::vector<machines::AgentRequest> agents{};
  /// These resources lie on a file system that the cluster mounts, or need what it tells a clone.
  /// A failed validation says nothing about the node then.
  std::set<std::string> only_installed{};
  std::set<std::string> cloned{};
  std::map<std::string, machines::Depth> paths{};
  /// The node also lists the files that these need, except for those in the folders `mounted`.
  std::vector<services::Member> members{};
  std::vector<std::string> mounted{};
};

/// By node name. A node is asked about the resources that no location constraint keeps from it.
std::map<std::string, NodeQuestions> standby_questions(const Facts& facts);

/// No observer runs on a remote node, so its units get no start condition and no longer timeouts.
bool is_remote_node(const Facts& facts, const std::string& name);

struct NodeAnswers {
  std::map<std::string, machines::AgentReport> agents{};  ///< by resource
  /// The paths that it needs beyond those that the observer finds, and those of them that it has.
  std::map<std::string, machines::Depth> asked{};
  std::set<std::string> present{};
  model::ReadinessFindings differences{};
  std::optional<std::string> conf_refusal{};  ///< why Corosync refuses its corosync.conf
  bool is_cluster_disabled = false;           ///< the cluster does not start there at boot
  std::map<std::string, machines::UnitReport> units{};  ///< by resource
  std::map<std::string, std::string> boot_mounts{};     ///< what else mounts it, by resource
  std::map<std::string, std::vector<services::Autostart>> autostarts{};  ///< by resource
  std::set<std::string> container_units{};  ///< resources whose containers Docker can restart
};

}  // namespace systole::crmd::check_command
