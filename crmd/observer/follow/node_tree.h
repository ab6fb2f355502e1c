#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/ports.h"
#include "crmd/observer/follow/core/recorder.h"
#include "crmd/observer/follow/files.h"
#include "crmd/observer/follow/store.h"
#include "crmd/survey/node/disk.h"
#include "crmd/survey/node/packages.h"

namespace systole::observer::follow {

/// The files and tables of this node. It notices changes with inotify, because fanotify names the
/// changed file only on some file systems.
class NodeTree final : public Tree {
 public:
  /// What it must know of the cluster.
  struct Surroundings {
    std::string node{};
    std::vector<std::string> cluster_mounts{};
    /// By node, the names and addresses that stand for it in a file, the longest first.
    std::map<std::string, std::vector<std::string>> node_words{};
    std::set<std::string> data{};  ///< the files that the services are known to write
  };

  /// The arguments outlive this.
  NodeTree(Packages& packages, Store& store);

  Surroundings& surroundings() { return surroundings_; }
  /// Further files that a service has just written.
  void add_recent_writes(std::set<std::string> paths) {
    if (recent_writes_.size() < kMostKeys / 10) recent_writes_.merge(paths);
  }
  void forget_recent_writes() { recent_writes_.clear(); }
  /// Call it before and after some work, so that it sees new mounts and keeps none busy.
  void forget_mounts();

  /// Readable when something has changed.
  int events_fd() const { return events_.get(); }
  /// Passes the changes on. Returns false if the kernel has dropped some.
  bool read_events(Recorder& recorder);
  /// Whether the kernel has refused to watch a folder since the last list of the empty key.
  bool lacks_watches() const { return lacks_watches_; }

  /// Returns whether it was missing, and has been created.
  bool create_folder(const std::string& path, const std::string& owner);

  std::vector<std::string> list(const std::string& key) override;
  std::optional<std::string> stamp(const std::string& key) override;
  bool is_data(const std::string& key) override;
  std::vector<std::optional<Entry>> look(std::span<const std::string> keys) override;
  base::Result<std::string> read(const std::string& key, std::int64_t offset,
                                 std::size_t most) override;
  base::Result<void> stage(std::size_t position, std::int64_t offset,
                           std::string_view bytes) override;
  void install(std::span<Installation> installations) override;

 private:
  Disk& disk();
  /// Returns the keys whose contents have changed.
  std::vector<std::string> read_tables_again();
  std::string volume_of(const std::string& path);
  /// The paths whose package is also that of the key, in this order.
  std::vector<std::string> package_paths(const std::string& key);
  std::optional<Entry> look_at_entry(const std::string& key);
  std::optional<Entry> look_at_path(const std::string& key);
  void describe_text(const std::string& key, const std::string& text, Version& version) const;
  void describe_package(const std::string& key, const std::string& md5, UnixTime changed,
                        Version& version);

  Packages& packages_;
  Store& store_;
  Surroundings surroundings_;
  std::set<std::string> recent_writes_;
  std::optional<Disk> disk_;
  std::vector<std::string> volumes_;  ///< those of `disk_`
  TableTexts texts_;
  Tables tables_;
  Owners owners_;
  std::vector<std::string> changed_entries_;  ///< that the recorder has not been told of
  process::UniqueFd events_;
  std::map<int, std::string> watched_;
  bool lacks_watches_ = false;
};

}  // namespace systole::observer::follow
