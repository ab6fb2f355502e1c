#include "crmd/admin/mirrors/readdress.h"

#include <filesystem>
#include <list>
#include <map>
#include <set>
#include "agents/native/mirror/control/resource_text.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// The standby leaves first, so that the primary knows that its peer is outdated, and keeps
/// writing.
base::Result<void> reconnect_mirror(const std::string& name,
                                    const std::vector<machines::Machine*>& nodes) {
  std::vector<machines::Machine*> running;
  std::list<RepairPause> pauses;
  for (machines::Machine* node : nodes) {
    const auto state = read_drbd_state(*node, name);
    if (!state) return state.error();
    if (state->role.empty()) continue;
    running.insert(state->role == "Primary" ? running.end() : running.begin(), node);
    pauses.emplace_back(*node, name);
  }
  for (machines::Machine* node : running) {
    if (auto done = bring_up(*node, name); !done) return done;
  }
  return running.size() < 2 ? base::Result<void>() : await_connection(*running.front(), name);
}

/// The step comes before all others, so that DRBD never uses a new address without the tunnel.
base::Result<void> move_tunnel(machines::Machine& node, const std::string& name,
                               const std::map<std::string, std::string>& changes,
                               machines::Steps& steps) {
  const auto file = node.read(mirror::tunnel_path(name));
  if (!file) return file.error();
  std::optional<mirror::Tunnel> tunnel = mirror::parse_tunnel(file->value_or(""));
  if (!tunnel) return {};
  for (mirror::TunnelEnd& end : tunnel->ends) {
    if (changes.contains(end.address)) end.address = changes.at(end.address);
  }
  steps.insert(steps.begin(), write_tunnel_step(node, name, *tunnel));
  return {};
}

}  // namespace

base::Result<machines::Steps> plan_new_addresses(const std::vector<machines::Machine*>& nodes,
                                                 const std::map<std::string, std::string>& changes,
                                                 OldAddresses old, const std::string& only) {
  machines::Steps steps;
  std::map<std::string, std::set<std::string>> new_addresses;  // by mirror
  std::map<std::string, std::vector<machines::Machine*>> ends;
  for (machines::Machine* node : nodes) {
    const auto files = node->list("/etc/drbd.d", machines::Depth::kTree);
    if (!files) return files.error();
    for (const machines::FileInfo& file : *files) {
      const std::string name = std::filesystem::path(file.path).stem();
      if (file.path != resource_path(name) || file.kind != machines::FileInfo::Kind::kFile ||
          (!only.empty() && name != only))
        continue;
      const auto present = node->read(file.path);
      if (!present) return present.error();
      std::string text = present->value_or("");
      std::set<std::string> found;
      for (const auto& [from, to] : changes) {
        text = with_address(std::move(text), from, to);
        if (has_address(text, to)) found.insert(to);
      }
      if (found.empty()) continue;
      new_addresses[name].merge(found);
      const auto moved = old == OldAddresses::kGo ? move_tunnel(*node, name, changes, steps)
                                                  : base::Result<void>();
      if (!moved) return moved.error();
      steps.push_back(machines::write_step(
          base::cat("Writing ", file.path, " on ", node->name(), "."), *node, file, text));
      if (!disk_in(text, node->name()).empty()) ends[name].push_back(node);
    }
  }
  for (const auto& mirror : ends) {
    const std::set<std::string>& over = new_addresses[mirror.first];
    const auto reconnect = [mirror] { return reconnect_mirror(mirror.first, mirror.second); };
    steps.push_back({.description = base::cat("Connecting the mirror ", mirror.first, " over ",
                                              base::join({over.begin(), over.end()}, " and "), "."),
                     .run = reconnect});
    if (old == OldAddresses::kGo) continue;
    steps.back().take_back = machines::nothing_to_take_back;
    steps.insert(steps.begin(), machines::closing_take_back(reconnect));
  }
  return steps;
}

}  // namespace systole::crmd::mirrors
