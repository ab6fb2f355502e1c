// --vm: a guest of libvirt.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/services/engine.h"
#include "crmd/admin/services/guest_definition.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kVm{{"vm", 0, "NAME", "Run a virtual machine of libvirt"}};
constexpr const char* kAllowMigrate = "allow-migrate";
constexpr const char* kSystemLibvirt = "--connect=qemu:///system";

machines::Job virsh_job(const std::string& verb, const std::string& guest,
                        const std::vector<std::string>& more = {}) {
  machines::Job job{{"virsh", kSystemLibvirt, verb, "--domain=" + guest}};
  job.argv.insert(job.argv.end(), more.begin(), more.end());
  return job;
}

void plan_definitions(const EngineTakeover& takeover) {
  const std::string guest = takeover.member.identity();
  Work& work = takeover.work;
  const EngineSurvey* source = takeover.source;
  if (!source->has("defined")) {
    work.objections.insert(base::cat("the guest ", guest,
                                     " is defined on no node; see virsh list --all --persistent"));
    return;
  }
  if (values_on_any(takeover.surveys, "defined").size() > 1) {
    work.objections.insert(
        base::cat("the guests named ", guest,
                  " have different UUIDs; keep one, and rename or undefine the others"));
  }
  for (const EngineSurvey& survey : takeover.surveys) {
    // The cluster may start the guest on any node, and takes that node's definition for the right
    // one. Once it runs the guest, the agent passes the definition on.
    const bool differs = survey.values("definition") != source->values("definition");
    if (survey.has("defined") && (takeover.is_managed || !differs)) continue;
    work.origins[takeover.member.id].defined.erase(survey.node->name());
    work.announcements.push_back(base::cat(survey.node->name(),
                                           " gets the definition of the guest ", guest, " from ",
                                           source->node->name(), "."));
    work.steps[Phase::kPreparation].push_back(
        define_guest_step(*source->node, *survey.node, guest));
  }
  if (takeover.is_managed || !source->has("recorded")) return;
  // This changes the CIB, and the change is planned again only after this list of steps.
  work.steps[Phase::kDataMove].push_back(machines::job_step(
      base::cat("Removing the definition that an earlier service has left for ", guest, "."),
      *source->node, agent_job(takeover.member, "forget")));
  work.steps[Phase::kDataMove].back().take_back = machines::nothing_to_take_back;
}

/// Why the guest cannot migrate between these nodes, as a clause; empty if it can.
std::string find_obstacle_on_nodes(const EngineSurveys& surveys, const Member& member) {
  if (values_on_any(surveys, "defined").empty()) return "its disks are unknown";
  if (!values_on_any(surveys, "passthrough").empty())
    return "it uses a device or directory of its node";
  for (const std::string& path : values_on_any(surveys, "data")) {
    if (!is_on_shared_storage(surveys, path)) return path + " is not on shared storage";
  }
  for (const EngineSurvey& from : surveys) {
    for (const EngineSurvey& to : surveys) {
      if (from.node == to.node) continue;
      const auto done = from.node->attempt(
          agent_job(member, "reach", {{"CRM_meta_migrate_target", to.node->name()}}));
      if (!done) return done.error().message;
      if (done->code != 0) return base::cat("on ", from.node->name(), ", ", failure_of(*done));
    }
  }
  return "";
}

std::string find_migration_obstacle(const Completion& completion, const Member& member) {
  if (completion.after.first(model::AgentRole::kMount) != nullptr)
    return "only one node at a time has the service's file system";
  const auto first = std::ranges::find(completion.after.members, false, &Member::is_companion);
  if (first->agent != member.agent) return base::cat(first->id, " must move first");
  EngineSurveys surveys;
  completion.nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    auto survey = survey_engine(node, member);
    if (!survey) return survey.error();
    surveys.push_back(*std::move(survey));
    return {};
  });
  if (!completion.nodes.unreachable().empty()) return "a node could not be checked";
  return find_obstacle_on_nodes(surveys, member);
}

