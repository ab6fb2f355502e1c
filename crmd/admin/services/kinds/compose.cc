// --compose: a project of Docker Compose.

#include <filesystem>

#include "crmd/admin/services/engine.h"
#include "crmd/admin/services/project_volumes.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kCompose{{"compose", 0, "FILE", "Run a project of Docker Compose"}};

void review_project_file(const EngineTakeover& takeover) {
  const std::string file = takeover.member.identity();
  const bool is_anywhere = !values_on_any(takeover.surveys, "defined").empty();
  if (takeover.is_in_mounts(file)) {
    if (!is_anywhere)
      takeover.work.warnings.insert(base::cat("No node can read ", file,
                                              " now, so its volumes and images were not checked."));
  } else if (!is_anywhere) {
    takeover.work.objections.insert(base::cat("no node has the file ", file));
  }
}

void review_volumes(const EngineTakeover& takeover) {
  Work& work = takeover.work;
  const std::string file = takeover.member.identity();
  for (const std::string& volume : values_on_any(takeover.surveys, "external-volume")) {
    work.objections.insert(base::cat("the external volume ", volume, " of ", file,
                                     " would not follow a failover; let the project own it"));
  }
  const std::string store = takeover.member.parameter(kVolumesParameter);
  if (!store.empty()) {
    if (!takeover.is_in_mounts(store) && !is_on_shared_storage(takeover.surveys, store))
      work.objections.insert(base::cat(store, " is not on the service's --mirror or --mount"));
    return;
  }
  for (const std::string& volume : values_on_any(takeover.surveys, "volume")) {
    work.objections.insert(
        base::cat("the volume ", volume, " of ", file,
                  " would not follow a failover; give the service a --mirror or a --mount"));
  }
  for (const std::string& place : values_on_any(takeover.surveys, "anonymous"))
    work.warnings.insert(
        base::cat("The anonymous volume at ", place, " does not follow a failover."));
}

class ComposeKind final : public EngineKind {
 public:
  std::vector<Word> words() const override { return {kCompose}; }
  std::string_view help() const override {
    return "--compose stops the project on all nodes, and removes its containers' restart "
           "policies.\n"
           "The file must be on every node, or on the service's mirror or mount. The volumes\n"
           "move there with their data.\n";
  }
  bool runs(const ocf::AgentName& agent) const override { return agent == own_agent("compose"); }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    words.add(kCompose, member.identity());
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kCompose)) {
      const std::filesystem::path file = std::filesystem::path(text).lexically_normal();
      // Compose separates the files in its label with commas.
      if (!file.is_absolute() || !file.has_filename() ||
          text.find_first_of(",\n") != std::string::npos) {
        return {base::Errc::kUsage,
                "--compose takes the absolute path of a file, without a comma, such as "
                "/srv/app/compose.yaml"};
      }
      wishes.push_back(
          {"compose", own_agent("compose"), Rank::kOfProgram, {{"file", file.string()}}});
    }
    return {};
  }

  /// An existing project keeps its volumes where they are, because the change would restart it.
  base::Result<void> complete(const Completion& completion, Member& member) const override {
    if (member.is_new) plan_project_volumes(completion, member);
    return {};
  }

  base::Result<machines::Steps> run_without_cluster(machines::Machine& node,
                                                    const Member& member) const override {
    return machines::Steps{
        machines::job_step(base::cat("Starting ", title(member), " on ", node.name(),
                                     " with its own restart policies."),
                           node, agent_job(member, "run-alone", member.parameters))};
  }

 private:
  std::string title(const Member& member) const override {
    return "the project " + member.identity();
  }

  /// `value` has a restart policy and a container.
  machines::Job set_autostart(const std::string& value, bool is_on) const override {
    const std::size_t space = value.find(' ');
    return {{"docker", "update", "--restart=" + (is_on ? value.substr(0, space) : "no"),
             value.substr(space + 1)}};
  }

  machines::Job start_again(const std::vector<std::string>& running) const override {
    // One `docker start` handles its containers in order.
    machines::Job job{{"docker", "start"}};
    job.argv.insert(job.argv.end(), running.begin(), running.end());
    return job;
  }

  void examine(const EngineTakeover& takeover) const override {
    review_project_file(takeover);
    review_volumes(takeover);
  }
};

}  // namespace

const Kind& compose_kind() {
  static const ComposeKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
