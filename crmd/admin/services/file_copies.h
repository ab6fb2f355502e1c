#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/machines/step.h"
#include "crmd/admin/services/needed_files.h"

namespace systole::crmd::services {

/// kUnsafe if the path is or contains an account database.
base::Result<void> check_no_accounts(const std::string& path);
/// The same for everything that belongs to one machine.
base::Result<void> check_shareable(const std::string& path);

struct CopyOptions {
  bool removes = false;  ///< the files that only the other node has
  /// Gets a sentence for each difference, and the advice.
  std::function<void(const std::string&)> tell = [](const std::string&) {};
  /// Gets the changed lines of public files, unless it is empty.
  std::function<void(const std::string&)> show_line{};
  bool describes_steps = true;
};

/// The files that one command copies from a node to the others.
class FileCopies {
 public:
  FileCopies(machines::Machine& source, CopyOptions options)
      : source_(source), options_(std::move(options)) {}

  /// Adds what differs below `path`. `own` is the source's list of it.
  base::Result<void> add_tree(machines::Machine& node, const std::string& path,
                              const std::vector<machines::FileInfo>& own);
  /// Adds a path that is known to differ, without the contents of a folder.
  base::Result<void> add_entry(machines::Machine& node, const std::string& path);

  bool empty() const { return copies_.empty() && removals_.empty(); }
  /// Whether a file at or below `path` is copied or removed.
  bool changes(const std::string& path) const;

  /// They refer to this object, and make systemd read the changed units.
  machines::Steps steps();
  /// After the steps: says what puts the files into effect.
  void advise_on_reloads() const;

 private:
  struct Copy {
    machines::Machine* node;
    machines::FileInfo file;
    std::optional<machines::FileInfo> replaced{};
    bool is_large = false;  ///< in either version
  };

  bool has_copy(const machines::Machine& node, const std::string& path) const;
  /// `other` is the node's version, or null.
  void add_copy(machines::Machine& node, const machines::FileInfo& file,
                const machines::FileInfo* other);
  void add_extra(machines::Machine& node, const machines::FileInfo& other);
  base::Result<void> add_folder(machines::Machine& node, const std::filesystem::path& path);
  void show_changed_lines(machines::Machine& node, const std::string& path);
  base::Result<machines::Step> plan_write(const Copy& copy) const;
  base::Result<machines::Steps> plan_copy(const Copy& copy) const;
  std::vector<machines::Machine*> nodes_with_changed_units() const;

  machines::Machine& source_;
  CopyOptions options_;
  std::vector<Copy> copies_;
  std::vector<Copy> removals_;
  NeededFiles needed_;  ///< set by steps()
};

}  // namespace systole::crmd::services
