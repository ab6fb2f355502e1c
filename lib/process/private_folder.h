#pragma once

#include <string>
#include <string_view>

namespace systole::process {

/// A temporary folder that only this user can read, for files with passwords. It is removed with
/// its content.
class PrivateFolder {
 public:
  /// `name` begins the folder's name, in TMPDIR or /tmp.
  explicit PrivateFolder(std::string_view name);
  ~PrivateFolder();
  PrivateFolder(const PrivateFolder&) = delete;
  PrivateFolder& operator=(const PrivateFolder&) = delete;

  /// If not, errno says why.
  bool exists() const { return exists_; }
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  bool exists_ = false;
};

}  // namespace systole::process
