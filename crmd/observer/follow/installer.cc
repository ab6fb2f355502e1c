#include "crmd/observer/follow/installer.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <ranges>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"

namespace systole::observer::follow {
namespace {

using Kind = State::Kind;

base::Error changed_meanwhile() {
  return {base::Errc::kBusy, "it has changed meanwhile"};
}

base::Result<void> run_account_command(AccountCommand command) {
  const std::string name = command.argv.front();
  command.argv.front() = process::find_program(name);
  if (command.argv.front().empty()) return {base::Errc::kNoSuchFile, name + " is not installed"};
  const auto outcome = process::run({.argv = std::move(command.argv),
                                     .environment = {"LC_ALL=C.UTF-8", "PATH=/usr/sbin:/usr/bin"},
                                     .input = std::move(command.input)},
                                    {.timeout = std::chrono::seconds(20)});
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kExited && outcome->code == 0) return {};
  const std::string_view error = outcome->err.head;
  return {base::Errc::kIo,
          error.empty() ? name + " has failed" : std::string(error.substr(0, error.find('\n')))};
}

base::Result<void> write_hosts(const std::string& text) {
  struct stat status {};
  const std::string path(kHostsFile);
  if (lstat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode))
    return {base::Errc::kIo, path + " is no regular file there"};
  return process::replace_file(path, text, {.mode = status.st_mode & 07777U, .sync = true});
}

