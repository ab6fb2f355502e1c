#pragma once

#include <functional>
#include <string>
#include <vector>

#include "crmd/admin/fences/witness_certificates.h"
#include "lib/model/witness.h"
#include "lib/witness/settings.h"

/// The witness's files and the guard on the nodes.
namespace systole::crmd::fences {

/// What a node had before the command.
struct WitnessNode {
  machines::Machine* machine = nullptr;
  bool has_settings = false;
  witness::Settings settings{};  ///< empty if they are missing or damaged
  TlsFiles tls{};
  model::WitnessReport report{};

  bool has_guard() const { return report.trouble != model::witness_trouble::kNoGuard; }
  /// A guard whose settings were damaged or deleted may still follow the earlier ones.
  bool may_be_armed() const {
    return !settings.urls.empty() || (settings.id.empty() && (has_settings || has_guard()));
  }
};
using WitnessNodes = std::vector<WitnessNode>;

/// witness::kGuardProgram, in the folder that this build has for its daemons.
std::string guard_program();

base::Result<WitnessNodes> survey_witness(const std::vector<machines::Machine*>& machines);

/// Whether `host` stands for one of the node's own addresses.
base::Result<bool> has_address_of(machines::Machine& node, const std::string& host);

/// Its trouble is kNoGuard if the guard does not answer.
base::Result<model::WitnessReport> ask_guard(machines::Machine& node);

/// The report's trouble as a clause; empty if it has none.
std::string trouble_clause(const model::WitnessReport& report);

/// Says as a clause what a report still lacks; empty if nothing.
using ReportTest = std::function<std::string(const model::WitnessReport&)>;
/// Waits until the reports of all nodes pass in one round.
base::Result<void> await_guards(const WitnessNodes& nodes, const ReportTest& test);

/// Writes the folder of an id. Besides the credentials, it gets a copy of the settings, with which
/// a later command can clean up after this witness.
base::Result<void> write_witness_folder(machines::Machine& node, const witness::Settings& settings,
                                        const TlsFiles& tls);
base::Result<void> remove_witness_folder(machines::Machine& node, const std::string& id);
/// The settings in those folders. They have only the id if the copy is missing.
base::Result<std::vector<witness::Settings>> list_witness_folders(machines::Machine& node);
/// Runs `try`, `create`, `follow` or `delete` of the guard's program with that copy.
base::Result<void> use_record(machines::Machine& node, const char* verb, const std::string& id);

base::Result<void> write_witness_settings(machines::Machine& node,
                                          const witness::Settings& settings);
base::Result<void> start_guard(machines::Machine& node);
/// Deletes the settings, and waits until the guards have exited.
base::Result<void> end_guards(const WitnessNodes& nodes);

}  // namespace systole::crmd::fences
