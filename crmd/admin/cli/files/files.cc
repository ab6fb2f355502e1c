#include <algorithm>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/files/followers.h"
#include "crmd/admin/machines/site.h"
#include "lib/base/strings.h"

namespace systole::crmd::files_command {
namespace {

constexpr auto kOnlyList = change::kDryRun.with_help("Only show what would change");

constexpr std::string_view kFilesHelp =
    "The nodes compare /etc, /usr/local, /opt, /srv, /var/www, the crontabs and the accounts of\n"
    "people. While the property follow-changes is on, a change follows to the other nodes about a\n"
    "minute later. Without an action, the command lists the differences. It needs root or sudo.\n"
    "\n"
    "A NAME is a path, or user:NAME, group:NAME, member:GROUP:USER or host:NAME.\n"
    "\n"
    "Example:\n"
    "  Has my edit reached the other node?\n"
    "    systole files list\n"
    "\n"
    "Exit status: 0 success, 2 a difference needs a decision or --dry-run has found changes.\n"
    "Failures of the command have codes from 64 up.";

constexpr std::string_view kKeepHelp =
    "Gives the other nodes one node's state of the files and folders that differ, also where that\n"
    "means to delete them. It shows them first, and asks. Without a NAME, it takes the "
    "differences\n"
    "for which the status advises that node. Each node keeps what is replaced.\n"
    "\n"
    "Examples:\n"
    "  The firewall works here, so the other nodes may have it:\n"
    "    systole files keep /etc/nftables.conf\n"
    "  Make all nodes like node1:\n"
    "    systole files keep --from node1 /";

constexpr std::string_view kHistoryHelp =
    "Lists the last 10,000 changes that have followed to each node.\n"
    "\n"
    "Example:\n"
    "  What has happened to the web server's settings?\n"
    "    systole files history /etc/nginx";

constexpr std::string_view kRestoreHelp =
    "Gives all nodes the state that a file or folder had before a change followed. The state that\n"
    "this replaces is kept too, so a second call takes the first one back.\n"
    "\n"
    "Example:\n"
    "  Bring a deleted site back:\n"
    "    systole files restore /var/www/shop";

base::Result<int> run_files(cli::Call& call) {
  const std::vector<std::string>& words = call.arguments();
  const std::string action = words.empty() ? "list" : words.front();
  Words keys;
  for (std::size_t i = 1; i < words.size(); ++i) keys.push_back(key_of(words[i]));
  const bool is_valid = action == "keep" || (action == "list" && keys.empty()) ||
                        (action == "history" && keys.size() <= 1) ||
                        (action == "restore" && keys.size() == 1);
  if (!is_valid || std::ranges::contains(keys, ""))
    return {base::Errc::kUsage, "say 'list', 'keep [NAME...]', 'history [NAME]' or 'restore NAME'"};
  if ((call.has(kFrom) && action != "keep") || (call.has(kBefore) && action != "restore"))
    return {base::Errc::kUsage, "only 'keep' takes --from, and only 'restore' takes --before"};
  if (!machines::Site::current().is_root())
    return {base::Errc::kPermission, "only root may see and replace the nodes' files; use sudo"};
  auto cluster = machines::RunningCluster::open(call);
  if (!cluster) return cluster.error();
  Followers followers(call, *cluster);
  if (action == "list") return list_differences(call, followers);
  if (action == "keep") return keep_versions(call, followers, keys);
  // The observer's name for everything is the empty one.
  const std::string key = keys.empty() || keys.front() == "/" ? "" : keys.front();
  return (action == "history" ? list_history : restore_version)(call, followers, key);
}

}  // namespace

cli::Command command() {
  using machines::kSshUser;
  return {
      .name = "files",
      .summary = "list the differences between the nodes, settle them, or bring a file back",
      .usage = "[list | keep [NAME...] | history [NAME] | restore NAME]",
      .max_arguments = cli::kAnyNumber,
      .options = {kFrom, kBefore, change::kYes, kOnlyList, kSshUser},
      .help = kFilesHelp,
      .run = run_files,
      .actions = {
          {"list", "list the differences between the nodes", "", {kSshUser}, kFilesHelp},
          {"keep",
           "give the other nodes the versions of one node",
           "[NAME...]",
           {kFrom, change::kYes, kOnlyList, kSshUser},
           kKeepHelp},
          {"history", "list the changes that have followed", "[NAME]", {kSshUser}, kHistoryHelp},
          {"restore",
           "bring an earlier version back on all nodes",
           "NAME",
           {kBefore, change::kYes, kOnlyList, kSshUser},
           kRestoreHelp}}};
}

}  // namespace systole::crmd::files_command
