// --mount: a file system on shared storage.

#include <algorithm>

#include "crmd/admin/machines/unit_survey.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/kinds/mount_cyrus.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kMount{
    {"mount", 'm', "DEVICE,DIRECTORY,TYPE", "Mount a file system; mount options may follow"}};

std::string options_of(const Member& mount) {
  return mount.parameter("options").empty() ? "defaults" : mount.parameter("options");
}

/// If the change is taken back after its commit, the programs must not start on the mount point.
void plan_remount(machines::Machine& node, const Member& mount, Work& work) {
  const machines::Job is_mounted{{"mountpoint", "--quiet", "--", mount.identity()}};
  if (!node.execute(is_mounted)) return;
  const machines::Job again{{"mount", "-t", mount.parameter("fstype"), "-o", options_of(mount),
                             "--", mount.parameter("device"), mount.identity()}};
  machines::Step step = machines::closing_take_back([&node, is_mounted, again] {
    return node.execute(is_mounted) ? base::Result<void>() : node.execute(again);
  });
  step.protects_earlier_steps = true;
  work.steps[Phase::kRestoration].push_back(std::move(step));
}

class MountKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kMount}; }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is_mount_agent();
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    const std::string options = member.parameter("options");
    words.add(kMount, base::cat(member.parameter("device"), ",", member.identity(), ",",
                                member.parameter("fstype"), options.empty() ? "" : ",", options));
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kMount)) {
      const std::vector<std::string_view> parts = base::split(text, ",");
      if (parts.size() < 3 || !parts[1].starts_with('/')) {
        return {base::Errc::kUsage,
                "--mount takes DEVICE,DIRECTORY,TYPE, such as /dev/sdb1,/srv/data,ext4"};
      }
      wishes.push_back({.label = "mount",
                        .agent = own_agent("filesystem"),
                        .rank = Rank::kOfMount,
                        .parameters = {{"device", std::string(parts[0])},
                                       {"directory", std::string(parts[1])},
                                       {"fstype", std::string(parts[2])}},
                        .optional = {"options"}});
      if (parts.size() > 3)
        wishes.back().parameters["options"] = base::join({parts.begin() + 3, parts.end()}, ",");
    }
    return {};
  }

  void update(xml::Element /*configuration*/, xml::Element group) const override {
    add_journal_for_cyrus(group);
  }

  base::Result<void> take_over(const Takeover& takeover) const override {
    object_to_cyrus_on_xfs(takeover);
    takeover.ask([&](machines::Machine& node, const Candidate& candidate) -> base::Result<void> {
      const Member& member = candidate.member;
      const auto origin = machines::UnitSurvey(node, {}).find_boot_mount(
          {member.agent, member.id, member.parameters});
      if (!origin) return origin.error();
      if (!candidate.is_managed) plan_remount(node, member, takeover.work);
      if (origin->empty()) return {};
      takeover.work.objections.insert(
          base::cat(*origin, " on ", node.name(), " also mounts the device or directory of ",
                    member.id, "; ", machines::advice_on_boot_mount(*origin)));
      return {};
    });
    return {};
  }

  base::Result<machines::Steps> run_without_cluster(machines::Machine& node,
                                                    const Member& member) const override {
    const std::string line = base::cat(member.parameter("device"), " ", member.identity(), " ",
                                       member.parameter("fstype"), " ", options_of(member), " 0 0");
    if (member.is_opaque || base::split(line, " \t\n").size() != 6)
      return {base::Errc::kUsage, base::cat(member.id, " cannot become a line of /etc/fstab")};
    constexpr const char* kScript =
        R"(printf '\n%s\n' "$0" >>/etc/fstab && systemctl daemon-reload && mount -- "$1")";
    return machines::Steps{
        machines::job_step(base::cat("Adding \"", line, "\" to /etc/fstab on ", node.name(), "."),
                           node, {{"sh", "-c", kScript, line, member.identity()}})};
  }
};

}  // namespace

const Kind& mount_kind() {
  static const MountKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
