#pragma once

#include <sys/stat.h>

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace systole::observer {

/// The largest file that counts as settings.
inline constexpr off_t kLargestSettings = 256 << 10;

/// The first bytes of a compiled program or library.
inline constexpr std::string_view kMachineCodeMark = "\177ELF";

/// Computes keyed digests, and reads a file again only after it has changed.
class Contents {
 public:
  struct Summary {
    std::string digest{};          ///< empty if the file cannot be read
    std::string neutral_digest{};  ///< see File
    std::string md5{};             ///< of a file in /etc, for dpkg's records; never published
    std::vector<std::string> mentions{};
    bool is_settings = false;  ///< a small text outside the packages' folders
    bool is_machine_code = false;
  };

  /// Forgets the files that have not been used since the last call.
  void forget_unused();
  /// Forgets all files if the key or the host name is new.
  void configure(const std::string& key, const std::string& host);

  std::string digest(std::string_view text) const;
  /// For a regular file. Of a large one, such as a disk image, it reads the size and samples.
  const Summary& summarize(const std::string& path, const struct stat& status);

 private:
  struct Entry {
    Summary summary;
    timespec changed{};
    bool is_used = false;
  };

  Summary read(const std::string& path, off_t size) const;

  std::string key_;
  std::string host_;
  std::map<std::pair<dev_t, ino_t>, Entry> entries_;
};

}  // namespace systole::observer
