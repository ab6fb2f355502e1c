#include "crmd/admin/cli/check/ask_nodes.h"

#include <algorithm>
#include <future>

#include "crmd/admin/cli/check/compare_nodes.h"
#include "crmd/admin/machines/conf_rollout.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/unit_containers.h"
#include "crmd/admin/machines/watched_paths.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/link.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/needed_files.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::check_command {
namespace {

using Paths = std::map<std::string, machines::Depth>;

base::Result<void> ask_agents(machines::Machine& node, const NodeQuestions& questions,
                              NodeAnswers& answers) {
  using State = machines::AgentReport::State;
  for (const machines::AgentRequest& request : questions.agents) {
    auto report = node.check_agent(request);
    if (!report) return report.error();
    const bool is_excused =
        questions.only_installed.contains(request.resource) ||
        (report->state == State::kInvalid && questions.cloned.contains(request.resource));
    const bool was_validated = request.agent.standard == "ocf" && report->state != State::kMissing;
    if (is_excused && was_validated) report->state = State::kReady;
    // Systole's own agents differ during an upgrade, and the status shows the versions.
    if (!report->program.empty() && request.agent.provider != "systole" &&
        std::ranges::count(questions.members, request.resource, &services::Member::id) > 0)
      answers.asked.try_emplace(report->program, machines::Depth::kItself);
    answers.agents.emplace(request.resource, *std::move(report));
  }
  return {};
}

base::Result<void> ask_units(machines::Machine& node, const NodeQuestions& questions,
                             NodeAnswers& answers) {
  const auto is_unit = [](const machines::AgentRequest& request) {
    return request.agent.standard == "systemd" || request.agent.standard == "service";
  };
  machines::UnitNames managed;
  for (const machines::AgentRequest& request : questions.agents) {
    if (is_unit(request)) managed.insert(ocf::unit_name(request.agent.type));
  }
  machines::UnitSurvey survey(node, std::move(managed));
  for (const machines::AgentRequest& request : questions.agents) {
    // A clone is meant to run on several nodes.
    const bool is_cloned = questions.cloned.contains(request.resource);
    const auto origin = survey.find_boot_mount(request);
    if (!origin) return origin.error();
    if (!origin->empty() && !is_cloned) answers.boot_mounts.emplace(request.resource, *origin);
    if (!is_unit(request)) continue;
    auto report = survey.report(ocf::unit_name(request.agent.type));
    if (!report) return report.error();
    answers.units.emplace(request.resource, *std::move(report));
  }
  return {};
}

void add_needed_paths(const NodeQuestions& questions, Paths& paths) {
  for (const services::Member& member : questions.members) {
    for (const services::NeededFile& file : services::needed_files(member)) {
      const auto contains = [&](const std::string& folder) {
        return machines::lies_in(file.path, folder);
      };
      if (std::ranges::none_of(questions.mounted, contains))
        paths[file.path] = std::max(paths[file.path], file.depth);
    }
  }
}

base::Result<void> ask_engines(machines::Machine& node, const NodeQuestions& questions,
                               NodeAnswers& answers) {
  for (const machines::AgentRequest& request : questions.agents) {
    if (questions.cloned.contains(request.resource)) continue;
    auto found = services::kind_of(request.agent)
                     .autostarts(node, {request.resource, request.agent, request.parameters});
    if (!found) return found.error();
    answers.autostarts.emplace(request.resource, *std::move(found));
    const auto report = answers.units.find(request.resource);
    if (report != answers.units.end() &&
        machines::leaves_containers_to_docker(node, report->second.unit))
      answers.container_units.insert(request.resource);
  }
  return {};
}

base::Result<NodeAnswers> ask_node(const cli::Call& call, const corosync_conf::Node& machine,
                                   const NodeQuestions& questions,
                                   std::unique_ptr<machines::Machine>& session) {
  auto opened = machines::Connector(call, machines::Prompts::kNever).connect(machine);
  if (!opened) return opened.error();
  session = *std::move(opened);
  machines::Machine& node = *session;
  NodeAnswers answers{.asked = questions.paths};
  if (auto asked = ask_agents(node, questions, answers); !asked) return asked.error();
  if (auto asked = ask_units(node, questions, answers); !asked) return asked.error();
  add_needed_paths(questions, answers.asked);
  if (auto asked = ask_engines(node, questions, answers); !asked) return asked.error();
  for (const auto& [path, depth] : answers.asked) {
    const auto files = node.list(path, machines::Depth::kItself);
    if (!files) return files.error();
    for (const machines::FileInfo& file : *files) {
      // A folder that a parameter names holds the service's data, and need not exist before it
      // starts.
      if (depth == machines::Depth::kTree || !file.digest.empty()) answers.present.insert(path);
    }
  }
  // A remote node has no links, and no Corosync.
  if (machine.links.empty()) return answers;
  const auto conf = node.read(machines::kConfPath);
  const auto refusal = conf ? machines::conf_refusal(node, conf->value_or("")) : conf;
  if (!refusal) return refusal.error();
  answers.conf_refusal = *refusal;
  // This unit requires Corosync's, so that one need not be enabled.
  const auto enabled = node.attempt({{"systemctl", "is-enabled", "pacemaker"}});
  if (!enabled) return enabled.error();
  answers.is_cluster_disabled = base::trim(enabled->out) == "disabled";
  return answers;
}

/// What all nodes that run Corosync must have alike.
Paths cluster_paths(const cli::Call& call, const Facts& facts, std::vector<std::string>& gaps) {
  Paths paths = {{machines::kConfPath, machines::Depth::kItself},
                 {machines::kKeyPath, machines::Depth::kItself}};
  if (facts.sbd) paths.emplace(facts::sbd_path(), machines::Depth::kItself);
  auto cluster = machines::RunningCluster::open(call);
  const auto own = cluster ? cluster->own_session() : cluster.error();
  const auto watched = own ? machines::read_watched_paths(**own) : own.error();
  if (!watched)
    gaps.push_back(base::cat("The paths of systole sync: ", watched.error().message, "."));
  for (const std::string& path : watched.value_or({})) paths[path] = machines::Depth::kTree;
  return paths;
}

/// The members whose files the observer finds by itself. It does not know an agent's defaults.
std::set<std::string> observed_members(xml::Element configuration) {
  std::set<std::string> ids;
  for (const observer::Service& service : observer::read_services(configuration)) {
    for (const observer::Member& each : service.members) {
      if (each.is_program() && each.kind != observer::Member::Kind::kAgent) ids.insert(each.id);
    }
  }
  return ids;
}

std::string on_one_line(const std::string& message) {
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(message, "\n"))
    lines.emplace_back(base::trim(line));
  std::string text = base::join(lines, " ");
  if (text.ends_with('.')) text.pop_back();
  return text;
}

