#include "agents/executor/shell/unit_files.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "lib/base/strings.h"
#include "lib/model/start_condition.h"
#include "lib/ocf/unit_name.h"
#include "lib/process/marker.h"

namespace systole::executor {
namespace {

namespace fs = std::filesystem;

fs::path folder_of_unit(const std::string& parent, const std::string& unit) {
  return fs::path(parent) / (unit + ".d");
}

/// systemd warns at each reload about a file that not everybody may read.
bool write_readable(const fs::path& path, const std::string& text) {
  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  std::ofstream file(path, std::ios::trunc);
  file << text;
  file.close();
  fs::permissions(path.parent_path(), fs::perms{0755}, error);
  fs::permissions(path, fs::perms{0644}, error);
  return static_cast<bool>(file);
}

}  // namespace

void UnitFiles::permit(const std::string& unit) const {
  for (const std::string& folder : permit_folders_) {
    if (process::set_marker(model::permit_path(folder, unit))) return;
  }
}

base::Result<void> UnitFiles::write_drop_in(const std::string& unit,
                                            std::string_view own_restart) const {
  // A worker that ends by design has not failed. The cluster would restart the members after it
  // too, and would soon move the service.
  const bool repeats = own_restart == "always" || own_restart == "on-success";
  const std::string restart =
      base::cat("\n[Service]\nRestart=", repeats ? "on-success" : "no", "\n");
  const fs::path path = folder_of_unit(drop_in_folder_, unit) / model::kStartDropIn;
  const std::string text =
      base::cat("[Unit]\nDescription=", kControlled, unit.substr(0, unit.rfind('.')),
                "\nBefore=pacemaker.service pacemaker_remote.service\n",
                unit.ends_with(ocf::kServiceSuffix) ? restart : "");
  if (write_readable(path, text)) return {};
  return {base::Errc::kIo, base::cat("cannot write ", path.string())};
}

bool UnitFiles::has_drop_in(const std::string& unit) const {
  return access((folder_of_unit(drop_in_folder_, unit) / model::kStartDropIn).c_str(), F_OK) == 0;
}

bool UnitFiles::remove(const std::string& unit) const {
  for (const std::string& each : permit_folders_) unlink(model::permit_path(each, unit).c_str());
  const fs::path folder = folder_of_unit(drop_in_folder_, unit);
  std::error_code error;
  const bool removed = fs::remove(folder / model::kStartDropIn, error);
  fs::remove(folder, error);  // Only when it is empty.
  return removed;
}

bool UnitFiles::mask_packaged_order(const std::string& unit) const {
  if (unit != "docker.service" && unit != "docker.socket") return false;
  const fs::path path = folder_of_unit(drop_in_folder_, "docker.service") / "40-systole.conf";
  return access(path.c_str(), F_OK) != 0 && write_readable(path, "");
}

}  // namespace systole::executor
