#include "crmd/admin/machines/sbd.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/text/environment_file.h"

namespace systole::crmd::machines {
namespace {

/// Whether the file has these settings, and sbd was started after it was written.
base::Result<bool> runs_with(Machine& node, const Assignments& assignments) {
  const auto pid = node.run({{"systemctl", "show", "--value", "--property=MainPID", "sbd"}});
  if (!pid) return pid.error();
  if (base::trim(*pid) == "0") return false;
  const auto started = node.run({{"systemctl", "show", "--value", "--timestamp=unix",
                                  "--property=ExecMainStartTimestamp", "sbd"}});
  const auto written = started ? node.run({{"stat", "--format=@%Y", facts::sbd_path()}}) : started;
  const auto text = written ? node.read(facts::sbd_path()) : written.error();
  if (!text) return text.error();
  const auto seconds = [](const std::string& time) {
    return base::parse_integer<std::int64_t>(
        base::trim(time).substr(time.starts_with('@') ? 1 : 0));
  };
  return *text == with_assignments(text->value_or(""), assignments) &&
         seconds(*started) >= seconds(*written);
}

base::Result<Steps> plan_sbd_settings(Machine& node, const Assignments& assignments) {
  const auto text = node.read(facts::sbd_path());
  const auto enabled = text ? node.attempt({{"systemctl", "is-enabled", "sbd"}}) : text.error();
  if (!enabled) return enabled.error();
  Steps steps = {write_step(base::cat("Setting up sbd on ", node.name(), "."), node,
                            {facts::sbd_path()},
                            with_assignments(text->value_or(""), assignments))};
  const Job enable{{"systemctl", "enable", "sbd"}};
  steps.push_back(job_step("", node, enable,
                           enabled->code == 0 ? enable : Job{{"systemctl", "disable", "sbd"}}));
  return steps;
}

}  // namespace

std::string with_assignments(std::string_view text, const Assignments& assignments) {
  const auto line_of = [](const Assignments::value_type& each) {
    const bool is_plain = each.second.find_first_of("; ") == std::string::npos;
    return base::cat(each.first, "=", is_plain ? "" : "\"", each.second, is_plain ? "" : "\"",
                     "\n");
  };
  std::string result;
  Assignments missing = assignments;
  for (const auto& line : text::read_environment_file(text, text::EnvironmentSyntax::kSystemd)) {
    const auto found = std::ranges::find(assignments, line.name, &Assignments::value_type::first);
    result += found == assignments.end() ? std::string(line.text) : line_of(*found);
    std::erase_if(missing, [&](const auto& each) { return each.first == line.name; });
  }
  if (!result.empty() && !result.ends_with('\n')) result += '\n';
  for (const auto& each : missing) result += line_of(each);
  return result;
}

base::Result<std::optional<facts::SbdSettings>> read_enabled_sbd(Machine& node) {
  const auto enabled = node.attempt({{"systemctl", "is-enabled", "sbd"}});
  if (!enabled) return enabled.error();
  if (enabled->code != 0) return std::optional<facts::SbdSettings>();
  const auto text = node.read(facts::sbd_path());
  auto settings = text ? facts::parse_sbd_settings(text->value_or("")) : text.error();
  if (!settings) return settings.error();
  for (const std::string& device : settings->devices) {
    const auto dump = node.run({{"sbd", "-d", device, "dump"}});
    if (!dump) return dump.error();
    if (auto header = facts::parse_sbd_header(device, *dump)) settings->headers.push_back(*header);
  }
  return std::optional(*std::move(settings));
}

base::Result<std::vector<Machine*>> nodes_lacking(const std::vector<Machine*>& nodes,
                                                  const Assignments& assignments) {
  std::vector<Machine*> lacking;
  for (Machine* node : nodes) {
    const auto is_current = runs_with(*node, assignments);
    if (!is_current) return is_current.error();
    if (!*is_current) lacking.push_back(node);
  }
  return lacking;
}

Steps roll_out_sbd(RunningCluster& cluster, const std::vector<Machine*>& nodes,
                   const Assignments& assignments) {
  Steps steps;
  for (Machine* node : nodes) {
    const Step settings{.plan = [=] { return plan_sbd_settings(*node, assignments); }};
    append(steps, cluster.restart(*node, {settings}));
  }
  return steps;
}

}  // namespace systole::crmd::machines
