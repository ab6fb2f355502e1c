#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/simulation/world.h"

namespace systole::simulation {

/// One folder in memory that keeps across a power cut only what POSIX promises: the data of a file
/// after fsync() of that file, and names after fsync() of the folder. Of the names that were
/// changed since, the oldest changes may survive, as with a journal.
///
/// The product's storage code runs on it unchanged: system_calls.cc sends the calls for paths in
/// kFolder to the mounted file system. Functions return -1 and set errno as the system calls do.
class FileSystem {
 public:
  static constexpr std::string_view kFolder = "/simulated-disk";
  /// No real descriptor is as high.
  static constexpr int kFirstDescriptor = 1 << 28;

  /// Mounts a file system for as long as it lives.
  class Mount {
   public:
    explicit Mount(FileSystem& files) { mounted_ = &files; }
    ~Mount() { mounted_ = nullptr; }
    Mount(const Mount&) = delete;
    Mount& operator=(const Mount&) = delete;
  };
  static FileSystem* mounted() { return mounted_; }

  int open(const std::string& path, int flags);
  int close(int descriptor);
  long read(int descriptor, char* buffer, std::size_t size);
  long write(int descriptor, std::string_view bytes);
  int fsync(int descriptor);
  int rename(const std::string& from, const std::string& to);
  int link(const std::string& from, const std::string& to);
  int unlink(const std::string& path);

  /// After so many more changes every change fails: the process has died. Nothing: no limit.
  void limit_changes(std::optional<int> changes) { changes_left_ = changes; }
  /// After so many more writes of data every write fails with ENOSPC. Nothing: no limit.
  void limit_writes(std::optional<int> writes) { writes_left_ = writes; }
  void lose_power(World& world);

  /// The paths of all files, sorted.
  std::vector<std::string> paths() const;
  /// Empty if there is no such file.
  std::string_view content(const std::string& path) const;

 private:
  struct File {
    std::string data;
    bool synced = true;
  };
  using Names = std::map<std::string, std::shared_ptr<File>>;
  /// Names that change at once; a null file removes its name.
  using NameChange = std::vector<Names::value_type>;
  struct OpenFile {
    std::shared_ptr<File> file;  ///< null: the folder
    std::size_t offset = 0;
  };

  bool may_change();
  void change_names(NameChange change);
  static void apply(const NameChange& change, Names& names);

  static inline FileSystem* mounted_ = nullptr;
  Names names_;
  Names synced_names_;
  std::vector<NameChange> unsynced_;
  std::map<int, OpenFile> open_;
  int next_descriptor_ = kFirstDescriptor;
  std::optional<int> changes_left_;
  std::optional<int> writes_left_;
};

}  // namespace systole::simulation
