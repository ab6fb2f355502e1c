#include <malloc.h>

#include <csignal>
#include <filesystem>

#include "crmd/dashboard/actions/action.h"
#include "crmd/dashboard/credentials.h"
#include "crmd/dashboard/serve.h"
#include "lib/base/strings.h"
#include "lib/client/file_input.h"
#include "lib/process/file.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;

constexpr cli::CommandOption kListen{"listen", 0, "ADDRESS:PORT",
                                     "Listen on this IP address (default 127.0.0.1:9664)"};
constexpr cli::CommandOption kTokenFile{
    "token-file", 0, "FILE",
    "Read the token from FILE, which is created if it is missing\n"
    "(default: a new token for each run)"};
constexpr cli::CommandOption kCertificate{"tls-cert", 0, "FILE",
                                          "Serve HTTPS with this certificate chain (PEM)"};
constexpr cli::CommandOption kKey{"tls-key", 0, "FILE", "The private key of the certificate (PEM)"};
constexpr cli::CommandOption kPlainHttp{"allow-plain-http", 0, "",
                                        "Allow an address other than loopback without TLS"};
constexpr cli::CommandOption kPublicMetrics{"public-metrics", 0, "",
                                            "Serve /metrics without a token"};
constexpr cli::CommandOption kUser{
    "user", 0, "NAME", "When started by root, run as this user (default systole-dashboard)"};
constexpr cli::CommandOption kAllowActions{
    "allow-actions", 0, "", "Let members of haclient log in, and move, stop\nand start services"};
constexpr cli::CommandOption kLoginTime{"login-time", 0, "DURATION",
                                        "How long a login lasts (default 30min)"};
constexpr cli::CommandOption kFleet{"fleet", 0, "FILE",
                                    "Show the clusters whose dashboards FILE lists"};
constexpr auto kFile = facts::kFile.with_help("Show a saved CIB instead of the running cluster");

constexpr std::string_view kHelp =
    "Prints the URL to open, and serves until it is interrupted. Without --allow-actions, the\n"
    "dashboard changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Serve on this node's loopback address:\n"
    "    systole dashboard\n"
    "  Serve on all addresses:\n"
    "    systole dashboard --listen 0.0.0.0:9664 --tls-cert cert.pem --tls-key key.pem\n"
    "  Show many clusters; each line of the file is NAME URL token=TOKEN [certificate=FILE]:\n"
    "    systole dashboard --fleet /etc/systole-fleet\n"
    "\n"
    "Exit status: 0 after SIGINT or SIGTERM, 64 for incorrect usage, and another code if the\n"
    "server cannot start.";

/// /usr/share/systole for /usr/lib/pacemaker/systole-dashboard, wherever /usr is.
std::filesystem::path share_directory() {
  std::error_code ignored;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return self.parent_path().parent_path().parent_path() / "share/systole";
}

base::Result<void> read_files(const cli::Call& call, Inputs& inputs) {
  if (call.has(kKey)) {
    const auto certificate = client::read_input_file(call.value(kCertificate).value_or(""));
    if (!certificate) return certificate.error();
    const auto key = client::read_input_file(call.value(kKey).value_or(""));
    if (!key) return key.error();
    inputs.tls = TlsIdentity{certificate->text, key->text};
  }
  // Without a file the dashboard shows this node, whatever CIB_port or CIB_file say.
  if (call.has(kFile)) {
    auto source = facts::choose_source(call);
    if (!source) return source.error();
    inputs.source = *std::move(source);
    // facts::read_xml_file() would change the released exit code for a file that is unreadable.
    const std::string& path = inputs.source.cib.file;
    const auto file = client::read_input_file(path);
    if (!file) return file.error();
    auto cib = xml::Document::parse(file->text);
    if (!cib) return {cib.error().code, base::cat("'", path, "': ", cib.error().message)};
    inputs.saved_cib = *std::move(cib);
  }
  auto assets = load_assets(share_directory());
  if (!assets) return assets.error();
  inputs.assets = *std::move(assets);
  return {};
}

