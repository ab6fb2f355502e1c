#include "crmd/recorder/storage.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::recorder {
namespace {

using history::Database;

constexpr std::uint64_t kReserve = std::uint64_t{16} << 20U;

base::Result<std::unique_ptr<Database>> open_checked(const history::Paths& paths) {
  auto database = Database::open(paths.database(), Database::Mode::kWrite);
  if (!database) return database;
  if (auto checked = (*database)->check(); !checked) return checked.error();
  return database;
}

}  // namespace

base::Result<std::unique_ptr<Database>> open_storage(const history::Paths& paths) {
  // Members of haclient must go through the recorder, which applies the access control.
  if (mkdir(paths.folder.c_str(), 0700) != 0 && errno != EEXIST) {
    return {base::Errc::kIo, base::cat("cannot create ", paths.folder, ": ", std::strerror(errno))};
  }
  auto database = open_checked(paths);
  if (database || database.error().code != history::kCorrupt) return database;
  if (auto moved = set_aside(paths, database.error()); !moved) return moved.error();
  return open_checked(paths);
}

base::Result<void> set_aside(const history::Paths& paths, const base::Error& why) {
  const std::string file = paths.database();
  const std::string aside = file + ".corrupt";
  base::log(base::LogLevel::kError, "The history is damaged (", why.message, "); moving it to ",
            aside, " and rebuilding it from the other nodes");
  unlink((aside + "-wal").c_str());
  unlink((file + "-shm").c_str());
  for (const char* suffix : {"-wal", ""}) {
    if (std::rename((file + suffix).c_str(), (aside + suffix).c_str()) != 0 && errno != ENOENT) {
      return {base::Errc::kIo,
              base::cat("cannot rename ", file, suffix, ": ", std::strerror(errno))};
    }
  }
  return {};
}

base::Result<process::UniqueFd> take_lock(const std::string& path) {
  process::UniqueFd file(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  struct flock lock {};
  lock.l_type = F_WRLCK;
  if (!file || fcntl(file.get(), F_OFD_SETLK, &lock) != 0) {
    return {base::Errc::kExists, base::cat("cannot lock ", path, ": ", std::strerror(errno))};
  }
  return file;
}

base::Result<void> check_free_space(const history::Paths& paths) {
  struct statvfs disk {};
  if (statvfs(paths.folder.c_str(), &disk) != 0 || disk.f_blocks == 0 ||
      disk.f_bavail * disk.f_frsize >= kReserve) {
    return {};
  }
  return {base::Errc::kNoSpace,
          base::cat("less than ", kReserve >> 20U, " MiB are free for ", paths.folder)};
}

}  // namespace systole::recorder
