#include "crmd/admin/machines/connector.h"

#include <unistd.h>

#include <algorithm>

#include <filesystem>

#include <set>
#include "crmd/admin/machines/calling_user.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/session.h"
#include "crmd/admin/machines/site.h"
#include "crmd/admin/machines/ssh_routes.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/client/password_prompt.h"
#include "lib/text/time_text.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// Runs its arguments as root. sudo reads the password from the connection, so that the node needs
/// no terminal.
std::string as_root_script() {
  return cat(R"sh(PATH=$PATH:/usr/sbin; exec 2>&1; [ "$(id -u)" = 0 ] && exec "$@"; )sh",
             "exec sudo -S -p ", kSudoPrompt, R"sh( "$@")sh");
}

/// Under sudo, both the calling user and root may have settings for the node.
std::vector<SshRoute> routes_to(const corosync_conf::Node& node) {
  const std::vector<std::string> resolved = resolve(node.name);
  const auto routes_of = [&](const std::vector<std::string>& user) {
    return ssh_routes(node, resolved, [&](const std::vector<std::string>& words) {
      return read_ssh_settings(user, words);
    });
  };
  const std::vector<std::string> caller = as_calling_user();
  std::vector<SshRoute> routes = routes_of(caller);
  if (caller.empty()) return routes;
  for (const SshRoute& route : routes_of({})) {
    if (std::ranges::count(routes, route.words, &SshRoute::words) == 0) routes.push_back(route);
  }
  return routes;
}

/// A refusal does not count, because it comes at once, and another user may have another port.
bool is_out_of_reach(const base::Error& error) {
  return error.message.find("connect to host") != std::string::npos &&
         error.message.find("Connection refused") == std::string::npos;
}

}  // namespace

bool is_this_machine(const corosync_conf::Node& node) {
  Site& site = Site::current();
  if (node.links.empty()) return site.is_own_host(node.name);
  return std::ranges::any_of(node.links,
                             [&](const auto& link) { return site.is_own_host(link.second); });
}

Connector::Connector(const cli::Call& call, Prompts prompts)
    : user_(call.value(kSshUser)),
      prompts_(prompts),
      backup_folder_(cat(kStateFolder, "/replaced/",
                         text::utc_text(std::chrono::floor<base::Milliseconds>(
                             std::chrono::system_clock::now())))) {}

Result<std::unique_ptr<Machine>> Connector::open(const corosync_conf::Node& node,
                                                 const std::vector<std::string>& server) {
  std::vector<std::string> argv = {"sh", "-c", as_root_script(), "sh"};
  argv.insert(argv.end(), server.begin(), server.end());
  if (is_this_machine(node)) return start(node.name, std::move(argv));
  for (std::string& word : argv) word = base::shell_quote(word);
  std::set<std::string> dead;
  std::vector<std::string> failures;
  for (SshRoute& route : routes_to(node)) {
    if (dead.contains(route.endpoint)) continue;
    route.words.push_back(base::join(argv, " "));
    auto session = log_in(node.name, route.words);
    if (session || session.error().code != Errc::kNotConnected) return session;
    if (is_out_of_reach(session.error())) dead.insert(route.endpoint);
    const std::string& message = session.error().message;
    if (std::ranges::count(failures, message) == 0) failures.push_back(message);
  }
  return {Errc::kNotConnected, base::join(failures, "\n")};
}

Result<std::unique_ptr<Machine>> Connector::log_in(const std::string& name,
                                                   const std::vector<std::string>& arguments) {
  const auto over_ssh = [&](std::vector<std::string> words, Prompts prompts) {
    words.insert(words.end(), {"ssh", "-T", "-oConnectTimeout=10", "-oServerAliveInterval=10"});
    if (prompts == Prompts::kNever) words.emplace_back("-oBatchMode=yes");
    if (user_) words.insert(words.end(), {"-l", *user_});
    words.insert(words.end(), arguments.begin(), arguments.end());
    return start(name, std::move(words));
  };
  const std::vector<std::string> caller = as_calling_user();
  if (caller.empty()) return over_ssh({}, prompts_);
  auto session = over_ssh(caller, Prompts::kNever);
  if (session || is_out_of_reach(session.error())) return session;
  if (auto as_root = over_ssh({}, Prompts::kNever)) return as_root;
  if (prompts_ == Prompts::kNever || session.error().code == Errc::kPermission) return session;
  return over_ssh(caller, prompts_);
}

Result<std::unique_ptr<Machine>> Connector::start(const std::string& name,
                                                  std::vector<std::string> argv) {
  auto session = Session::start(name, std::move(argv), backup_folder_);
  if (!session) return session.error();
  bool reuses = password_.has_value();
  bool has_asked = false;
  const auto password = [&]() -> Result<std::string> {
    if (std::exchange(reuses, false)) return password_.value_or("");
    if (std::exchange(has_asked, true)) return {Errc::kPermission, "sudo refused the password"};
    if (prompts_ == Prompts::kNever) {
      return {Errc::kPermission,
              "sudo needs a password there, and this command never asks for one; allow 'systole' "
              "in sudoers without a password, or let root log in"};
    }
    if (::isatty(STDIN_FILENO) == 0) {
      return {Errc::kPermission, "sudo needs a password, but there is no terminal to ask for it"};
    }
    return password_.emplace(client::ask_password(cat("Password for sudo on ", name, ": ")));
  };
  // A person may need a while to answer ssh's questions.
  const auto patience = std::chrono::seconds(prompts_ == Prompts::kNever ? 20 : 600);
  if (auto greeted = (*session)->greet(patience, password); !greeted) return greeted.error();
  return std::unique_ptr<Machine>(*std::move(session));
}

Result<std::unique_ptr<Machine>> Connector::connect(const corosync_conf::Node& node) {
  return connect(node, {"cluster", "serve"});
}

Result<std::unique_ptr<Machine>> Connector::connect(const corosync_conf::Node& node,
                                                    std::vector<std::string> arguments) {
  const bool is_local = is_this_machine(node);
  std::error_code error;
  const std::string program =
      is_local ? std::filesystem::read_symlink("/proc/self/exe", error).string() : "systole";
  arguments.insert(arguments.begin(), program);
  auto session = Site::current().open(*this, node, arguments);
  if (!session) return session;
  const Message& greeting = (*session)->greeting();
  if (greeting.size() >= 3 && greeting[0] == kProtocolName) return session;
  return {Errc::kVersion,
          cat(node.name, ": its Systole uses another protocol; run the command on that node")};
}

Result<std::unique_ptr<Machine>> Connector::connect_to_script(const std::string& host,
                                                              const std::string& script) {
  return Site::current().open(*this, {.name = host, .links = {}}, {"sh", "-c", script});
}

}  // namespace systole::crmd::machines
