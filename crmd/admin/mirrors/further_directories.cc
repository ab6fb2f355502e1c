#include "crmd/admin/mirrors/further_directories.h"

#include <algorithm>
#include <memory>

#include "agents/native/filesystem/mount_point.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/disk.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/objections.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// Runs in a mount namespace of its own, where it can lift the cover. Its arguments are the action,
/// the device, the first directory, the covered folder, the directory and its folder on the mirror.
constexpr const char* kAdditionScript =
    R"sh(action=$0 device=$1 first=$2 covered=$3 directory=$4 folder=$5
[ "$(findmnt -fno SOURCE -M "$first")" = "$device" ] || { echo "the mirror has moved" >&2; exit 1; }
! mountpoint -q "$covered" || umount "$covered"
case $action in
look) [ ! -d "$folder" ] || echo present ;;
copy)
  mkdir -p -m 700 "$covered"
  mkdir -p "$directory"
  rm -rf "$covered/.unfinished"
  touch "$covered/.began"
  cp --archive --preserve=xattr --no-target-directory -- "$directory" "$covered/.unfinished"
  changed=$(find "$directory" -cnewer "$covered/.began" -print -quit)
  [ -z "$changed" ] || { echo "$changed has changed during the copy; stop its writer" >&2; exit 1; }
  rm "$covered/.began"
  sync --file-system "$first"
  [ ! -e "$folder" ] || mv -T "$folder" "$covered/.${folder##*/}.replaced-$(date +%s)"
  mv -T "$covered/.unfinished" "$folder"
  sync --file-system "$first" ;;
discard-copy) rm -rf "$folder"; rmdir --ignore-fail-on-non-empty "$covered" ;;
discard-draft) rm -rf "$covered/.unfinished" "$covered/.began"
  [ ! -d "$covered" ] || rmdir --ignore-fail-on-non-empty "$covered" ;;
esac)sh";

/// Also runs in a namespace of its own. A rename of the directory would take the cluster's mount
/// along, so its entries are moved. The agent $2 then locks it as the mount point of $3.
constexpr const char* kClearingScript = R"sh(while mountpoint -q "$0"; do umount --lazy "$0"; done
[ -d "$0" ] && [ -n "$(find "$0" -mindepth 1 -print -quit)" ] || exit 0
mkdir -m 700 "$1"
chown --reference="$0" "$1"
chmod --reference="$0" "$1"
find "$0" -mindepth 1 -maxdepth 1 -exec mv -t "$1" -- {} +
"$2" mount-point lock "$3" "$0")sh";

std::vector<std::string> addition_command(const DirectoryAddition& addition, const char* action) {
  return {"unshare",
          "--mount",
          "sh",
          "-ec",
          kAdditionScript,
          action,
          addition.device,
          addition.first,
          covered_folder(addition.first),
          addition.directory,
          folder_for(addition.first, addition.directory)};
}

base::Result<void> run_addition(const DirectoryAddition& addition, const char* action) {
  const auto done =
      run_copy(*addition.serving, addition.mirror, addition_command(addition, action));
  return done ? base::Result<void>() : done.error();
}

base::Result<void> find_serving_node(machines::RunningCluster& cluster,
                                     const MirrorRequest& request, DirectoryAddition& addition) {
  for (const std::string& name : request.nodes) {
    const auto node = cluster.session(name);
    if (!node) return node.error();
    (find_mount(**node, addition.device) ? addition.serving : addition.standby) = *node;
  }
  if (addition.serving == nullptr || addition.standby == nullptr)
    return {base::Errc::kBusy, "the mirror is not mounted; start its service first"};
  if (request.from.empty() || base::equal_ignoring_case(request.from, addition.serving->name()))
    return {};
  return {base::Errc::kUsage, base::cat("the data can come only from ", addition.serving->name(),
                                        ", which runs the service; first move it")};
}

base::Result<void> survey_addition(const MirrorRequest& request, DirectoryAddition& addition) {
  const auto own = inspect_directory(*addition.serving, addition.directory);
  const auto other = own ? inspect_directory(*addition.standby, addition.directory) : own;
  const auto found =
      other ? addition.serving->run({addition_command(addition, "look")}) : other.error();
  if (!found) return found.error();
  addition.data = *own;
  addition.is_on_mirror = !found->empty();
  if (request.from.empty() && has_more_data(*other, *own))
    return unclear_source(addition.directory, *addition.serving, *own, *addition.standby, *other);
  if (!own->has_data) return {};
  auto objections = find_objections(*addition.serving, addition.directory, request.directories());
  if (!objections) return objections.error();
  addition.objections = *std::move(objections);
  return require_free_space(*addition.serving, addition.first, own->bytes);
}

}  // namespace

std::string covered_folder(const std::string& root) {
  return root + "/systole_directories";
}

