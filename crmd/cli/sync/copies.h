#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "crmd/change/application.h"
#include "crmd/machines/runner.h"
#include "crmd/services/needed_files.h"

namespace systole::crmd::sync_command {

inline constexpr cli::CommandOption kDelete{"delete", 0, "",
                                            "Also remove the files that only other nodes have"};
inline constexpr auto kOnlyShow = change::kDryRun.with_help("Only show the differences");

/// kUnsafe if the path is or contains an account database.
base::Result<void> check_no_accounts(const std::string& path);
/// The same for everything that belongs to one machine.
base::Result<void> check_shareable(const std::string& path);

/// Asks the user, unless the call has --yes.
base::Result<void> confirm_copies(const cli::Call& call);

/// The files that one run copies from a node to the others. Each is shown when it is added.
class Copies {
 public:
  Copies(cli::Call& call, machines::Runner& runner, machines::Machine& source)
      : call_(call), runner_(runner), source_(source) {}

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
    bool is_large = false;  ///< in either version
  };

  bool has_copy(const machines::Machine& node, const std::string& path) const;
  /// `other` is the node's version, or null.
  void add_copy(machines::Machine& node, const machines::FileInfo& file,
                const machines::FileInfo* other);
  void add_extra(machines::Machine& node, const machines::FileInfo& other);
  base::Result<void> add_folder(machines::Machine& node, const std::filesystem::path& path);
  void show_changed_lines(machines::Machine& node, const std::string& path);
  base::Result<machines::Steps> plan_copy(const Copy& copy) const;
  std::vector<machines::Machine*> nodes_with_changed_units() const;

  cli::Call& call_;
  machines::Runner& runner_;
  machines::Machine& source_;
  std::vector<Copy> copies_;
  std::vector<Copy> removals_;
  services::NeededFiles needed_;  ///< set by steps()
};

}  // namespace systole::crmd::sync_command
