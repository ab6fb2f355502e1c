#include "crmd/admin/mirrors/directory.h"

#include <algorithm>

#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/mirrors/disk.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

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

/// With the home and the shell that the user has on `source`, because a login depends on them.
std::vector<std::string> add_user_command(machines::Machine& source, std::string_view user) {
  const std::string entry = source.run({{"getent", "passwd", std::string(user)}}).value_or("");
  std::vector<std::string> command = {"useradd", "--system", "--no-user-group"};
  // The home and the shell are the last two fields.
  std::string_view line = base::trim(entry);
  for (const char* option : {"--shell", "--home-dir"}) {
    const std::size_t colon = line.rfind(':');
    if (colon == std::string_view::npos) break;
    if (const std::string_view path = line.substr(colon + 1); path.starts_with('/'))
      command.insert(command.end(), {option, std::string(path)});
    line = line.substr(0, colon);
  }
  command.emplace_back(user);
  return command;
}

/// `owner` is "passwd ID NAME" or "group ID NAME".
base::Result<void> compare_id(machines::Machine& source, machines::Machine& peer,
                              const std::vector<std::string_view>& owner, IdDifferences& found) {
  // An id without a name means the same everywhere.
  if (owner.size() != 3 || owner[1] == owner[2]) return {};
  const auto entry = peer.attempt({{"getent", std::string(owner[0]), std::string(owner[2])}});
  if (!entry) return entry.error();
  const std::vector<std::string_view> fields = base::split(entry->out, ":");
  const bool exists = fields.size() > 2;
  if (exists && fields[2] == owner[1]) return {};
  const std::string_view kind = owner[0] == "passwd" ? "user" : "group";
  found.clauses.push_back(base::cat(
      "the ", kind, " ", owner[2], " has the id ", owner[1], " on ", source.name(), ", but ",
      exists ? base::cat("the id ", fields[2]) : "does not exist", " on ", peer.name()));
  if (kind == "user" && !exists) found.commands.push_back(add_user_command(source, owner[2]));
  found.lacks_user = found.lacks_user || (kind == "user" && !exists);
  found.commands.push_back({"/usr/share/systole/set-id", "--restart-units", std::string(kind),
                            std::string(owner[2]), std::string(owner[1])});
  return {};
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
  const auto bytes = entry ? size_of(node, path) : entry.error();
  if (!bytes) return bytes.error();
  return Directory{!entry->empty(), *bytes};
}

base::Result<std::uint64_t> size_of(machines::Machine& node, const std::string& path) {
  // A running service may delete a file while du counts, which makes du exit with 1.
  const auto usage = node.attempt(
      {{"du", "--summarize", "--one-file-system", "--block-size=1", "--", path}, "", kWalkTimeout});
  if (!usage) return usage.error();
  return base::parse_integer<std::uint64_t>(usage->out.substr(0, usage->out.find('\t')))
      .value_or(0);
}

bool has_more_data(const Directory& other, const Directory& own) {
  // Two new installations of one database differ by less than this.
  constexpr std::uint64_t kSameSize = 16 << 10;
  return other.has_data && (!own.has_data || other.bytes > own.bytes + kSameSize);
}

base::Error unclear_source(const std::string& path, const machines::Machine& node,
                           const Directory& own, const machines::Machine& peer,
                           const Directory& other) {
  return {base::Errc::kUsage, base::cat(path, " has ", size_text(own.bytes), " on ", node.name(),
                                        " and ", size_text(other.bytes), " on ", peer.name(),
                                        "; name the node that has your data with --from NODE")};
}

base::Result<void> require_free_space(machines::Machine& node, const std::string& path,
                                      std::uint64_t bytes) {
  constexpr std::uint64_t kReserve = 16U << 20U;
  const auto listed = node.run({{"df", "--block-size=1", "--output=avail,target", "--", path}});
  if (!listed) return listed.error();
  const std::vector<std::string_view> words =
      base::split(std::string_view(*listed).substr(listed->find('\n') + 1), " \n");
  const auto free = base::parse_integer<std::uint64_t>(words.empty() ? "" : words.front());
  if (!free || *free >= bytes + kReserve) return {};
  return {base::Errc::kTooLarge,
          base::cat(words.back(), " on ", node.name(), " has only ", size_text(*free),
                    " free, and the copy needs ", size_text(bytes + kReserve))};
}

std::string IdDifferences::text(const machines::Machine& peer) const {
  std::string result =
      base::cat(base::join(clauses, ",\n  and "), ".\nFirst run on ", peer.name(), ":");
  for (const std::vector<std::string>& command : commands) {
    result += "\n ";
    for (const std::string& word : command) result += " " + base::shell_quote(word);
  }
  return result;
}

base::Result<IdDifferences> compare_ids(machines::Machine& source, machines::Machine& peer,
                                        std::string_view owners) {
  IdDifferences found;
  for (const std::string_view line : base::split(owners, "\n")) {
    if (auto done = compare_id(source, peer, base::split(line, " "), found); !done)
      return done.error();
  }
  return found;
}

base::Result<void> require_same_ids(machines::Machine& source, machines::Machine& peer,
                                    const std::vector<std::string>& paths) {
  if (paths.empty()) return {};
  machines::Job list{
      {"sh", "-c", R"(find "$@" -printf 'passwd %U %u\ngroup %G %g\n' | sort -u)", "sh"},
      "",
      kWalkTimeout};
  list.argv.insert(list.argv.end(), paths.begin(), paths.end());
  const auto owners = source.run(list);
  const auto found = owners ? compare_ids(source, peer, *owners) : owners.error();
  if (!found) return found.error();
  if (found->clauses.empty()) return {};
  return {base::Errc::kUnsafe, found->text(peer)};
}

std::string copy_unit(const std::string& mirror) {
  return "systole-mirror-" + mirror;
}

base::Result<std::string> run_copy(machines::Machine& node, const std::string& mirror,
                                   const std::vector<std::string>& argv) {
  if (const auto ended = node.attempt({{"systemctl", "stop", copy_unit(mirror)}}); !ended)
    return ended.error();
  // For other types of unit, an end by SIGTERM counts as success.
  machines::Job job{{"systemd-run", "--quiet", "--wait", "--pipe", "--collect",
                     "--service-type=oneshot", "--unit", copy_unit(mirror)},
                    "",
                    kCopyTimeout};
  // systemd replaces variables in a command line.
  for (const std::string& word : argv) {
    std::string& escaped = job.argv.emplace_back();
    for (const char c : word) escaped.append(c == '$' ? 2 : 1, c);
  }
  return node.run(job);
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
  auto done = old ? machines::release_mount_points(node, {path}) : old.error();
  if (done) done = node.execute({{"mv", "--no-target-directory", "--", path, original}});
  if (done && !old->empty()) done = node.write(old->front(), "");
  return done ? node.execute({{"sync", "--file-system", "--", original}}) : done;
}

}  // namespace systole::crmd::mirrors
