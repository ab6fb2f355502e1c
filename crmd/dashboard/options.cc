#include "crmd/dashboard/options.h"

#include <array>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

enum OptionId : int {
  kListen = 1,
  kTokenFile,
  kCertificate,
  kKey,
  kPlainHttp,
  kPublicMetrics,
  kUser,
  kCibFile,
};

constexpr std::array kOptions = {
    cli::Option{kListen, "listen", 0, cli::Argument::kRequired, "ADDRESS:PORT",
                "Listen on this IP address (default 127.0.0.1:9664)"},
    cli::Option{kTokenFile, "token-file", 0, cli::Argument::kRequired, "FILE",
                "Read the token from FILE, which is created if it is missing\n"
                "(default: a new token for each run)"},
    cli::Option{kCertificate, "tls-cert", 0, cli::Argument::kRequired, "FILE",
                "Serve HTTPS with this certificate chain (PEM)"},
    cli::Option{kKey, "tls-key", 0, cli::Argument::kRequired, "FILE",
                "The private key of the certificate (PEM)"},
    cli::Option{kPlainHttp, "allow-plain-http", 0, cli::Argument::kNone, "",
                "Allow an address other than loopback without TLS"},
    cli::Option{kPublicMetrics, "public-metrics", 0, cli::Argument::kNone, "",
                "Serve /metrics without a token"},
    cli::Option{kUser, "user", 0, cli::Argument::kRequired, "NAME",
                "When started by root, run as this user (default systole-dashboard)"},
    cli::Option{kCibFile, "xml-file", 'x', cli::Argument::kRequired, "FILE",
                "Show a saved CIB instead of the running cluster"},
};

constexpr std::array kOptionGroups = {cli::OptionGroup{"", "", "", kOptions}};

constexpr std::string_view kHelp =
    "Prints the URL to open, and serves until it is interrupted. The dashboard changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Serve on this node's loopback address:\n"
    "    systole dashboard\n"
    "  Serve on all addresses:\n"
    "    systole dashboard --listen 0.0.0.0:9664 --tls-cert cert.pem --tls-key key.pem\n"
    "\n"
    "Exit status: 0 after SIGINT or SIGTERM, 64 for incorrect usage, and another code if the\n"
    "server cannot start.";

}  // namespace

const cli::Program& program_definition() {
  static constexpr cli::Program kProgram{
      .name = "systole dashboard",
      .summary = "systole dashboard - serve a status page, a JSON API and Prometheus metrics",
      .groups = kOptionGroups,
      .epilogue = kHelp,
      .formats = {},
  };
  return kProgram;
}

base::Result<Settings> read_settings(const cli::CommandLine& line) {
  if (!line.arguments.empty()) {
    return {base::Errc::kUsage, base::cat("unexpected argument '", line.arguments.front(), "'")};
  }
  if (line.has(kCertificate) != line.has(kKey)) {
    return {base::Errc::kUsage, "--tls-cert and --tls-key must be given together"};
  }
  return Settings{.listen = line.value(kListen).value_or(Settings().listen),
                  .token_file = line.value(kTokenFile),
                  .tls_certificate = line.value(kCertificate),
                  .tls_key = line.value(kKey),
                  .user = line.value(kUser),
                  .cib_file = line.value(kCibFile),
                  .allow_plain_http = line.has(kPlainHttp),
                  .public_metrics = line.has(kPublicMetrics)};
}

std::vector<std::string> option_words(const cli::CommandLine& line) {
  std::vector<std::string> words(static_cast<std::size_t>(line.verbosity), "-V");
  for (const cli::Option& option : kOptions) {
    if (!line.has(option.id)) continue;
    const std::optional<std::string> value = line.value(option.id);
    words.push_back(base::cat("--", option.long_name, value ? "=" + *value : ""));
  }
  return words;
}

}  // namespace systole::crmd::dashboard
