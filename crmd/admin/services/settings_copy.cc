#include "crmd/admin/services/settings_copy.h"

#include <algorithm>
#include <memory>

#include "crmd/admin/machines/witness_files.h"
#include "crmd/admin/services/file_copies.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

using machines::Machine;
using Paths = std::set<std::string>;

bool may_be_copied(const std::string& path, const observer::ClusterFacts& cluster) {
  const auto has_data = [&](const std::string& mount) {
    return machines::lies_in(path, mount) || machines::lies_in(mount, path);
  };
  return path == observer::normal_path(path) && check_shareable(path) &&
         observer::classify(path) != observer::PathClass::kIdentity &&
         observer::classify(path) != observer::PathClass::kTable &&
         !machines::is_witness_path(path) && std::ranges::none_of(cluster.mounts, has_data);
}

/// Those of `paths` that the node has as a package has installed them.
Paths package_defaults(Machine& node, const Paths& paths) {
  if (paths.empty()) return {};
  const std::string listed = node.run({{observer::program_path(), "defaults"},
                                       base::join({paths.begin(), paths.end()}, "\n")})
                                 .value_or("");
  const std::vector<std::string_view> lines = base::split(listed, "\n");
  return {lines.begin(), lines.end()};
}

std::string some_of(const Paths& paths) {
  constexpr std::size_t kMostNames = 8;
  std::vector<std::string> names(paths.begin(), paths.end());
  if (names.size() <= kMostNames) return base::join(names, ", ");
  names.resize(kMostNames);
  return base::cat(base::join(names, ", "), " and ", paths.size() - kMostNames, " more");
}

/// The files are compared again when the step runs.
machines::Step copying_step(const DifferingFiles& files, const Paths& paths) {
  const auto copies = std::make_shared<FileCopies>(
      *files.source, CopyOptions{.removes = true, .describes_steps = false});
  return {.plan = [copies, paths, standby = files.standby]() -> base::Result<machines::Steps> {
    for (const std::string& path : paths) {
      if (auto added = copies->add_entry(*standby, path); !added) return added.error();
    }
    // The first step keeps the object alive, to which the others refer.
    machines::Steps steps = {
        machines::closing_take_back([copies] { return base::Result<void>(); })};
    steps.back().description = base::cat("Copying the settings to ", standby->name(), ".");
    machines::append(steps, copies->steps());
    return steps;
  }};
}

}  // namespace

DifferingFiles sort_differences(Machine& source, Machine& standby,
                                const std::vector<NodeFinding>& findings,
                                const observer::ClusterFacts& cluster) {
  DifferingFiles files{&source, &standby};
  KnownAccounts accounts(standby);
  Paths on_both;
  for (const NodeFinding& each : findings) {
    const std::string& path = each.subject;
    if (each.node != &standby || each.rule != model::readiness_rule::kFileDiffers ||
        !is_repaired_by_sync(each) || !may_be_copied(path, cluster))
      continue;
    const auto own = source.list(path, machines::Depth::kItself);
    const auto theirs = own ? standby.list(path, machines::Depth::kItself) : own;
    if (!theirs || (!own->empty() && !accounts.can_own(own->front()))) continue;
    (theirs->empty() && !own->empty() ? files.unset : files.others).insert(path);
    if (!own->empty() && !theirs->empty() && own->front().kind == theirs->front().kind)
      on_both.insert(path);
  }
  for (const std::string& path : package_defaults(standby, on_both)) {
    if (on_both.erase(path) > 0) files.unset.insert(files.others.extract(path));
  }
  files.unset_on_source = package_defaults(source, on_both);
  return files;
}

void plan_settings_copy(const DifferingFiles& files, Work& work) {
  const std::string& standby = files.standby->name();
  if (!files.unset.empty()) {
    work.announcements.push_back(
        base::cat(standby, " gets ", some_of(files.unset), " from ", files.source->name(),
                  ". It keeps what is replaced below ", machines::kStateFolder, "/replaced."));
    work.steps[Phase::kSettings].push_back(copying_step(files, files.unset));
  }
  if (files.others.empty()) return;
  machines::Step& offer =
      work.steps[Phase::kSettings].emplace_back(copying_step(files, files.others));
  offer.question =
      base::cat("Also make ", some_of(files.others), " on ", standby, " the same as on ",
                files.source->name(), "? What is replaced or removed is kept.");
}

}  // namespace systole::crmd::services
