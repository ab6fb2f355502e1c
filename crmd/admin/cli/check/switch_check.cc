#include "crmd/admin/cli/check/switch_check.h"

#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/admin/cli/check/switch_rules.h"
#include "lib/base/install_paths.h"
#include "lib/base/strings.h"
#include "lib/cib/schemas.h"
#include "lib/cib/upgrade/tree.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"
#include "lib/process/private_folder.h"
#include "lib/text/masking.h"

namespace systole::crmd::check_command {
namespace {

/// A program of one of the two cluster managers.
struct Tool {
  std::string path;
  std::string schemas{};  ///< empty: those that the program knows itself

  base::Result<std::string> run(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), path);
    std::vector<std::string> environment;
    if (!schemas.empty()) environment.push_back(base::cat("PCMK_schema_directory=", schemas));
    for (char** entry = environ; *entry != nullptr; ++entry) {
      const std::string_view variable = *entry;
      if (!variable.starts_with("PCMK_schema_directory=")) environment.emplace_back(variable);
    }
    const auto outcome = process::run(
        {.argv = std::move(arguments), .environment = std::move(environment), .umask = 077},
        {.timeout = std::chrono::minutes(5), .head_bytes = process::kDefaultSizeMax});
    if (!outcome) return outcome.error();
    if (outcome->end == process::End::kExited && outcome->code == 0) return outcome->out.complete();
    const std::string errors = text::mask_text(outcome->err.text());
    const std::vector<std::string_view> lines = base::split(errors, "\n");
    return {base::Errc::kNotConnected,
            base::cat(path, " failed: ", lines.empty() ? "no message" : lines.back())};
  }
};

std::filesystem::path own_folder() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
}

/// The usual folder has Pacemaker's schemas before the switch.
std::string own_schemas() {
  std::error_code ignored;
  const std::filesystem::path beside = own_folder().parent_path() / "share/pacemaker";
  return std::filesystem::exists(beside, ignored) ? beside.string()
                                                  : cib::Schemas::default_directory();
}

base::Result<Tool> pacemaker_tool(std::string_view name) {
  const Tool tool{.path = process::find_program(name)};
  if (tool.path.empty()) {
    return {base::Errc::kNoSuchFile, base::cat("Pacemaker's ", name, " is not installed")};
  }
  const base::Result<std::string> version = tool.run({"--version"});
  if (!version) return version.error();
  if (version->find("Systole") == std::string::npos) return tool;
  return {base::Errc::kNoSuchFile, base::cat(tool.path, " belongs to Systole, not to Pacemaker")};
}

base::Result<xml::Document> read_pacemaker_cib(const facts::Source& source) {
  if (source.is_saved) return facts::read_xml_file(source.cib.file);
  const base::Result<Tool> cibadmin = pacemaker_tool("cibadmin");
  const base::Result<std::string> text = cibadmin ? cibadmin->run({"--query"}) : cibadmin.error();
  return text ? xml::Document::parse(*text) : text.error();
}

/// Maintenance mode is on during the switch, and would hide every difference.
xml::Document without_maintenance_mode(xml::Element cib) {
  xml::Document copy = xml::Document::copy_of(cib);
  const xml::Element properties = cib::section_if_any(copy.root(), "crm_config");
  if (!properties) return copy;
  for (xml::Element pair : cib::all_named(properties, "nvpair")) {
    if (pair.attribute("name") == "maintenance-mode") pair.set_attribute("value", "false");
  }
  return copy;
}

/// The empty name, for the cluster as it is, and the cluster nodes that have joined.
std::vector<std::string> nodes_to_lose(xml::Element cib) {
  std::vector<std::string> names = {""};
  for (const xml::Element state : cib.first_child("status").children("node_state")) {
    const auto name = state.attribute("uname");
    if (name && state.attribute("join") == "member") names.emplace_back(*name);
  }
  return names;
}

base::Result<std::multiset<std::string>> plan_with(const Tool& simulate, const std::string& folder,
                                                   const std::string& lost_node) {
  const std::string graph_file = folder + "/graph.xml";
  ::unlink(graph_file.c_str());
  std::vector<std::string> arguments = {"--xml-file", folder + "/cib.xml", "--run",
                                        "--quiet",    "--save-graph",      graph_file};
  if (!lost_node.empty()) arguments.push_back(base::cat("--node-fail=", lost_node));
  if (const auto ran = simulate.run(std::move(arguments)); !ran) return ran.error();
  const base::Result<xml::Document> graph = facts::read_xml_file(graph_file);
  if (!graph) return graph.error();
  return disruptive_actions(graph->root());
}

void append_findings(Findings more, Report& report) {
  for (Finding& finding : more) report.findings.push_back(std::move(finding));
}

base::Result<void> compare_plans(xml::Element cib, Report& report) {
  const base::Result<Tool> pacemaker = pacemaker_tool("crm_simulate");
  if (!pacemaker) return pacemaker.error();
  const Tool systole{.path = own_folder() / "crm_simulate", .schemas = own_schemas()};
  const process::PrivateFolder folder("systole-check");
  if (!folder.exists()) return process::system_error(base::cat("create ", folder.path()), errno);
  auto written =
      process::create_file(folder.path() + "/cib.xml", without_maintenance_mode(cib).indented());
  if (!written) return written;
  for (const std::string& lost_node : nodes_to_lose(cib)) {
    auto theirs = plan_with(*pacemaker, folder.path(), lost_node);
    if (!theirs) return theirs.error();
    auto ours = plan_with(systole, folder.path(), lost_node);
    if (!ours) return ours.error();
    append_findings(find_plan_difference({lost_node, *std::move(theirs), *std::move(ours)}),
                    report);
  }
  return {};
}

}  // namespace

base::Result<Report> check_switch(const facts::Source& source) {
  base::Result<xml::Document> text = read_pacemaker_cib(source);
  if (!text) return text.error();
  const cib::Schemas schemas(own_schemas());
  const base::Result<cib::Document> cib = cib::Document::adopt(*std::move(text), &schemas);
  if (!cib) return cib.error();
  Report report{find_refusal(*cib), std::nullopt, {}};
  const bool is_refused = !report.findings.empty();
  append_findings(find_unsupported_resources(cib->root()), report);
  append_findings(find_ignored_properties(cib->root()), report);
  if (source.is_local()) {
    const std::string path = std::string(base::kSettingsDirectory) + "/pacemaker";
    const std::string settings = process::read_file(path).value_or("");
    append_findings(find_unsupported_settings(path, settings), report);
  }
  if (is_refused) return report;
  // An unfinished comparison must not pass for one that found nothing.
  if (const base::Result<void> compared = compare_plans(cib->root(), report); !compared) {
    report.findings.push_back(
        {.subject = "",
         .problem = base::cat("The plans were not compared: ", compared.error().message, "."),
         .consequence = "Services may move or restart after the switch.",
         .fix = "Run this command from the unpacked packages, on a node that has Pacemaker.",
         .id = "switch-not-compared",
         .severity = Severity::kWarning});
  }
  return report;
}

}  // namespace systole::crmd::check_command
