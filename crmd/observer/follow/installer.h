#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/ports.h"
#include "crmd/observer/follow/files.h"
#include "crmd/observer/follow/store.h"

namespace systole::observer::follow {

/// One call of Tree::install(). It reaches each file through its open folder, so that no link can
/// redirect a write.
class Installer {
 public:
  struct Context {
    Tree& tree;
    Store& store;
    const Tables& tables;
    const Owners& owners;
    std::function<void()> read_tables_again;  ///< updates the two above
  };

  explicit Installer(Context context) : context_(std::move(context)) {}

  void run(std::span<Installation> installations);

 private:
  /// A change whose old version is kept, and whose new one lies beside it.
  struct Prepared {
    Installation* installation;
    process::UniqueFd folder;
    std::string draft{};  ///< its name in the folder; empty for a folder and for a deletion
    std::string run{};
  };

  base::Result<std::string> staged_content(std::size_t position, const Version& version) const;
  base::Result<void> install_entry(std::size_t position, const Installation& installation);
  base::Result<void> prepare(std::size_t position, Installation& installation);
  base::Result<void> write_draft(std::size_t position, const Prepared& change) const;
  base::Result<void> put_in_place(const Prepared& change);
  /// Puts the prepared changes in place in quick succession, after all of them are on the disk.
  void commit();
  void conclude(Installation& installation, const base::Result<void>& done, const std::string& run);

  Context context_;
  std::vector<Prepared> prepared_;
  std::set<std::string> leaving_;  ///< the keys that this call deletes
};

}  // namespace systole::observer::follow
