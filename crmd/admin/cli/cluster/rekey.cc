// systole cluster rekey.

#include "crmd/admin/cli/cluster/actions.h"
#include "crmd/admin/fences/witness_paths.h"
#include "crmd/admin/machines/corosync_key.h"
#include "crmd/admin/machines/running_cluster.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

base::Result<void> require_key_file(machines::ConfSection conf) {
  const machines::ConfSection& totem = conf.section("totem");
  const std::string_view hash = totem.value("crypto_hash");
  if (hash == "none" || (hash.empty() && totem.value("secauth") != "on")) {
    return {base::Errc::kUnsupported,
            "this cluster uses no key; see crypto_hash in corosync.conf(5)"};
  }
  if (totem.value("key").empty() || !totem.value("keyfile").empty()) return {};
  return {base::Errc::kUnsupported,
          "the key is written in corosync.conf, but this command replaces only a key file"};
}

/// An interrupted run must be finished in any case, and a stopped cluster has nothing to lose.
base::Result<void> require_sound_witness(machines::Machine& own) {
  const auto is_resumed = machines::has_unloaded_key(own);
  if (!is_resumed) return is_resumed.error();
  const auto seen = machines::observe(own);
  if (*is_resumed || !seen) return {};
  std::string trouble = fences::witness_objection(seen->cib.document.root());
  if (trouble.empty()) return {};
  return {base::Errc::kBusy, std::move(trouble)};
}

}  // namespace

base::Result<int> rekey(const Invocation& invocation) {
  if (!invocation.words.empty())
    return {base::Errc::kUsage, "'rekey' takes no node; all nodes get the new key"};
  auto cluster = machines::RunningCluster::open(invocation.call);
  const auto usable = cluster ? require_key_file(cluster->conf()) : cluster.error();
  const auto all = usable ? cluster->sessions() : usable.error();
  const auto same = all ? machines::expect_same_conf(*all) : all.error();
  const auto safe = same ? require_sound_witness(*all->back()) : same.error();
  const auto key = safe ? machines::make_key() : safe.error();
  if (!key) return key.error();
  machines::Steps writes;
  writes.reserve(all->size());
  for (machines::Machine* node : *all) {
    writes.push_back(
        machines::write_step(base::cat("Writing the new key on ", node->name(), "."), *node,
                             {.path = machines::key_path(cluster->conf()), .mode = 0400}, *key));
  }
  machines::Runner& runner = invocation.runner;
  if (auto done = runner.run(machines::key_rollout(*all, std::move(writes))); !done)
    return done.error();
  runner.say("All nodes have the new key. Earlier backups have the old one, so make a new backup.");
  return runner.finish();
}

}  // namespace systole::crmd::cluster_command