std::string folder_for(const std::string& root, const std::string& directory) {
  std::string name = directory.substr(1);
  std::ranges::replace(name, '/', '-');
  return base::cat(covered_folder(root), "/", name);
}

base::Result<void> require_requested_directories(machines::Machine& node,
                                                 const MirrorRequest& request,
                                                 const std::string& device) {
  constexpr const char* kScript = R"(mount -o ro "$0" /mnt; [ ! -d "$1" ] || ls -- "$1")";
  const std::string root = "/mnt";
  const auto promoted = drbdadm(node, request.name, {"primary"});
  const auto listed =
      promoted
          ? node.run({{"unshare", "--mount", "sh", "-ec", kScript, device, covered_folder(root)}})
          : promoted.error();
  // udev opens the device for a moment.
  auto demoted = machines::retry(std::chrono::seconds(30),
                                 [&] { return drbdadm(node, request.name, {"secondary"}); });
  if (!demoted) return demoted;
  // The cluster checks a file system that cannot be mounted like this.
  if (!listed) return request.further.empty() ? base::Result<void>() : listed.error();
  std::vector<std::string_view> held = base::split(*listed, "\n");
  for (const std::string& directory : request.further) {
    if (std::erase(held, folder_for(root, directory).substr(covered_folder(root).size() + 1)) > 0)
      continue;
    return {base::Errc::kUnsafe,
            base::cat("the mirror does not hold ", directory,
                      "; add the service without it, and then run: systole service change ",
                      request.name, " --mirror ", directory)};
  }
  if (held.empty()) return {};
  return {base::Errc::kUnsafe,
          base::cat("the mirror also holds ", base::join({held.begin(), held.end()}, " and "),
                    ", where a dash may stand for a slash; add --mirror DIRECTORY for each")};
}

base::Result<std::vector<DirectoryAddition>> survey_additions(
    machines::RunningCluster& cluster, const MirrorRequest& request, const std::string& device,
    const std::vector<std::string>& added) {
  DirectoryAddition common{request.name, device, request.directory, ""};
  if (auto found = find_serving_node(cluster, request, common); !found) return found.error();
  std::vector<DirectoryAddition> additions;
  std::vector<std::string> filled;
  for (const std::string& directory : added) {
    DirectoryAddition& addition = additions.emplace_back(common);
    addition.directory = directory;
    if (auto done = survey_addition(request, addition); !done) return done.error();
    if (addition.data.has_data) filled.push_back(directory);
  }
  if (auto same = require_same_ids(*common.serving, *common.standby, filled); !same)
    return same.error();
  return additions;
}

std::vector<std::string> announce_addition(const DirectoryAddition& addition) {
  const std::string& directory = addition.directory;
  if (addition.is_on_mirror && !addition.data.has_data)
    return {base::cat("The mirror holds ", directory, " already, and keeps those data.")};
  std::vector<std::string> sentences = {
      base::cat("The mirror gets the ", size_text(addition.data.bytes), " of ", directory, " on ",
                addition.serving->name(), ". The service is down during the copy."),
      base::cat("Each node keeps its present data as ", directory, ".before-mirror.")};
  if (addition.is_on_mirror) {
    sentences.push_back(base::cat("The mirror has an earlier copy of ", directory,
                                  ", which is set aside in ", covered_folder(addition.first), "."));
  }
  return sentences;
}

machines::Steps copying_steps(const DirectoryAddition& addition) {
  if (addition.is_on_mirror && !addition.data.has_data) return {};
  const auto is_copied = std::make_shared<bool>(false);
  const auto copy = [addition, is_copied] {
    base::Result<void> done = require_unused(*addition.serving, addition.directory);
    if (done) done = run_addition(addition, "copy");
    *is_copied = done.ok();
    return done;
  };
  return {{.description =
               base::cat("Copying ", addition.directory, " on ", addition.serving->name(), "."),
           .run = copy,
           .take_back = [addition, is_copied] {
             return run_addition(addition, *is_copied ? "discard-copy" : "discard-draft");
           }}};
}

machines::Steps clearing_steps(const DirectoryAddition& addition) {
  machines::Steps steps;
  for (machines::Machine* node : {addition.serving, addition.standby}) {
    const auto clear = [node, directory = addition.directory,
                        first = addition.first]() -> base::Result<void> {
      const auto original = name_for_original(*node, directory);
      if (!original) return original.error();
      return node->execute(
          {{"unshare", "--mount", "sh", "-ec", kClearingScript, directory, *original,
            std::string(native::filesystem::kAgentPath), folder_for(first, directory)}});
    };
    steps.push_back({.description = base::cat("Setting the original of ", addition.directory,
                                              " aside on ", node->name(), "."),
                     .run = clear});
  }
  return steps;
}

}  // namespace systole::crmd::mirrors