process::UniqueFd open_entry(int folder, const std::string& name) {
  return process::UniqueFd(
      openat(folder, name.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
}

}  // namespace

base::Result<std::string> Installer::staged_content(std::size_t position,
                                                    const Version& version) const {
  const process::UniqueFd staged = context_.store.open_staged(position);
  std::string head;
  const auto digest = digest_of_file(staged.get(), lseek(staged.get(), 0, SEEK_END), head);
  if (!digest) return digest.error();
  if (*digest != version.state.digest)
    return {base::Errc::kDigestMismatch, "the content does not have its digest"};
  return head;
}

base::Result<void> Installer::install_entry(std::size_t position,
                                            const Installation& installation) {
  const std::string& key = installation.key;
  const State& wanted = installation.version.state;
  // The command that renames an account changes several entries.
  if (context_.tree.stamp(key) == wanted.digest) return {};
  if (context_.tree.stamp(key) != installation.present.stamp) return changed_meanwhile();
  const auto content =
      wanted.exists() ? staged_content(position, installation.version) : std::string();
  if (!content) return content.error();
  const std::string former = former_key(context_.tables, key, *content, leaving_);
  const bool is_host = key.starts_with("host:");
  const auto commands =
      is_host ? std::vector<AccountCommand>()
              : plan_account(context_.tables, key,
                             wanted.exists() ? std::optional(*content) : std::nullopt, former);
  if (!commands) return commands.error();
  const auto old = context_.tables.entries.find(former.empty() ? key : former);
  base::Result<void> done;
  if (old != context_.tables.entries.end())
    done = context_.store.keep_entry(old->first, old->second);
  if (done && is_host)
    done = write_hosts(with_host(read_text(std::string(kHostsFile)), key, *content));
  for (const AccountCommand& each : *commands) {
    if (done) done = run_account_command(each);
  }
  context_.read_tables_again();
  if (done && context_.tree.stamp(key) != wanted.digest)
    return {base::Errc::kIo, "the entry cannot be written as it is"};
  return done;
}

base::Result<void> Installer::write_draft(std::size_t position, const Prepared& change) const {
  const Version& version = change.installation->version;
  const auto content = staged_content(position, version);
  if (!content) return content.error();
  const int folder = change.folder.get();
  const char* const draft = change.draft.c_str();
  const std::array<timespec, 2> times = {{{0, UTIME_OMIT}, {version.modified, 0}}};
  unlinkat(folder, draft, 0);
  if (auto room = require_room(folder, version.size); !room) return room;
  if (version.state.kind == Kind::kLink) {
    if (symlinkat(content->c_str(), folder, draft) != 0)
      return process::system_error("create the link", errno);
    utimensat(folder, draft, times.data(), AT_SYMLINK_NOFOLLOW);
    return context_.owners.apply(version.state, folder, change.draft, -1);
  }
  const process::UniqueFd file(
      openat(folder, draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file) return process::system_error("create the file", errno);
  base::Result<void> done = copy_content(context_.store.open_staged(position).get(), file.get());
  if (done) done = context_.owners.apply(version.state, folder, change.draft, file.get());
  futimens(file.get(), times.data());
  return done;
}

base::Result<void> Installer::prepare(std::size_t position, Installation& installation) {
  const std::string& key = installation.key;
  const Kind wanted = installation.version.state.kind;
  if (context_.tree.stamp(key) != installation.present.stamp) return changed_meanwhile();
  for (const AccountCommand& each : plan_system_owner(
           context_.tables, installation.version.state.owner, installation.version.system_owner)) {
    const base::Result<void> created = run_account_command(each);
    context_.read_tables_again();
    if (!created) return created;
  }
  const std::string above(folder_of(key));
  Prepared change{&installation, open_without_links(above, O_RDONLY | O_DIRECTORY)};
  if (!change.folder) return process::system_error("open the folder " + above, errno);
  base::Result<void> done;
  if (wanted == Kind::kFile || wanted == Kind::kLink) {
    change.draft = base::cat(".systole-draft-", position);
    done = write_draft(position, change);
  }
  if (done && !installation.present.stamp.empty() &&
      installation.present.version.state.kind != Kind::kFolder)
    done = context_.store.keep_file(key, change.folder.get(), std::string(name_of(key)));
  if (!done) {
    if (!change.draft.empty()) unlinkat(change.folder.get(), change.draft.c_str(), 0);
    return done;
  }
  change.run = context_.store.run_name();
  prepared_.push_back(std::move(change));
  return {};
}

base::Result<void> Installer::put_in_place(const Prepared& change) {
  const Installation& installation = *change.installation;
  const State& wanted = installation.version.state;
  const Kind present = installation.present.version.state.kind;
  const int folder = change.folder.get();
  const std::string name(name_of(installation.key));
  if (context_.tree.stamp(installation.key) != installation.present.stamp)
    return changed_meanwhile();
  const bool is_in_the_way = present != Kind::kAbsent && present != wanted.kind &&
                             (present == Kind::kFolder || change.draft.empty());
  if (is_in_the_way &&
      unlinkat(folder, name.c_str(), present == Kind::kFolder ? AT_REMOVEDIR : 0) != 0) {
    if (errno != ENOTEMPTY) return process::system_error("delete it", errno);
    // What is left is not ours to delete: logs, data, or a new file.
    return {wanted.exists() ? base::Errc::kExists : base::Errc::kNotFound,
            "the folder is not empty there"};
  }
  if (!change.draft.empty() && renameat(folder, change.draft.c_str(), folder, name.c_str()) != 0)
    return process::system_error("replace it", errno);
  if (wanted.kind != Kind::kFolder) return {};
  if (present != Kind::kFolder && mkdirat(folder, name.c_str(), 0700) != 0)
    return process::system_error("create the folder", errno);
  const process::UniqueFd made(
      openat(folder, name.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_DIRECTORY));
  base::Result<void> done = made ? context_.owners.apply(wanted, folder, name, made.get())
                                 : process::system_error("open the folder", errno);
  if (!done && present != Kind::kFolder) unlinkat(folder, name.c_str(), AT_REMOVEDIR);
  return done;
}

void Installer::conclude(Installation& installation, const base::Result<void>& done,
                         const std::string& run) {
  installation.result =
      done ? base::Result<std::string>(context_.tree.stamp(installation.key).value_or(""))
           : done.error();
  if (done) context_.store.note(installation, run);
}

void Installer::commit() {
  std::vector<base::Result<void>> results;
  for (const Prepared& each : prepared_) {
    const bool is_file = each.installation->version.state.kind == Kind::kFile;
    results.push_back(is_file && fsync(open_entry(each.folder.get(), each.draft).get()) != 0
                          ? process::system_error("write the file", errno)
                          : base::Result<void>());
  }
  context_.store.flush();
  for (auto&& [each, done] : std::views::zip(prepared_, results)) {
    if (done) done = put_in_place(each);
    if (!done && !each.draft.empty()) unlinkat(each.folder.get(), each.draft.c_str(), 0);
    conclude(*each.installation, done, each.run);
  }
  prepared_.clear();
}

void Installer::run(std::span<Installation> installations) {
  for (const Installation& each : installations) {
    if (!each.version.state.exists()) leaving_.insert(each.key);
  }
  std::set<std::string> folders;
  for (std::size_t position = 0; position < installations.size(); ++position) {
    Installation& each = installations[position];
    if (each.result.error().code != base::Errc::kBusy) continue;
    if (!each.key.starts_with('/')) {
      commit();
      const base::Result<void> done = install_entry(position, each);
      conclude(each, done, done ? context_.store.run_name() : "");
      continue;
    }
    if (const auto done = prepare(position, each); !done) each.result = done.error();
    folders.emplace(folder_of(each.key));
    // The next ones may lie in it.
    if (each.version.state.kind == Kind::kFolder) commit();
  }
  commit();
  for (const std::string& each : folders)
    fsync(open_without_links(each, O_RDONLY | O_DIRECTORY).get());
  context_.store.clear_staged();
}

}  // namespace systole::observer::follow
