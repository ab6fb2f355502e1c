#include "crmd/admin/machines/files.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "crmd/survey/core/paths.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

namespace fs = std::filesystem;
using base::cat;
using base::Errc;
using base::Result;
using Kind = FileInfo::Kind;

constexpr std::size_t kMostFiles = 10000;
constexpr std::size_t kFieldsPerFile = 7;

Result<std::string> digest_of(const std::string& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return std::string();
  if (static_cast<std::size_t>(status.st_size) > kLargestFile) return cat(status.st_size, " bytes");
  const auto content = process::read_file(path, kLargestFile);
  if (!content) return content.error();
  return base::md5_hex(*content);
}

Result<void> add_file(const std::string& path, Depth depth, std::vector<FileInfo>& files) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) {
    if (errno == ENOENT || errno == ENOTDIR) return {};
    return process::system_error("read " + path, errno);
  }
  if (files.size() == kMostFiles) {
    return {Errc::kTooLarge, cat(files.front().path, " has more than ", kMostFiles, " files")};
  }
  auto digest = digest_of(path);
  if (!digest) return digest.error();
  const passwd* user = ::getpwuid(status.st_uid);
  const group* members = ::getgrgid(status.st_gid);
  FileInfo file{.path = path,
                .kind = Kind::kOther,
                .mode = status.st_mode & 07777U,
                .owner = user != nullptr ? user->pw_name : cat(status.st_uid),
                .group = members != nullptr ? members->gr_name : cat(status.st_gid),
                .digest = *std::move(digest)};
  std::error_code error;
  if (S_ISREG(status.st_mode)) file.kind = Kind::kFile;
  if (S_ISDIR(status.st_mode)) file.kind = Kind::kFolder;
  if (S_ISLNK(status.st_mode)) {
    file.kind = Kind::kLink;
    file.target = fs::read_symlink(path, error);
  }
  files.push_back(std::move(file));
  if (depth == Depth::kItself || !S_ISDIR(status.st_mode)) return {};
  for (fs::directory_iterator each(path, error); !error && each != fs::directory_iterator();
       each.increment(error)) {
    if (auto added = add_file(each->path(), depth, files); !added) return added;
  }
  return error ? Result<void>(process::system_error("read " + path, error.value()))
               : Result<void>();
}

Result<void> set_owner_and_mode(const std::string& path, const FileInfo& file) {
  const passwd* user = ::getpwnam(file.owner.c_str());
  const group* members = ::getgrnam(file.group.c_str());
  const auto uid = user != nullptr ? user->pw_uid : base::parse_integer<uid_t>(file.owner);
  const auto gid = members != nullptr ? members->gr_gid : base::parse_integer<gid_t>(file.group);
  if (!uid || !gid) {
    return {Errc::kNotFound, cat("cannot write ", file.path, ": there is no ",
                                 uid ? "group " + file.group : "user " + file.owner)};
  }
  // A change of the owner clears the set-id bits, so the mode comes last.
  if (::lchown(path.c_str(), *uid, *gid) != 0 ||
      (file.kind != Kind::kLink &&
       ::fchmodat(AT_FDCWD, path.c_str(), file.mode, AT_SYMLINK_NOFOLLOW) != 0)) {
    return process::system_error("set the owner and mode of " + file.path, errno);
  }
  return {};
}

Result<void> put_in_place(const FileInfo& file, std::string_view content) {
  const fs::path folder = fs::path(file.path).parent_path();
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) return process::system_error("create " + folder.string(), error.value());
  if (file.kind == Kind::kFolder) {
    if (::mkdir(file.path.c_str(), 0700) != 0 && errno != EEXIST) {
      return process::system_error("create " + file.path, errno);
    }
    return set_owner_and_mode(file.path, file);
  }
  const std::string hidden = folder / cat(".systole-", ::getpid());
  ::unlink(hidden.c_str());
  Result<void> done;
  if (file.kind == Kind::kFile) {
    done = process::create_file(hidden, content, {.mode = 0600, .sync = true});
  } else if (::symlink(file.target.c_str(), hidden.c_str()) != 0) {
    done = process::system_error("create " + file.path, errno);
  }
  if (done) done = set_owner_and_mode(hidden, file);
  if (done && ::rename(hidden.c_str(), file.path.c_str()) != 0) {
    done = process::system_error("replace " + file.path, errno);
  }
  if (!done) ::unlink(hidden.c_str());
  return done ? cib::flush_folder(folder) : done;
}

