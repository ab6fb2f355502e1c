// systole mirror: its help, and the choice of the action.

#include <algorithm>
#include <array>

#include "crmd/admin/cli/mirror/actions.h"
#include "lib/base/strings.h"
#include "lib/xml/name.h"

namespace systole::crmd::mirror_command {
namespace {

constexpr std::string_view kMirrorHelp =
    "'systole service add --mirror' makes a mirror. To start one without its other node, run\n"
    "'systole cluster unblock'.\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'. 'status' and 'verify' differ;\n"
    "see their help.";

constexpr std::string_view kMirrorStatusHelp =
    "The exit status and the JSON are those of 'systole status', with only the mirrors'\n"
    "problems.\n"
    "\n"
    "Example:\n"
    "  Show the mirror of one service:\n"
    "    systole mirror status db";

constexpr std::string_view kMirrorVerifyHelp =
    "The exit status is 4 if the copies differ. 'systole mirror discard' repairs them.\n"
    "\n"
    "Example:\n"
    "  Compare the copies from a script:\n"
    "    systole mirror verify db --yes";

constexpr std::string_view kMirrorGrowHelp =
    "Enlarge the disk on both nodes first. The command then grows the mirror and its file\n"
    "system.\n"
    "\n"
    "Example:\n"
    "  Use the new space:\n"
    "    systole mirror grow db";

constexpr std::string_view kMirrorReplaceHelp =
    "Use it after you have changed a disk, or rebuilt a node and run 'systole cluster add'.\n"
    "Give DISK unless the disk itself is the same. The command never erases a disk. The\n"
    "service runs while the copy catches up. The owners of the files get the ids that they\n"
    "have on the other node.\n"
    "\n"
    "If DISK already holds a copy of this mirror, the node takes it back. That also works\n"
    "while the other node is down or has no disk.\n"
    "\n"
    "Example:\n"
    "  Use a new disk in node2:\n"
    "    systole mirror replace db node2 /dev/sdc";

constexpr std::string_view kMirrorDiscardHelp =
    "Ends a split brain, or repairs the differences that 'verify' has found. It first moves\n"
    "the service to the other node. What clients have written only to NODE is lost, so copy\n"
    "it before, if you need it. The service runs while the copy catches up.\n"
    "\n"
    "Example:\n"
    "  Keep the data of node1, and overwrite that of node2:\n"
    "    systole mirror discard db node2";

constexpr std::string_view kMirrorLinkHelp =
    "Moves the mirror to a link of Corosync that the clients do not use. If there is none,\n"
    "it encrypts the mirror with WireGuard. The service runs meanwhile. After an\n"
    "interruption, run the command again.\n"
    "\n"
    "Example:\n"
    "  Encrypt a mirror of an earlier release:\n"
    "    systole mirror link db";

constexpr std::string_view kMirrorDeleteHelp =
    "Remove the service first. The command lists the files on each disk, and then makes the\n"
    "disks blank. It does not overwrite the data, so they can still be read from the disks.\n"
    "\n"
    "Example:\n"
    "  See what is on the disks:\n"
    "    systole mirror delete db --dry-run";

constexpr std::string_view kMirrorConvertHelp =
    "Restarts the service once, and copies no data.\n"
    "\n"
    "Example:\n"
    "  See what the conversion would do:\n"
    "    systole mirror convert db --dry-run";

std::vector<cli::CommandAction> mirror_actions() {
  auto options = change::with_verb_options({machines::kSshUser});
  std::erase_if(options,
                [](const cli::CommandOption& each) { return each.name == facts::kFile.name; });
  return {
      {"status",
       "show the copies, their free space and their problems",
       "[SERVICE]",
       {facts::kFile, facts::kLive},
       kMirrorStatusHelp},
      {"verify", "compare the two copies, and repair nothing", "SERVICE", options,
       kMirrorVerifyHelp},
      {"grow", "use the new space after you have enlarged both disks", "SERVICE", options,
       kMirrorGrowHelp},
      {"replace", "give a node a new copy, or take its copy back", "SERVICE NODE [DISK]", options,
       kMirrorReplaceHelp},
      {"discard", "drop the data that only one node's copy has", "SERVICE NODE", options,
       kMirrorDiscardHelp},
      {"link", "move the mirror to the best link, or encrypt it", "SERVICE", options,
       kMirrorLinkHelp},
      {"delete", "delete an unused mirror, and free its disks", "MIRROR", options,
       kMirrorDeleteHelp},
      {"convert", "give a mirror of release 0.4 the present agent", "SERVICE", options,
       kMirrorConvertHelp},
  };
}

struct ActionRow {
  std::string_view name;
  base::Result<int> (*run)(const Invocation& invocation);
  std::string_view usage = "SERVICE";
  std::size_t least_words = 2;
  std::size_t most_words = 2;
};

constexpr std::array kActionRows = {
    ActionRow{"verify", verify},
    ActionRow{"grow", grow},
    ActionRow{"replace", replace_copy, "SERVICE NODE [DISK]", 3, 4},
    ActionRow{"discard", discard_changes, "SERVICE NODE", 3, 3},
    ActionRow{"link", choose_link},
    ActionRow{"delete", delete_mirror, "MIRROR"},
    ActionRow{"convert", convert},
};

base::Result<int> change_machines(cli::Call& call, const ActionRow& row, machines::Runner& runner) {
  const std::vector<std::string>& words = call.arguments();
  if (words.size() < row.least_words || words.size() > row.most_words || !xml::is_name(words[1])) {
    return {base::Errc::kUsage, base::cat("say '", row.name, " ", row.usage, "'")};
  }
  auto application = change::Application::open(call);
  if (application && !application->source().is_local()) {
    return {base::Errc::kUsage, "this command changes real machines; run it on a node"};
  }
  const auto cib = application ? application->source().read_cib() : application.error();
  auto cluster = cib ? machines::RunningCluster::open(call) : cib.error();
  if (!cluster) return cluster.error();
  return row.run({.name = words[1],
                  .words = {words.begin() + 2, words.end()},
                  .configuration = cib->document.root().first_child("configuration"),
                  .call = call,
                  .application = *application,
                  .cluster = *cluster,
                  .runner = runner});
}

base::Result<int> run_mirror(cli::Call& call) {
  const std::vector<std::string>& words = call.arguments();
  const std::string action = words.empty() ? "" : words.front();
  if (action == "status") {
    if (words.size() > 2) return {base::Errc::kUsage, "say 'status [SERVICE]'"};
    return show_status(call, words.size() > 1 ? words[1] : "");
  }
  const auto* row = std::ranges::find(kActionRows, action, &ActionRow::name);
  if (row == kActionRows.end()) {
    return {base::Errc::kUsage,
            "name an action: status, verify, grow, replace, discard, link, delete or convert"};
  }
  machines::Runner runner(call);
  const auto code = change_machines(call, *row, runner);
  return code ? code : runner.explain(code.error());
}

}  // namespace

cli::Command command() {
  return {.name = "mirror",
          .summary = "show, grow, repair or delete the mirror of a service",
          .usage = "ACTION [SERVICE [NODE [DISK]]]",
          .max_arguments = 4,
          .options = change::with_verb_options({machines::kSshUser}),
          .help = kMirrorHelp,
          .run = run_mirror,
          .actions = mirror_actions()};
}

}  // namespace systole::crmd::mirror_command
