#include "crmd/admin/machines/ssh_routes.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>
#include <algorithm>
#include "crmd/admin/machines/foreground.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::machines {
namespace {

/// The name under which known_hosts has the key.
std::string host_key_name(SshSettings settings) {
  if (settings.contains("hostkeyalias")) return settings["hostkeyalias"];
  if (settings["port"] == "22" || settings["port"].empty()) return settings["hostname"];
  return base::cat("[", settings["hostname"], "]:", settings["port"]);
}

}  // namespace

SshSettings read_ssh_settings(std::vector<std::string> prefix,
                              const std::vector<std::string>& words) {
  prefix.insert(prefix.end(), {"ssh", "-G"});
  prefix.insert(prefix.end(), words.begin(), words.end());
  const process::UniqueFd output(::memfd_create("ssh-settings", MFD_CLOEXEC));
  const process::UniqueFd null(::open("/dev/null", O_RDWR | O_CLOEXEC));
  if (!output || !null) return {};
  const auto pid =
      spawn_in_foreground(std::move(prefix), {null.get(), output.get(), null.get()}, "/");
  if (!pid || wait_for_exit(*pid) != 0) return {};
  ::lseek(output.get(), 0, SEEK_SET);
  const std::string text = process::read_all(output.get(), "ssh").value_or("");
  SshSettings settings;
  for (const std::string_view line : base::split(text, "\n")) {
    const std::size_t space = line.find(' ');
    settings[std::string(line.substr(0, space))] += line.substr(space + 1);
  }
  // These two repeat the destination, and so would make all settings differ.
  settings.erase("host");
  settings.erase("controlpath");
  return settings;
}

std::vector<SshRoute> ssh_routes(
    const corosync_conf::Node& node, const std::vector<std::string>& resolved,
    const std::function<SshSettings(const std::vector<std::string>&)>& settings_for) {
  std::vector<SshRoute> routes;
  std::string key_name;
  const auto add = [&](const std::vector<std::string>& words) {
    if (std::ranges::count(routes, words, &SshRoute::words) > 0) return;
    SshSettings used = settings_for(words);
    if (routes.empty()) key_name = host_key_name(used);
    used.try_emplace("hostname", words.back());
    routes.push_back({words, base::cat(used["hostname"], " ", used["port"], " ", used["proxyjump"],
                                       used["proxycommand"])});
  };
  SshSettings named = settings_for({"--", node.name});
  const bool has_settings =
      named != settings_for({"-oHostName=" + node.name, "--", "unnamed.invalid"});
  const bool is_redirected =
      has_settings && (named.contains("proxyjump") || named.contains("proxycommand") ||
                       !base::equal_ignoring_case(named["hostname"], node.name));
  const bool name_is_a_link = std::ranges::any_of(
      node.links, [&](const auto& link) { return std::ranges::count(resolved, link.second) > 0; });
  if (node.links.empty() || name_is_a_link || is_redirected) add({"--", node.name});
  // The settings may be for a name that leads to another network, under which its key is known.
  const bool tries_name_as_key = routes.empty() && has_settings;
  if (tries_name_as_key) key_name = host_key_name(named);
  for (const auto& [link, address] : node.links) {
    const bool is_tried = !is_redirected && std::ranges::count(resolved, address) > 0;
    if (is_tried) continue;
    std::vector<std::string> words = {"--", address};
    if (has_settings) words = {"-oHostName=" + address, "--", node.name};
    // The user has probably never logged in over a spare link, but the machine's key is the same.
    std::vector<std::string> aliased = words;
    aliased.insert(aliased.begin(), "-oHostKeyAlias=" + key_name);
    if (!key_name.empty()) add(aliased);
    add(words);
    add({"--", address});
  }
  return routes;
}

}  // namespace systole::crmd::machines
