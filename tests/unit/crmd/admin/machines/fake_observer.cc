// The observer of a fake machine. It runs the real comparison. Every service uses /etc/nginx,
// /etc/hosts, and the paths in the entry "used paths" of Host::memory. It keeps data in the folder
// that the entry "state folder" names.

#include <algorithm>

#include "crmd/survey/core/accounts.h"
#include "crmd/survey/core/comparison.h"
#include "crmd/survey/request.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"
#include "lib/model/rows.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

namespace systole::crmd::fake {
namespace {

observer::Inventory inventory_of(const Host& host, const Host& source) {
  using Type = observer::File::Type;
  observer::Inventory found{.has_hosts = true};
  const std::string roots = "/etc/nginx " + source.recall("used paths");
  for (const std::string_view root : base::split(roots, " ")) {
    for (const std::string& path : host.tree(std::string(root))) {
      const machines::FileInfo& file = host.files.at(path).info;
      if (path.ends_with(".log")) continue;
      found.files[path] = {
          .type = file.kind == machines::FileInfo::Kind::kFolder ? Type::kFolder : Type::kFile,
          .owner = file.owner,
          .digest = file.digest + file.target};
    }
  }
  found.hosts = observer::read_hosts(host.text("/etc/hosts"), {},
                                     [](std::string_view text) { return base::md5_hex(text); });
  if (host.memory.contains("id of www")) found.groups["www"] = host.recall("id of www");
  return found;
}

machines::JobResult answer_request(const Process& process, std::string_view line) {
  const auto request = observer::parse_request(line);
  if (!request) return exited(65);
  if (process.has("describe")) {
    return printed(
        observer::to_text(observer::Profile{.service = request->service.name,
                                            .node = request->node,
                                            .needs = inventory_of(process.host, process.host)}));
  }
  const auto profile = observer::parse_profile(request->profile);
  if (!profile) return exited(65);
  const observer::Inventory own = inventory_of(process.host, process.world.hosts.at(profile->node));
  std::map<std::string, observer::UnixTime> since;
  auto findings = observer::compare({request->service, *profile, own, request->node, request->node},
                                    "", 0, since);
  const std::string state = process.host.recall("state folder");
  if (profile->node == request->node && !state.empty() &&
      !std::ranges::contains(request->cluster.mounts, state))
    findings = observer::judge_serving_node(
        request->service, *profile, {{observer::LocalData::Kind::kLikelyDirectory, state}}, {});
  return printed(
      model::readiness_value({.services = {{profile->service, profile->node, true, findings}}}));
}

/// The fact "files" has a line for each answer, and the last one repeats. The word "align" in
/// front of an answer carries out the order. Without the fact, no files follow on the node.
machines::JobResult list_files(Host& host) {
  std::string answer = base::cat("error,", base::legacy_number(base::Errc::kUnsupported), ",none");
  if (const auto found = host.memory.find("files"); found != host.memory.end()) {
    const std::size_t end = found->second.find('\n');
    answer = found->second.substr(0, end);
    if (end != std::string::npos) found->second.erase(0, end + 1);
  }
  constexpr std::string_view kAlign = "align ";
  if (answer.starts_with(kAlign)) {
    host.files.erase(model::kAlignmentOrder);
    answer.erase(0, kAlign.size());
  }
  return printed(base::cat(model::kFilesHeading, " ", answer));
}

}  // namespace

machines::JobResult fake_observer(const Process& process) {
  if (process.host.memory.contains("no observer")) return exited(127);
  if (process.has("refresh")) return printed();
  if (process.has("files")) return list_files(process.host);
  if (process.has("defaults")) {
    std::string paths;
    for (const std::string_view path : base::split(process.input, "\n")) {
      if (process.host.text(std::string(path)) == "as packaged") paths += base::cat(path, "\n");
    }
    return printed(paths);
  }
  if (process.has("settings")) {
    std::string rows(observer::kSettingsHeading);
    const std::string paths = "/etc/nginx " + process.host.recall("used paths");
    for (const std::string_view path : base::split(paths, " "))
      model::append_row({path, "systole restart web"}, rows);
    return printed(rows);
  }
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(process.input, "\n")) {
    machines::JobResult result = answer_request(process, line);
    if (result.code != 0) return result;
    lines.push_back(std::move(result.out));
  }
  return printed(base::join(lines, "\n"));
}

}  // namespace systole::crmd::fake
