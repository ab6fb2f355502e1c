#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/import/report.h"

/// Converts the configurations of Heartbeat, ldirectord, keepalived and Piranha. The library does
/// no input or output; it reads further files through `Files`.
namespace systole::importer {

enum class Format { kHaresources, kLdirectord, kKeepalived, kPiranha };

/// The format that the command line calls haresources, ldirectord, keepalived or lvs.cf.
std::optional<Format> format_named(std::string_view name);

struct Source {
  std::string path{};
  std::string text{};
};

/// Access to the files that a source refers to.
struct Files {
  /// The content of a file. The error is kNoSuchFile if the file does not exist.
  std::function<base::Result<std::string>(const std::string& path)> read{};
  /// The files that match a shell pattern, sorted.
  std::function<std::vector<std::string>(const std::string& pattern)> match{};
};

struct Node {
  std::string name{};
  /// One address or host name for each Corosync link. Empty if it is not known.
  std::vector<std::string> addresses{};
};

struct Options {
  /// Unknown directives and disagreements between nodes are reported as dropped, not refused.
  bool lenient = false;
  /// Heartbeat's scripts also manage addresses, file systems and ldirectord.
  bool keep_scripts = false;
  std::string cluster_name = "imported";
  /// The folder that stands for / in the absolute paths of files that the conversion reads.
  std::string root{};
  std::vector<Node> nodes{};
  /// Floating addresses for ldirectord, as ADDRESS[/PREFIX][/INTERFACE].
  std::vector<std::string> addresses{};
  /// Addresses by host name, in lower case. They take precedence over /etc/hosts.
  std::map<std::string, std::string> hosts{};
};

struct Converted {
  /// A complete CIB document. It can contain secrets.
  std::string cib{};
  /// Empty if the nodes are not known.
  std::string corosync_conf{};
  Report report{};
};

/// Converts `sources`. The error is kUsage if the sources and the options do not fit together, and
/// otherwise kInvalidArgument with a message that begins with "FILE:LINE: " or "FILE: ". Time and
/// memory are bounded for any input.
base::Result<Converted> convert(Format format, const std::vector<Source>& sources,
                                const Options& options, const Files& files);

}  // namespace systole::importer