Result<void> keep_copy(FileInfo old, const std::string& backup_folder) {
  const auto content =
      old.kind == Kind::kFile ? process::read_file(old.path, kLargestFile) : std::string();
  if (!content) return content.error();
  old.path = backup_folder + old.path;
  std::error_code error;
  // The first version is the one from before the command.
  if (fs::exists(fs::symlink_status(old.path, error))) return {};
  return put_in_place(old, *content);
}

std::string octal(mode_t mode) {
  return cat(mode >> 9U & 7U, mode >> 6U & 7U, mode >> 3U & 7U, mode & 7U);
}

}  // namespace

Result<std::vector<FileInfo>> list_files(const std::string& path, Depth depth) {
  std::vector<FileInfo> files;
  if (auto added = add_file(path, depth, files); !added) return added.error();
  std::ranges::sort(files, {}, &FileInfo::path);
  return files;
}

Result<void> install_file(const FileInfo& file, std::string_view content,
                          const std::string& backup_folder) {
  const auto present = list_files(file.path, Depth::kItself);
  if (!present) return present.error();
  // The replaced files may be keys.
  if (::mkdir(std::string(kStateFolder).c_str(), 0700) != 0 && errno != EEXIST) {
    return process::system_error(cat("create ", kStateFolder), errno);
  }
  for (const FileInfo& old : *present) {
    if (old.kind == Kind::kOther || (old.kind == Kind::kFolder) != (file.kind == Kind::kFolder)) {
      return {Errc::kExists, cat("cannot replace ", file.path, ": it is another kind of file")};
    }
    if (old.kind == Kind::kFolder) continue;
    if (auto kept = keep_copy(old, backup_folder); !kept) return kept;
  }
  return put_in_place(file, content);
}

bool lies_in(std::string_view path, std::string_view folder) {
  return observer::lies_in(path, folder);
}

std::string difference_of(const FileInfo& file, const FileInfo& other) {
  if (file.kind != other.kind) return "the kind of file";
  std::vector<std::string> parts;
  if (file.target != other.target) {
    parts.push_back(cat("the target (", other.target, " instead of ", file.target, ")"));
  } else if (file.digest != other.digest && file.kind == Kind::kFile) {
    parts.emplace_back("the content");
  }
  if (file.mode != other.mode) {
    parts.push_back(cat("the mode (", octal(other.mode), " instead of ", octal(file.mode), ")"));
  }
  if (file.owner != other.owner || file.group != other.group) {
    parts.push_back(cat("the owner (", other.owner, ":", other.group, " instead of ", file.owner,
                        ":", file.group, ")"));
  }
  return base::join(parts, " and ");
}

void append_fields(const FileInfo& file, Message& message) {
  message.insert(message.end(), {file.path, cat(static_cast<int>(file.kind)), cat(file.mode),
                                 file.owner, file.group, file.target, file.digest});
}

std::vector<FileInfo> read_files(const Message& fields, std::size_t first) {
  std::vector<FileInfo> files;
  for (std::size_t at = first; at + kFieldsPerFile <= fields.size(); at += kFieldsPerFile) {
    const auto kind =
        static_cast<Kind>(base::parse_integer<std::uint8_t>(fields[at + 1]).value_or(0));
    files.push_back({fields[at], std::min(kind, Kind::kOther),
                     base::parse_integer<mode_t>(fields[at + 2]).value_or(0), fields[at + 3],
                     fields[at + 4], fields[at + 5], fields[at + 6]});
  }
  return files;
}

}  // namespace systole::crmd::machines
