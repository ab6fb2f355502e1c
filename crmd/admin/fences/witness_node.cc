#include "crmd/admin/fences/witness_node.h"

#include <array>

#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/witness_files.h"
#include "lib/base/install_paths.h"
#include "lib/base/strings.h"

namespace systole::crmd::fences {
namespace {

constexpr base::Milliseconds kGuardPatience = std::chrono::seconds(30);

std::string folder_of_id(const std::string& id) {
  return base::cat(machines::kWitnessFolder, "/", id);
}

std::array<std::pair<std::string, std::string TlsFiles::*>, 3> tls_paths(const std::string& id) {
  const witness::Credentials paths = witness::credentials_of(id);
  return {{{paths.authority, &TlsFiles::authority},
           {paths.certificate, &TlsFiles::certificate},
           {paths.key, &TlsFiles::key}}};
}

base::Result<WitnessNode> survey_witness_node(machines::Machine& machine) {
  const auto text = machine.read(std::string(witness::kSettingsPath));
  const auto report = text ? ask_guard(machine) : text.error();
  if (!report) return report.error();
  WitnessNode node{.machine = &machine,
                   .has_settings = text->has_value(),
                   .settings = witness::parse_settings(text->value_or("")).value_or({}),
                   .report = *report};
  if (node.settings.id.empty()) return node;
  for (const auto& [path, member] : tls_paths(node.settings.id)) {
    const auto content = machine.read(path);
    if (!content) return content.error();
    node.tls.*member = content->value_or("");
  }
  return node;
}

}  // namespace

std::string guard_program() {
  return base::cat(base::kDaemonDirectory,
                   witness::kGuardProgram.substr(witness::kGuardProgram.rfind('/')));
}

base::Result<WitnessNodes> survey_witness(const std::vector<machines::Machine*>& machines) {
  WitnessNodes nodes;
  for (machines::Machine* machine : machines) {
    auto node = survey_witness_node(*machine);
    if (!node) return node.error();
    nodes.push_back(*std::move(node));
  }
  return nodes;
}

base::Result<bool> has_address_of(machines::Machine& node, const std::string& host) {
  for (const std::string& address : machines::resolve(host)) {
    // Without a route this fails, and the test of the URL then says so.
    const auto route = node.attempt({{"ip", "route", "get", address}});
    if (!route) return route.error();
    if (route->out.starts_with("local ")) return true;
  }
  return false;
}

base::Result<model::WitnessReport> ask_guard(machines::Machine& node) {
  const auto done = node.attempt({{guard_program(), "report"}});
  if (!done && done.error().code != base::Errc::kNoSuchFile) return done.error();
  return model::parse_witness_report(done ? done->out : "")
      .value_or(model::WitnessReport{.trouble = std::string(model::witness_trouble::kNoGuard)});
}

std::string trouble_clause(const model::WitnessReport& report) {
  return model::witness_obstacle({.trouble = report.trouble});
}

base::Result<void> await_guards(const WitnessNodes& nodes, const ReportTest& test) {
  return machines::retry(kGuardPatience, [&]() -> base::Result<void> {
    for (const WitnessNode& node : nodes) {
      const auto report = ask_guard(*node.machine);
      if (!report) return report.error();
      const bool is_dead = report->trouble == model::witness_trouble::kNoGuard;
      const std::string lack = is_dead ? trouble_clause(*report) : test(*report);
      if (lack.empty()) continue;
      return {base::Errc::kTimeout,
              base::cat(node.machine->name(), ": ", lack,
                        "; see systole status, and run there: journalctl -u systole-guard")};
    }
    return {};
  });
}

base::Result<void> write_witness_folder(machines::Machine& node, const witness::Settings& settings,
                                        const TlsFiles& tls) {
  using Kind = machines::FileInfo::Kind;
  base::Result<void> done = node.write({folder_of_id(settings.id), Kind::kFolder, 0700}, "");
  if (done) done = node.write({witness::settings_copy_of(settings.id)}, witness::to_text(settings));
  for (const auto& [path, member] : tls_paths(settings.id)) {
    if (done && !(tls.*member).empty()) done = node.write({path, Kind::kFile, 0600}, tls.*member);
  }
  // A write syncs the file's own folder, but not the new ones above it.
  return done ? node.execute({{"sync", machines::kWitnessFolder, "/etc/systole", "/etc"}}) : done;
}

base::Result<void> remove_witness_folder(machines::Machine& node, const std::string& id) {
  return node.execute({{"rm", "-rf", "--", folder_of_id(id)}});
}

base::Result<std::vector<witness::Settings>> list_witness_folders(machines::Machine& node) {
  const auto files = node.list(machines::kWitnessFolder, machines::Depth::kTree);
  if (!files) return files.error();
  std::vector<witness::Settings> found;
  for (const machines::FileInfo& file : *files) {
    const std::string id = file.path.substr(file.path.rfind('/') + 1);
    if (file.kind != machines::FileInfo::Kind::kFolder || file.path != folder_of_id(id)) continue;
    const auto text = node.read(witness::settings_copy_of(id));
    if (!text) return text.error();
    const witness::Settings copy = witness::parse_settings(text->value_or("")).value_or({.id = id});
    // A folder that the user has copied under another name may describe the present witness.
    if (copy.id == id) found.push_back(copy);
  }
  return found;
}

base::Result<void> use_record(machines::Machine& node, const char* verb, const std::string& id) {
  const auto done = node.attempt({{guard_program(), verb, witness::settings_copy_of(id)}});
  if (!done) return done.error();
  if (done->code == 0) return {};
  return {base::Errc::kUnreachable, base::cat(node.name(), " cannot use the witness:\n  ",
                                              machines::last_lines(done->out + done->err))};
}

base::Result<void> write_witness_settings(machines::Machine& node,
                                          const witness::Settings& settings) {
  return node.write({std::string(witness::kSettingsPath)}, witness::to_text(settings));
}

base::Result<void> start_guard(machines::Machine& node) {
  return node.execute({{"systemctl", "start", std::string(witness::kGuardUnit)}});
}

base::Result<void> end_guards(const WitnessNodes& nodes) {
  std::vector<machines::Machine*> all;
  all.reserve(nodes.size());
  for (const WitnessNode& node : nodes) all.push_back(node.machine);
  base::Result<void> done =
      machines::run_on_all(all, {{"rm", "-f", "--", std::string(witness::kSettingsPath)}});
  if (done) done = machines::run_on_all(all, {{"sync", "--file-system", "/etc"}});
  for (machines::Machine* node : all) {
    if (done) done = machines::await_guard_exit(*node);
  }
  return done;
}

}  // namespace systole::crmd::fences
