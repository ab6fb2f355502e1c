#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "crmd/observer/follow/core/tables.h"
#include "crmd/observer/follow/core/version.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

/// Single files, for root in folders that other users may change at any moment.
namespace systole::observer::follow {

/// Like open(), but no part of the path may be a symbolic link. errno has the cause of a failure.
process::UniqueFd open_without_links(const std::string& path, int flags);

/// Whether that errno means that the path does not exist as such.
bool means_absence(int number);

/// Empty for a device, pipe or socket, which count as absent. A folder's stamp lacks its
/// attributes.
std::string stamp_of(const struct stat& status);

std::string digest_of(std::string_view content);
/// Of a file above kLargestFollowing, it reads only samples. `head` gets the first 256 KiB.
base::Result<std::string> digest_of_file(int fd, std::int64_t size, std::string& head);

/// Translates owners, which are compared by their names.
class Owners {
 public:
  Owners() = default;
  explicit Owners(const Tables& tables);

  /// "root:adm", with the number for an id without a name.
  std::string owner_of(const struct stat& status) const;
  /// State::attributes of an open file or folder.
  std::string attributes_of(int fd) const;

  /// Gives the entry of a folder the owner, mode and attributes. `fd` is that entry, opened, unless
  /// it is a link.
  base::Result<void> apply(const State& state, int folder, const std::string& name, int fd) const;

 private:
  struct Ids {
    std::map<std::string, std::uint32_t, std::less<>> by_name;
    std::map<std::uint32_t, std::string> by_id;

    std::string name_of(std::uint32_t id) const;
    base::Result<std::uint32_t> id_of(std::string_view name) const;
  };

  std::string list_text(std::string_view bytes) const;
  base::Result<std::string> list_bytes(std::string_view text) const;

  Ids users_;
  Ids groups_;
};

}  // namespace systole::observer::follow
