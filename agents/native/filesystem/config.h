#pragma once

#include <span>
#include <string>
#include <string_view>
#include "agents/native/common/call.h"
#include "lib/base/result.h"

namespace systole::native::filesystem {

enum class Kind {
  kDisk,     ///< a block device or an image file
  kBind,     ///< another directory
  kNetwork,  ///< an export of a server
  kVirtual,  ///< tmpfs, overlay, FUSE and others, whose device is only a name
};

/// What to mount where.
struct Config {
  std::string device;     ///< "-U x" and "-L x" have become "UUID=x" and "LABEL=x"
  std::string directory;  ///< without symbolic links; empty if the parameter is not usable
  std::string type;
  std::string options;
  Kind kind = Kind::kVirtual;
  bool read_only = false;
  bool is_part_of_image = false;  ///< the options select a range of an image file
};

std::span<const Parameter> parameters();

/// Cannot fail, because monitor and stop must find the mount even if a parameter is wrong.
Config read_config(const Call& call);

/// The checks that the table of parameters cannot express. The message names the parameter.
base::Result<void> check_config(const Call& call, const Config& config);

/// Whether several nodes may mount a disk with this type of file system at the same time.
bool is_cluster_type(std::string_view type);

}  // namespace systole::native::filesystem
