#include "crmd/admin/mirrors/drbd.h"

#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/core/driver.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

machines::Job agent_job(const machines::Machine& node, const std::string& use,
                        std::vector<std::string> words) {
  words.insert(words.begin(), {"env", base::cat(mirror::kNodeVariable, "=", node.name()),
                               std::string(mirror::kProgramPath), use});
  return {std::move(words)};
}

}  // namespace

base::Result<DrbdState> read_drbd_state(machines::Machine& node, const std::string& name) {
  const auto shown = node.attempt({{"drbdsetup", "events2", "--now", "--statistics", name}});
  if (!shown) return shown.error();
  DrbdState state;
  for (const std::string_view word : base::split(shown->out, " \n")) {
    const std::string_view key = word.substr(0, word.find(':'));
    const std::string_view value = word.substr(word.find(':') + 1);
    // The peer's role comes later.
    if (key == "role" && state.role.empty()) state.role = value;
    if (key == "connection") state.connection = value;
    if (key == "disk") state.disk = value;
    if (key == "peer-disk") state.peer_disk = value;
    if (key == "replication") state.replication = value;
    const std::uint64_t number = base::parse_integer<std::uint64_t>(value).value_or(0);
    if (key == "size") state.size_kib = number;
    if (key == "out-of-sync") state.out_of_sync_kib = number;
  }
  return state;
}

base::Result<void> require_drbd(machines::Machine& node) {
  for (const std::string path :
       {"/usr/lib/ocf/resource.d/linbit/drbd", "/usr/lib/drbd/crm-fence-peer.sh"}) {
    const auto found = node.list(path, machines::Depth::kItself);
    if (!found) return found.error();
    if (!found->empty()) continue;
    return {base::Errc::kNoSuchFile, base::cat(node.name(), " needs the package drbd-utils")};
  }
  const auto module = node.attempt({{"modinfo", "--field", "version", "drbd"}});
  if (!module) return module.error();
  if (module->code != 0) {
    return {
        base::Errc::kNoSuchFile,
        base::cat("the kernel of ", node.name(),
                  " has no module drbd; boot a kernel that has it, such as Debian's. On Ubuntu, "
                  "install the package linux-modules-extra-$(uname -r)")};
  }
  if (!module->out.starts_with("9.")) return {};
  return {base::Errc::kUnsupported,
          base::cat(node.name(), " has DRBD ", base::trim(module->out),
                    ", but this command sets up only DRBD 8.4, which Debian's kernel has")};
}

std::string untested_driver(machines::Machine& node) {
  const std::string version = node.run({{"modinfo", "--field", "version", "drbd"}}).value_or("");
  return mirror::Driver{std::string(base::trim(version))}.untested_name();
}

base::Result<void> ask_agent(machines::Machine& node, const std::string& name,
                             std::string request) {
  return node.execute({{std::string(mirror::kProgramPath), "ask", name, std::move(request)}});
}

base::Result<std::string> ask_about_disk(machines::Machine& node, std::vector<std::string> words) {
  return node.run(agent_job(node, "disk", std::move(words)));
}

base::Result<void> tell_about_disk(machines::Machine& node, std::vector<std::string> words) {
  const auto output = ask_about_disk(node, std::move(words));
  return output ? base::Result<void>() : output.error();
}

base::Result<void> create_copy(machines::Machine& node, const std::string& name,
                               const std::string& disk) {
  base::Result<void> done = node.execute({{"modprobe", "drbd"}});
  // Otherwise the agent could put the old disk back into the file, and create-md would destroy it.
  if (done) done = tell_about_disk(node, {"reserve", name, disk});
  if (done) done = drbdadm(node, name, {"create-md", "--force"});
  return done ? tell_about_disk(node, {"claim", name, disk}) : done;
}

base::Result<void> drbdadm(machines::Machine& node, const std::string& name,
                           std::vector<std::string> words) {
  words.push_back(name);
  machines::Job job = agent_job(node, "drbdadm", std::move(words));
  // The metadata of a large disk take a while to write.
  job.timeout = std::chrono::minutes(10);
  return node.execute(job);
}

base::Result<std::string> read_generations(machines::Machine& node, const std::string& name) {
  return node.run(agent_job(node, "drbdadm", {"get-gi", name}));
}

machines::Job tunnel_job(const machines::Machine& node, std::string verb, std::string name) {
  return agent_job(node, "tunnel", {std::move(verb), std::move(name)});
}

machines::Step write_tunnel_step(machines::Machine& node, const std::string& name,
                                 const mirror::Tunnel& tunnel) {
  return machines::write_step("", node, {.path = mirror::tunnel_path(name), .mode = 0600},
                              mirror::to_text(tunnel), tunnel_job(node, "apply", name));
}

base::Result<void> remove_tunnel(machines::Machine& node, const std::string& name) {
  const auto file = node.read(mirror::tunnel_path(name));
  if (!file) return file.error();
  if (!file->has_value()) return {};
  // In one job, because a repeated command would not notice an interface without its file.
  machines::Job job = tunnel_job(node, "apply", name);
  job.argv.insert(job.argv.begin(), {"sh", "-ec", R"(rm -f "$0"; sync "${0%/*}"; exec "$@")",
                                     mirror::tunnel_path(name)});
  return node.execute(job);
}

base::Result<void> bring_up(machines::Machine& node, const std::string& name) {
  const auto tunnel = node.read(mirror::tunnel_path(name));
  base::Result<void> done = tunnel ? node.execute({{"modprobe", "drbd"}}) : tunnel.error();
  if (done && tunnel->has_value()) done = node.execute(tunnel_job(node, "apply", name));
  if (done) done = tell_about_disk(node, {"find", name});
  return done ? drbdadm(node, name, {"adjust"}) : done;
}

base::Result<void> await_connection(machines::Machine& node, const std::string& name) {
  return machines::retry(std::chrono::seconds(40), [&]() -> base::Result<void> {
    const auto state = read_drbd_state(node, name);
    if (!state) return state.error();
    if (state->is_established()) return {};
    return {base::Errc::kUnreachable,
            base::cat("DRBD on ", node.name(), " does not connect to its peer (", state->connection,
                      "). Open the port of ", resource_path(name),
                      " in both firewalls, and see dmesg")};
  });
}

base::Result<void> write_resource_file(machines::Machine& node, const std::string& name,
                                       const std::string& text) {
  const auto written = node.update({.path = resource_path(name), .mode = 0600}, text);
  return written ? base::Result<void>() : written.error();
}

}  // namespace systole::crmd::mirrors
