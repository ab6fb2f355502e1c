#include "crmd/admin/machines/corosync_key.h"

#include <sys/random.h>
#include <cerrno>
#include "crmd/admin/machines/running_cluster.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

/// As corosync-keygen makes it. getrandom() never returns less of up to this many bytes.
constexpr std::size_t kKeySize = 256;

/// An empty file. It is needed because Corosync does not tell which key it uses.
std::string unloaded_key_mark() {
  return base::cat(kStateFolder, "/key-not-loaded-1");
}

base::Result<Steps> plan_key_reload(const std::vector<Machine*>& nodes) {
  const auto running = nodes_with(nodes, "corosync", true);
  const auto same = running ? expect_same_conf(*running) : running.error();
  if (!same) return same.error();
  Steps steps;
  steps.reserve(running->size());
  // One reload reaches all members, but a node that runs with another key is no member. There is no
  // way back, because the previous files may differ from each other.
  for (Machine* node : *running) {
    steps.push_back(
        {.description = steps.empty() ? "Reloading Corosync, so that it uses the new key." : "",
         .run = [node] { return reload_corosync(*node); }});
  }
  return steps;
}

}  // namespace

base::Result<std::string> make_key() {
  std::string key(kKeySize, '\0');
  if (::getrandom(key.data(), key.size(), 0) != std::ssize(key))
    return process::system_error("make a key", errno);
  return key;
}

std::string key_path(ConfSection conf) {
  const std::string_view path = conf.section("totem").value("keyfile");
  return path.empty() ? kKeyPath : std::string(path);
}

Steps key_rollout(const std::vector<Machine*>& nodes, Steps writes) {
  Steps steps = {write_step("", *nodes.back(), {unloaded_key_mark()}, "")};
  append(steps, std::move(writes));
  steps.push_back({.plan = [nodes] { return plan_key_reload(nodes); }});
  steps.push_back(job_step("", *nodes.back(), {{"rm", "-f", "--", unloaded_key_mark()}}));
  return steps;
}

base::Result<bool> has_unloaded_key(Machine& own) {
  const auto mark = own.read(unloaded_key_mark());
  if (!mark) return mark.error();
  return mark->has_value();
}

}  // namespace systole::crmd::machines
