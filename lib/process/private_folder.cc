#include "lib/process/private_folder.h"

#include <cstdlib>
#include <filesystem>

#include "lib/base/strings.h"

namespace systole::process {

PrivateFolder::PrivateFolder(std::string_view name) {
  const char* parent = std::getenv("TMPDIR");
  path_ = base::cat(parent != nullptr && *parent == '/' ? parent : "/tmp", "/", name, ".XXXXXX");
  exists_ = ::mkdtemp(path_.data()) != nullptr;
}

PrivateFolder::~PrivateFolder() {
  std::error_code ignored;
  if (exists_) std::filesystem::remove_all(path_, ignored);
}

}  // namespace systole::process
