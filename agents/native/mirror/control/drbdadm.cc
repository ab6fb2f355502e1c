#include "agents/native/mirror/control/drbdadm.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/private_text.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/run_lock.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

/// drbdadm notes there with which configuration it has created each resource and each device.
constexpr std::string_view kDrbdRegistry = "/run/drbd";
constexpr std::chrono::seconds kSyntaxCheckTimeout{10};

std::string private_path(const std::string& mirror) {
  return run_path(mirror, "conf");
}

bool has_private_file(const std::string& mirror) {
  return access(private_path(mirror).c_str(), F_OK) == 0;
}

base::Error invalid_file(const std::string& mirror, std::string_view reason) {
  return {base::Errc::kUnsupported, base::cat(resource_path(mirror), " is invalid: ", reason)};
}

base::Result<void> check_syntax(const std::string& mirror, const std::string& text) {
  // Without the module, drbdadm expects another syntax, and no mirror runs.
  if (!is_module_loaded()) return {};
  process::Command command = tool_command({"drbdadm", "--config-file", "-", "sh-dev", mirror});
  command.input = text;
  const auto outcome = process::run(command, {.timeout = kSyntaxCheckTimeout});
  if (!outcome) return outcome.error();
  if (output_of(command, *outcome)) return {};
  return invalid_file(mirror, base::trim(outcome->err.text()));
}

base::Result<void> point_link(const std::string& name, const std::string& target) {
  const std::string link = base::cat(kDrbdRegistry, "/", name);
  std::error_code error;
  if (std::filesystem::read_symlink(link, error) == target) return {};
  // The kernel can call a handler at any moment, so the link must never be missing.
  const std::string next = base::cat(link, ".", getpid());
  std::filesystem::create_directory(kDrbdRegistry, error);
  if (symlink(target.c_str(), next.c_str()) == 0 && rename(next.c_str(), link.c_str()) == 0)
    return {};
  return process::system_error("create " + link, errno);
}

}  // namespace

std::string own_node(const std::string& mirror) {
  for (const char* variable : {kNodeVariable, "OCF_RESKEY_CRM_meta_on_node"}) {
    if (const char* name = std::getenv(variable); name != nullptr && *name != '\0') return name;
  }
  if (const auto settings = read_settings(mirror)) return settings->node;
  utsname host{};
  uname(&host);
  return host.nodename;
}

base::Result<void> update_private_file(const std::string& mirror) {
  // Otherwise a slow process could bring back the name of a disk that another has corrected.
  const auto lock = lock_run_file(mirror, "conf-lock");
  if (!lock) return lock.error();
  const std::string path = private_path(mirror);
  const std::string text = process::read_file(resource_path(mirror)).value_or("");
  if (!has_own_handler(text, mirror)) {
    if (!has_private_file(mirror) || !read_settings(mirror)) return native::remove_file(path);
    return invalid_file(mirror, "it does not define the mirror with the agent's handler");
  }
  const std::string wanted = private_text(text, mirror, own_node(mirror));
  if (process::read_file(path).value_or("") == wanted) return {};
  if (auto valid = check_syntax(mirror, wanted); !valid) return valid;
  const base::Result<void> written = process::replace_file(path, wanted, {.mode = 0600});
  if (written) return {};
  // A full /run must not stop the mirror. drbdadm then reads its usual configuration.
  base::log(base::LogLevel::kWarning, written.error().message, ", ignoring");
  return native::remove_file(path);
}

base::Result<void> register_private_file(const std::string& mirror, std::int64_t minor) {
  if (!has_private_file(mirror)) return {};
  const std::string path = private_path(mirror);
  const base::Result<void> done = point_link(base::cat("drbd-resource-", mirror, ".conf"), path);
  return done ? point_link(base::cat("drbd-minor-", minor, ".conf"), path) : done;
}

process::Command drbdadm_command(const std::string& mirror, std::vector<std::string> words) {
  if (has_private_file(mirror))
    words.insert(words.begin(), {"--config-file", private_path(mirror)});
  words.insert(words.begin(), "drbdadm");
  return tool_command(std::move(words));
}

base::Result<std::string> run_drbdadm(const std::string& mirror, std::vector<std::string> words,
                                      base::Milliseconds timeout) {
  if (auto updated = update_private_file(mirror); !updated) return updated.error();
  return run_tool(drbdadm_command(mirror, std::move(words)).argv, timeout);
}

int run_drbdadm_command(const std::vector<std::string>& words) {
  const std::string mirror = words.back().substr(0, words.back().find('/'));
  // The caller limits the time, because the metadata of a large disk take minutes to write.
  const base::Result<std::string> output =
      is_mirror_name(mirror)
          ? run_drbdadm(mirror, words, base::Milliseconds(0))
          : base::Error{base::Errc::kUsage, "the last argument must be the name of a mirror"};
  std::fputs(output ? output->c_str() : (output.error().message + "\n").c_str(),
             output ? stdout : stderr);
  return output ? 0 : 1;
}

}  // namespace systole::mirror