/// A check resolves no name, and would ask the node instead of the guest.
base::Result<void> check_urls_of_guest(const Service& service, const Member& guest) {
  if (service.first(model::AgentRole::kAddress) != nullptr) return {};
  for (const Member& check : service.members) {
    if (!check.is(model::AgentRole::kCheck) || (!check.is_new && !guest.is_new)) continue;
    const std::string host = health::parse_url(check.identity()).value_or({}).host;
    if (host == "localhost" || machines::canonical_address(host)) continue;
    return {base::Errc::kUsage, base::cat("--check does not resolve ", host,
                                          "; write the guest's IP address in the URL")};
  }
  return {};
}

class VmKind final : public EngineKind {
 public:
  std::vector<Word> words() const override { return {kVm}; }
  std::string_view help() const override {
    return "--vm shuts the guest down, turns its autostart off, and defines it on all nodes. It\n"
           "migrates live if its disks are on shared storage, but not on a mirror or a mount.\n";
  }
  bool runs(const ocf::AgentName& agent) const override { return agent == own_agent("vm"); }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    words.add(kVm, member.identity());
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& name : words.values(kVm)) {
      if (std::ranges::all_of(name, base::is_digit) ||
          name.find_first_of("/\n") != std::string::npos)
        return {base::Errc::kUsage,
                "--vm takes the name of a guest, and neither a number nor a path; see virsh list "
                "--all"};
      wishes.push_back({"vm", own_agent("vm"), Rank::kOfProgram, {{"name", name}}});
    }
    return {};
  }

  /// The user's own choice of allow-migrate stays, unless the guest or its storage changes.
  base::Result<void> complete(const Completion& completion, Member& member) const override {
    if (auto valid = check_urls_of_guest(completion.after, member); !valid) return valid;
    const Member* mount = completion.after.first(model::AgentRole::kMount);
    if (!member.is_new && (mount == nullptr || !mount->is_new) &&
        completion.before.existing(member.id)->identity() == member.identity())
      return {};
    const std::string obstacle = find_migration_obstacle(completion, member);
    if (obstacle.empty()) {
      member.meta[kAllowMigrate] = "true";
      return {};
    }
    member.meta.erase(kAllowMigrate);
    completion.work.warnings.insert(base::cat("The guest ", member.identity(),
                                              " shuts down and boots again when it moves, because ",
                                              obstacle, "."));
    return {};
  }

  /// Every guest gets these timeouts, so that allow-migrate is enough to turn migration on later.
  void write(xml::Element /*configuration*/, xml::Element /*group*/, xml::Element primitive,
             const Member& member) const override {
    for (const ocf::ActionMetadata& action : member.metadata.actions) {
      if (!member.is_new || !action.name.starts_with("migrate_") || !action.timeout) continue;
      xml::Element operation = change::append_with_id(primitive.first_child("operations"), "op",
                                                      base::cat(primitive.id(), "-", action.name));
      operation.set_attribute("name", action.name);
      operation.set_attribute("interval", "0s");
      operation.set_attribute("timeout", base::cib_duration(*action.timeout));
    }
  }

  base::Result<machines::Steps> run_without_cluster(machines::Machine& node,
                                                    const Member& member) const override {
    return machines::Steps{
        machines::job_step(base::cat("Starting ", title(member), " on ", node.name(),
                                     ", and turning its autostart on."),
                           node, virsh_job("autostart", member.identity())),
        machines::job_step("", node, virsh_job("start", member.identity()))};
  }

 private:
  std::string title(const Member& member) const override {
    return "the guest " + member.identity();
  }

  machines::Job set_autostart(const std::string& value, bool is_on) const override {
    return is_on ? virsh_job("autostart", value) : virsh_job("autostart", value, {"--disable"});
  }

  machines::Job start_again(const std::vector<std::string>& running) const override {
    return agent_job({"", own_agent("vm"), {{"name", running.front()}}}, "start");
  }

  void examine(const EngineTakeover& takeover) const override {
    plan_definitions(takeover);
    for (const std::string& path : values_on_any(takeover.surveys, "firmware")) {
      if (takeover.is_in_mounts(path) || is_on_shared_storage(takeover.surveys, path)) continue;
      takeover.work.warnings.insert(
          base::cat("The UEFI or TPM state in ", path, " does not follow a failover."));
    }
  }
};

}  // namespace

const Kind& vm_kind() {
  static const VmKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
