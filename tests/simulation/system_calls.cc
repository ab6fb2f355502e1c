// The linker's option --wrap (CMakeLists.txt) sends these calls here. Calls that concern the
// simulated disk go to the mounted FileSystem, and all others to the C library.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/types.h>

#include <cerrno>
#include <cstdarg>
#include <cstring>
#include <string_view>

#include "tests/simulation/file_system.h"

namespace {

using systole::simulation::FileSystem;

FileSystem* disk_of(const char* path) {
  return std::string_view(path).starts_with(FileSystem::kFolder) ? FileSystem::mounted() : nullptr;
}

FileSystem* disk_of(int descriptor) {
  return descriptor >= FileSystem::kFirstDescriptor ? FileSystem::mounted() : nullptr;
}

}  // namespace

extern "C" {

int __real_open(const char* path, int flags, ...);
int __real_close(int descriptor);
ssize_t __real_read(int descriptor, void* buffer, size_t size);
ssize_t __real_write(int descriptor, const void* bytes, size_t size);
int __real_fsync(int descriptor);
int __real_rename(const char* from, const char* to);
int __real_link(const char* from, const char* to);
int __real_unlink(const char* path);
int __real_access(const char* path, int mode);
int __real_stat(const char* path, struct stat* status);
int __real_mkstemp(char* path);

int __wrap_open(const char* path, int flags, ...) {
  if (FileSystem* disk = disk_of(path)) return disk->open(path, flags);
  if ((flags & O_CREAT) == 0 && (flags & O_TMPFILE) != O_TMPFILE) return __real_open(path, flags);
  va_list arguments;
  va_start(arguments, flags);
  // NOLINTNEXTLINE(clang-analyzer-valist.Uninitialized): va_start() has just initialized it.
  const mode_t mode = va_arg(arguments, mode_t);
  va_end(arguments);
  return __real_open(path, flags, mode);
}

int __wrap_close(int descriptor) {
  FileSystem* const disk = disk_of(descriptor);
  return disk != nullptr ? disk->close(descriptor) : __real_close(descriptor);
}

ssize_t __wrap_read(int descriptor, void* buffer, size_t size) {
  FileSystem* const disk = disk_of(descriptor);
  return disk != nullptr ? disk->read(descriptor, static_cast<char*>(buffer), size)
                         : __real_read(descriptor, buffer, size);
}

ssize_t __wrap_write(int descriptor, const void* bytes, size_t size) {
  FileSystem* const disk = disk_of(descriptor);
  return disk != nullptr ? disk->write(descriptor, {static_cast<const char*>(bytes), size})
                         : __real_write(descriptor, bytes, size);
}

int __wrap_fsync(int descriptor) {
  FileSystem* const disk = disk_of(descriptor);
  return disk != nullptr ? disk->fsync(descriptor) : __real_fsync(descriptor);
}

int __wrap_rename(const char* from, const char* to) {
  FileSystem* const disk = disk_of(from);
  return disk != nullptr ? disk->rename(from, to) : __real_rename(from, to);
}

int __wrap_link(const char* from, const char* to) {
  FileSystem* const disk = disk_of(from);
  return disk != nullptr ? disk->link(from, to) : __real_link(from, to);
}

int __wrap_unlink(const char* path) {
  FileSystem* const disk = disk_of(path);
  return disk != nullptr ? disk->unlink(path) : __real_unlink(path);
}

/// The storage code asks only whether its folder exists.
int __wrap_access(const char* path, int mode) {
  return disk_of(path) != nullptr ? 0 : __real_access(path, mode);
}

/// Simulated files have no owner, so root and other users take the same path through the code.
int __wrap_stat(const char* path, struct stat* status) {
  if (disk_of(path) == nullptr) return __real_stat(path, status);
  errno = ENOSYS;
  return -1;
}

int __wrap_mkstemp(char* path) {
  FileSystem* const disk = disk_of(path);
  if (disk == nullptr) return __real_mkstemp(path);
  constexpr std::size_t kDigits = 6;
  const std::string number = std::to_string(100000 + disk->paths().size());
  number.copy(path + std::strlen(path) - kDigits, kDigits);
  return disk->open(path, O_CREAT);
}

}  // extern "C"
