#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/cli/command_line.h"

namespace systole::crmd::dashboard {

/// The options and the help of `systole dashboard`.
const cli::Program& program_definition();

struct Settings {
  std::string listen = "127.0.0.1:9664";
  std::optional<std::string> token_file;
  std::optional<std::string> tls_certificate;  ///< present if and only if tls_key is
  std::optional<std::string> tls_key;
  std::optional<std::string> user;
  std::optional<std::string> cib_file;
  bool allow_plain_http = false;
  bool public_metrics = false;
};

/// Errors are kUsage.
base::Result<Settings> read_settings(const cli::CommandLine& line);

/// The dashboard's own options of `line`, as words for another process.
std::vector<std::string> option_words(const cli::CommandLine& line);

}  // namespace systole::crmd::dashboard