base::Result<std::vector<Member>> read_fleet(const std::string& path, bool allows_plain_http) {
  const auto text = process::read_file(path);
  if (!text) return text.error();
  const auto read = [&](const std::string& name) {
    return process::read_file(std::filesystem::path(path).parent_path() / name);
  };
  auto members = parse_fleet(*text, {read, allows_plain_http});
  if (members) return members;
  return {members.error().code, cat(path, ": ", members.error().message)};
}

base::Result<void> open_mode(const cli::Call& call, const Account& account, Inputs& inputs) {
  const auto login_time =
      call.duration(kLoginTime, std::chrono::minutes(30), std::chrono::seconds(1), kLongestLogin);
  if (!login_time) return login_time.error();
  inputs.login_time = std::chrono::ceil<std::chrono::seconds>(*login_time);
  if (const auto path = call.value(kFleet)) {
    if (call.has(kAllowActions) || call.has(kFile) || call.has(kPublicMetrics)) {
      return {base::Errc::kUsage,
              "--fleet cannot be combined with --allow-actions, --public-metrics or --xml-file"};
    }
    auto members = read_fleet(*path, call.has(kPlainHttp));
    if (!members) return members.error();
    inputs.fleet = *std::move(members);
  }
  if (!call.has(kAllowActions)) return {};
  if (call.has(kFile)) return {base::Errc::kUsage, "--allow-actions needs a running cluster"};
  if (!inputs.listener.loopback && !call.has(kKey)) {
    return {base::Errc::kUsage,
            "--allow-actions needs TLS or a loopback address, because people send their passwords"};
  }
  auto broker = BrokerLink::open(account.name);
  if (!broker) return broker.error();
  inputs.broker = *std::move(broker);
  return {};
}

base::Result<Inputs> open_inputs(const cli::Call& call) {
  if (call.has(kCertificate) != call.has(kKey)) {
    return {base::Errc::kUsage, "--tls-cert and --tls-key must be given together"};
  }
  auto listener = open_listener(call.value(kListen).value_or("127.0.0.1:9664"));
  if (!listener) return listener.error();
  if (!listener->loopback && !call.has(kKey) && !call.has(kPlainHttp)) {
    return {base::Errc::kUsage,
            "an address other than loopback needs --tls-cert and --tls-key, because the token "
            "would cross the network as plain text; --allow-plain-http accepts that risk"};
  }
  Inputs inputs{.listener = *std::move(listener)};
  if (auto read = read_files(call, inputs); !read) return read.error();
  const auto token = load_token(call.value(kTokenFile));
  if (!token) return token.error();
  // Browsers share cookies between ports, and SSH tunnels put all nodes on localhost.
  inputs.access = {.token = *token,
                   .cookie_name = cat("systole-", host_name(), "-", inputs.listener.port),
                   .tls = inputs.tls.has_value(),
                   .public_metrics = call.has(kPublicMetrics)};
  return inputs;
}

base::Result<int> run(cli::Call& call) {
  std::signal(SIGPIPE, SIG_IGN);
  // Each scrape has new threads, which would scatter the kept events over more and more arenas.
  mallopt(M_ARENA_MAX, 1);
  auto inputs = open_inputs(call);
  if (!inputs) return inputs.error();
  const auto account = choose_account(call.value(kUser));
  if (!account) return account.error();
  if (auto opened = open_mode(call, *account, *inputs); !opened) return opened.error();
  if (auto dropped = drop_privileges(*account); !dropped) return dropped.error();
  if (auto ended = serve(*std::move(inputs), call); !ended) return ended.error();
  return 0;
}

cli::Command command() {
  return {.name = "dashboard",
          .summary = "serve a status page, a JSON API and Prometheus metrics",
          .options = {kListen, kTokenFile, kCertificate, kKey, kPlainHttp, kPublicMetrics, kUser,
                      kAllowActions, kLoginTime, kFleet, kFile},
          .help = kHelp,
          .formats = {},
          .run = run};
}

}  // namespace
}  // namespace systole::crmd::dashboard

int main(int argc, char** argv) {
  return systole::cli::run_command(systole::crmd::dashboard::command(), argc, argv);
}
