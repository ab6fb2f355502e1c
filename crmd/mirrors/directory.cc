#include "crmd/mirrors/directory.h"

#include <algorithm>

#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

constexpr std::chrono::hours kWalkTimeout{1};

base::Result<void> require_no_mount(machines::Machine& node, const std::string& path) {
  const auto mounts = node.run({{"findmnt", "--noheadings", "--list", "--output", "TARGET"}});
  if (!mounts) return mounts.error();
  for (const std::string_view target : base::split(*mounts, "\n")) {
    if (!machines::lies_in(base::trim(target), path)) continue;
    return {base::Errc::kUnsafe,
            base::cat("a file system is mounted on ", base::trim(target), " on ", node.name(),
                      "; the directory of a mirror must be an ordinary directory")};
  }
  return {};
}

/// `owner` is "passwd ID NAME" or "group ID NAME".
base::Result<void> require_same_id(machines::Machine& source, machines::Machine& peer,
                                   const std::vector<std::string_view>& owner) {
  // An id without a name means the same everywhere.
  if (owner.size() != 3 || owner[1] == owner[2]) return {};
  const auto entry = peer.attempt({{"getent", std::string(owner[0]), std::string(owner[2])}});
  if (!entry) return entry.error();
  const std::vector<std::string_view> fields = base::split(entry->out, ":");
  if (fields.size() > 2 && fields[2] == owner[1]) return {};
  const std::string name = base::shell_quote(owner[2]);
  const bool is_user = owner[0] == "passwd";
  return {base::Errc::kUnsafe,
          base::cat("the ", is_user ? "user " : "group ", owner[2], " has the id ", owner[1],
                    " on ", source.name(), ", but ",
                    fields.size() > 2 ? base::cat("the id ", fields[2]) : "does not exist", " on ",
                    peer.name(), " (run there: ",
                    is_user && fields.size() <= 2
                        ? base::cat("useradd --system --no-user-group ", name, " && ")
                        : "",
                    "/usr/share/systole/set-id ", is_user ? "user " : "group ", name, " ", owner[1],
                    ")")};
}

}  // namespace

base::Result<Mount> find_mount(machines::Machine& node, const std::string& device) {
  const auto found = node.attempt({{"findmnt", "--noheadings", "--first-only", "--output",
                                    "FSTYPE,TARGET", "--source", device}});
  if (!found) return found.error();
  const std::vector<std::string_view> words = base::split(found->out, " \n");
  if (words.size() != 2) {
    return {base::Errc::kBusy, "the mirror is not mounted; start its service first"};
  }
  return Mount{std::string(words[0]), std::string(words[1])};
}

base::Result<Directory> inspect_directory(machines::Machine& node, const std::string& path) {
  const auto found = node.list(path, machines::Depth::kItself);
  if (!found) return found.error();
  if (found->empty()) return Directory();
  if (found->front().kind != machines::FileInfo::Kind::kFolder) {
    return {base::Errc::kUnsafe,
            base::cat(path, " on ", node.name(), " is a link or a file; give the real directory")};
  }
  const auto plain = require_no_mount(node, path);
  const auto entry =
      plain ? node.run({{"find", path, "-mindepth", "1", "-print", "-quit"}}) : plain.error();
  // A running service may delete a file while du counts, which makes du exit with 1.
  const auto usage =
      entry ? node.attempt({{"du", "--summarize", "--block-size=1", "--", path}, "", kWalkTimeout})
            : entry.error();
  if (!usage) return usage.error();
  const auto bytes =
      base::parse_integer<std::uint64_t>(usage->out.substr(0, usage->out.find('\t')));
  return Directory{!entry->empty(), bytes.value_or(0)};
}

base::Result<void> require_same_ids(machines::Machine& source, machines::Machine& peer,
                                    const std::string& path, int levels) {
  const auto owners = source.run(
      {{"sh", "-c", R"(find "$0" -maxdepth "$1" -printf 'passwd %U %u\ngroup %G %g\n' | sort -u)",
        path, base::cat(levels)},
       "",
       kWalkTimeout});
  if (!owners) return owners.error();
  std::vector<std::string> differences;
  for (const std::string_view line : base::split(*owners, "\n")) {
    auto same = require_same_id(source, peer, base::split(line, " "));
    if (same) continue;
    if (same.error().code != base::Errc::kUnsafe) return same;
    differences.push_back(same.error().message);
  }
  if (differences.empty()) return {};
  return {base::Errc::kUnsafe, base::join(differences, "; and ")};
}

base::Result<void> require_unused(machines::Machine& node, const std::string& path) {
  // Processes end while find looks at them, so its exit status means nothing.
  const auto open = node.attempt(
      {{"sh", "-c", R"(find /proc/[0-9]*/fd -lname "$0/*" -printf '%h %l' -quit)", path}});
  if (!open) return open.error();
  const std::vector<std::string_view> parts = base::split(open->out, "/");
  if (parts.size() < 2) return {};
  return {base::Errc::kBusy,
          base::cat("the process ", parts[1], " on ", node.name(), " still uses ",
                    open->out.substr(open->out.find(' ') + 1), "; stop it, or give its --unit")};
}

base::Result<void> require_unchanged(machines::Machine& node, const std::string& path,
                                     const std::string& reference) {
  const auto changed =
      node.attempt({{"find", path, "-cnewer", reference, "-print", "-quit"}, "", kWalkTimeout});
  if (!changed) return changed.error();
  if (changed->code == 0 && changed->out.empty()) return {};
  return {base::Errc::kBusy,
          base::cat(changed->out.empty() ? path : base::trim(changed->out), " on ", node.name(),
                    " has changed during the copy; stop the program that writes there")};
}

base::Result<std::vector<std::string>> find_outward_links(machines::Machine& node,
                                                          const std::string& path) {
  constexpr const char* kScript = R"sh(inside=$(realpath -- "$0")
find "$0" -type l -xtype d | while IFS= read -r link; do
  case $(realpath -- "$link")/ in "$inside"/*) ;; *) printf '%s\n' "$link" ;; esac
done | head -n 5)sh";
  const auto found = node.run({{"sh", "-c", kScript, path}, "", kWalkTimeout});
  if (!found) return found.error();
  const std::vector<std::string_view> lines = base::split(*found, "\n");
  return std::vector<std::string>(lines.begin(), lines.end());
}

base::Result<std::string> name_for_original(machines::Machine& node, const std::string& path) {
  for (int number = 1;; ++number) {
    std::string name = base::cat(path, ".before-mirror", number > 1 ? base::cat("-", number) : "");
    const auto taken = node.list(name, machines::Depth::kItself);
    if (!taken) return taken.error();
    if (taken->empty()) return name;
  }
}

base::Result<void> replace_with_empty(machines::Machine& node, const std::string& path,
                                      const std::string& original) {
  const auto old = node.list(path, machines::Depth::kItself);
  auto done =
      old ? node.execute({{"mv", "--no-target-directory", "--", path, original}}) : old.error();
  if (done && !old->empty()) done = node.write(old->front(), "");
  return done ? node.execute({{"sync", "--file-system", "--", original}}) : done;
}

}  // namespace systole::crmd::mirrors
