#include "tests/simulation/file_system.h"

#include <fcntl.h>

#include <cerrno>

namespace systole::simulation {
namespace {

int fail_with(int number) {
  errno = number;
  return -1;
}

}  // namespace

bool FileSystem::may_change() {
  return !changes_left_ || --*changes_left_ >= 0;
}

void FileSystem::apply(const NameChange& change, Names& names) {
  for (const auto& [path, file] : change) {
    if (file) {
      names[path] = file;
    } else {
      names.erase(path);
    }
  }
}

void FileSystem::change_names(NameChange change) {
  apply(change, names_);
  unsynced_.push_back(std::move(change));
}

int FileSystem::open(const std::string& path, int flags) {
  std::shared_ptr<File> file;
  if (path != kFolder) {
    const bool creates = (flags & O_CREAT) != 0;
    if (creates && !may_change()) return fail_with(EIO);
    if (!names_.contains(path)) {
      if (!creates) return fail_with(ENOENT);
      change_names({{path, std::make_shared<File>()}});
    }
    file = names_.at(path);
    if ((flags & O_TRUNC) != 0) *file = {.data = {}, .synced = false};
  }
  open_[next_descriptor_] = {.file = std::move(file)};
  return next_descriptor_++;
}

int FileSystem::close(int descriptor) {
  return open_.erase(descriptor) == 1 ? 0 : fail_with(EBADF);
}

long FileSystem::read(int descriptor, char* buffer, std::size_t size) {
  OpenFile& open = open_.at(descriptor);
  const std::size_t copied = open.file->data.copy(buffer, size, open.offset);
  open.offset += copied;
  return static_cast<long>(copied);
}

long FileSystem::write(int descriptor, std::string_view bytes) {
  if (!may_change()) return fail_with(EIO);
  if (writes_left_ && --*writes_left_ < 0) return fail_with(ENOSPC);
  File& file = *open_.at(descriptor).file;
  file.data += bytes;
  file.synced = false;
  return static_cast<long>(bytes.size());
}

int FileSystem::fsync(int descriptor) {
  if (!may_change()) return fail_with(EIO);
  if (const std::shared_ptr<File>& file = open_.at(descriptor).file) {
    file->synced = true;
    return 0;
  }
  for (const NameChange& change : std::exchange(unsynced_, {})) apply(change, synced_names_);
  return 0;
}

int FileSystem::rename(const std::string& from, const std::string& to) {
  if (!may_change()) return fail_with(EIO);
  if (!names_.contains(from)) return fail_with(ENOENT);
  change_names({{to, names_.at(from)}, {from, nullptr}});
  return 0;
}

int FileSystem::link(const std::string& from, const std::string& to) {
  if (!may_change()) return fail_with(EIO);
  if (!names_.contains(from)) return fail_with(ENOENT);
  if (names_.contains(to)) return fail_with(EEXIST);
  change_names({{to, names_.at(from)}});
  return 0;
}

int FileSystem::unlink(const std::string& path) {
  if (!may_change()) return fail_with(EIO);
  if (!names_.contains(path)) return fail_with(ENOENT);
  change_names({{path, nullptr}});
  return 0;
}

void FileSystem::lose_power(World& world) {
  const std::size_t kept = world.random().next() % (unsynced_.size() + 1);
  if (kept < unsynced_.size()) world.count(Fault::kUnsyncedName);
  for (std::size_t i = 0; i < kept; ++i) apply(unsynced_[i], synced_names_);
  unsynced_.clear();
  names_ = synced_names_;
  for (const auto& [path, file] : names_) {
    if (std::exchange(file->synced, true) || file->data.empty()) continue;
    file->data.resize(world.random().next() % file->data.size());
    world.count(Fault::kTornWrite);
  }
}

std::vector<std::string> FileSystem::paths() const {
  std::vector<std::string> paths;
  paths.reserve(names_.size());
  for (const auto& [path, file] : names_) paths.push_back(path);
  return paths;
}

std::string_view FileSystem::content(const std::string& path) const {
  const auto found = names_.find(path);
  return found == names_.end() ? std::string_view() : found->second->data;
}

}  // namespace systole::simulation