void ask_about_mirror_links(const std::vector<machines::Machine*>& nodes,
                            xml::Element configuration, Facts& facts,
                            std::vector<std::string>& gaps) {
  for (const mirrors::ConfiguredMirror& mirror : mirrors::find_mirrors(configuration)) {
    std::vector<machines::Machine*> ends = nodes;
    std::erase_if(ends, [&](const machines::Machine* node) {
      return std::ranges::count(mirror.nodes, node->name()) == 0;
    });
    if (ends.size() != 2 || !facts.corosync) continue;
    const auto plan = mirrors::survey_link({mirror.name, ends,
                                            mirrors::links_between(ends, facts.corosync->nodes),
                                            observer::read_cluster_facts(configuration).addresses});
    if (!plan) {
      gaps.push_back(base::cat("The link of the mirror ", mirror.name, ": ",
                               on_one_line(plan.error().message), "."));
    } else if (plan->port != 0) {
      facts.mirror_links.push_back(
          {mirror.name, plan->port,
           plan->moves.empty() ? "" : base::join(plan->link.addresses, " and "),
           plan->is_encrypted && !plan->has_working_tunnel()});
    }
  }
}

}  // namespace

std::vector<std::string> ask_nodes(const cli::Call& call, xml::Element configuration,
                                   Facts& facts) {
  std::vector<std::string> gaps;
  const Paths common = cluster_paths(call, facts, gaps);
  const std::vector<corosync_conf::Node> members =
      facts.corosync ? facts.corosync->nodes : std::vector<corosync_conf::Node>();
  const std::set<std::string> observed = observed_members(configuration);
  std::map<std::string, std::unique_ptr<machines::Machine>> sessions;
  std::map<std::string, std::future<base::Result<NodeAnswers>>> pending;
  for (auto& [name, questions] : standby_questions(facts)) {
    const auto member = std::ranges::find(members, name, &corosync_conf::Node::name);
    for (const auto& [path, depth] : member != members.end() ? common : Paths())
      questions.paths[path] = depth;
    std::erase_if(questions.members,
                  [&](const services::Member& each) { return observed.contains(each.id); });
    pending[name] =
        std::async(std::launch::async, ask_node, std::cref(call),
                   member != members.end() ? *member : corosync_conf::Node{0, name, 1, {}},
                   std::move(questions), std::ref(sessions[name]));
  }
  std::vector<machines::Machine*> nodes;
  for (auto& [name, future] : pending) {
    auto answers = future.get();
    if (answers) {
      facts.standby.emplace(name, *std::move(answers));
      nodes.push_back(sessions[name].get());
    } else {
      gaps.push_back(
          base::cat("The agents and files on ", on_one_line(answers.error().message), "."));
    }
  }
  ask_about_mirror_links(nodes, configuration, facts, gaps);
  std::ranges::move(compare_nodes(nodes, configuration, facts), std::back_inserter(gaps));
  return gaps;
}

}  // namespace systole::crmd::check_command
