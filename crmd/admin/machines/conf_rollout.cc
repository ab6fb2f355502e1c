#include "crmd/admin/machines/conf_rollout.h"

#include <algorithm>

#include <memory>
#include "crmd/admin/machines/corosync_key.h"
#include "crmd/admin/machines/retry.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// Without this, each test would put "Corosync Cluster Engine exiting" into the node's log.
constexpr std::string_view kLogToStderr =
    "\nlogging {\nto_syslog: no\nto_logfile: no\nto_stderr: yes\ntimestamp: off\n}\n";

/// Whether the output of corosync-cmapctl has exactly the links of `wanted`.
bool has_links(const std::vector<std::string_view>& lines, const corosync_conf::Settings& wanted) {
  std::vector<std::string> loaded;
  for (const std::string_view line : lines) {
    const std::size_t key = line.find(".ring");
    if (key < line.find(' ')) loaded.emplace_back(line.substr(key));
  }
  std::vector<std::string> expected;
  for (const corosync_conf::Node& node : wanted.nodes) {
    for (const auto& [link, address] : node.links)
      expected.push_back(cat(".ring", link, "_addr (str) = ", address));
  }
  return std::ranges::is_permutation(loaded, expected);
}

/// Whether Corosync on `node` runs with the timeouts, nodes and links of `wanted`.
Result<void> expect_loaded(Machine& node, const corosync_conf::Settings& wanted) {
  const auto keys = node.run({{"corosync-cmapctl", "runtime.config.totem.", "nodelist.node."}});
  if (!keys) return keys.error();
  const std::vector<std::string_view> lines = base::split(*keys, "\n");
  const auto is_node = [](std::string_view line) { return line.find(".nodeid ") != line.npos; };
  const auto has = [&](std::string_view key, base::Milliseconds value) {
    return std::ranges::count(lines, cat("runtime.config.totem.", key, " (u32) = ", value.count()));
  };
  if (has("token", wanted.token) > 0 && has("consensus", wanted.consensus) > 0 &&
      std::ranges::count_if(lines, is_node) == std::ssize(wanted.nodes) &&
      has_links(lines, wanted)) {
    return {};
  }
  return {Errc::kInternal, cat(node.name(),
                               ": Corosync has not loaded the new corosync.conf; run "
                               "there: journalctl -u corosync")};
}

Result<void> reload_conf(const std::vector<Machine*>& nodes,
                         const corosync_conf::Settings& wanted) {
  Result<void> done = reload_corosync(*nodes.back());
  for (Machine* node : nodes) {
    if (done) done = retry(std::chrono::seconds(10), [&] { return expect_loaded(*node, wanted); });
  }
  return done;
}

/// A reload of files that differ could split the cluster.
Result<void> reload_restored_conf(const std::vector<Machine*>& nodes) {
  if (auto same = expect_same_conf(nodes); !same) return same;
  if (reload_corosync(*nodes.back())) return {};
  return {Errc::kInternal,
          "the previous corosync.conf is restored, but Corosync does not reload that either. First "
          "fix the cause; see journalctl -u corosync."};
}

Result<Steps> plan_rollout(const std::string& text, const std::vector<Machine*>& nodes) {
  const auto wanted = corosync_conf::parse(text);
  if (!wanted) return wanted.error();
  const auto has_reloaded = std::make_shared<bool>(false);
  Steps steps = {closing_take_back(
      [=] { return *has_reloaded ? reload_restored_conf(nodes) : Result<void>(); })};
  bool is_loaded = true;
  for (Machine* node : nodes) {
    const auto present = node->read(kConfPath);
    if (!present) return present.error();
    is_loaded = is_loaded && *present == text && expect_loaded(*node, *wanted);
    steps.push_back(
        write_step(cat("Writing corosync.conf on ", node->name(), "."), *node, {kConfPath}, text));
  }
  if (is_loaded) return Steps();
  // A reload also reads the key, which may then differ between the nodes.
  const auto is_rekeying = has_unloaded_key(*nodes.back());
  if (!is_rekeying) return is_rekeying.error();
  if (*is_rekeying)
    return {Errc::kBusy,
            "a change of Corosync's key is incomplete; first run: systole cluster rekey"};
  const auto reload = [=] {
    *has_reloaded = true;
    return reload_conf(nodes, *wanted);
  };
  steps.push_back({.description = "Reloading Corosync on all nodes.",
                   .run = reload,
                   .take_back = nothing_to_take_back});
  return steps;
}

}  // namespace

Result<std::optional<std::string>> conf_refusal(Machine& node, const std::string& text) {
  // A job's input need not be a pipe, and /dev/stdin cannot be opened for a socket.
  const auto test =
      node.attempt({{"sh", "-c", "cat | corosync -t -c /dev/stdin 2>&1"}, cat(text, kLogToStderr)});
  if (!test) return test.error();
  if (test->code == 0) return std::optional<std::string>();
  std::vector<std::string> reasons;
  for (const std::string_view line : base::split(test->out, "\n")) {
    if (line.find("Engine exiting") != line.npos) continue;
    const std::size_t prefix = line.find("] ");
    reasons.emplace_back(prefix == line.npos ? line : line.substr(prefix + 2));
  }
  return std::optional(reasons.empty() ? cat("'corosync -t' exited with ", test->code)
                                       : base::join(reasons, " "));
}

Result<void> test_new_conf(Machine& node, const std::string& text) {
  const auto refusal = conf_refusal(node, text);
  if (!refusal) return refusal.error();
  if (!refusal->has_value()) return {};
  return {Errc::kInvalidArgument,
          cat(node.name(), ": Corosync refuses the new corosync.conf: ", refusal->value_or(""))};
}

Result<void> reload_corosync(Machine& node) {
  const Job job{{"corosync-cfgtool", "-R"}};
  auto result = node.attempt(job);
  // The tool of Corosync 3.1.9 prints the error, but exits with 0.
  if (result && result->code == 0 && result->err.find("Could not reload") != std::string::npos) {
    return {Errc::kInternal, cat(node.name(), ": corosync-cfgtool -R: ", last_lines(result->err))};
  }
  const auto output = node.output_of(job, std::move(result));
  return output ? Result<void>() : output.error();
}

Result<void> expect_same_conf(const std::vector<Machine*>& nodes) {
  for (std::size_t i = 1; i < nodes.size(); ++i) {
    const auto first = nodes.front()->read(kConfPath);
    const auto other = first ? nodes[i]->read(kConfPath) : first;
    if (!other) return other.error();
    if (*other == *first) continue;
    return {Errc::kUnsafe,
            cat("Corosync cannot be reloaded, because corosync.conf differs between ",
                nodes.front()->name(), " and ", nodes[i]->name(), "; see systole sync --dry-run ",
                kConfPath)};
  }
  return {};
}

Step conf_rollout(const std::string& text, const std::vector<Machine*>& nodes) {
  return {.plan = [=] { return plan_rollout(text, nodes); }};
}

}  // namespace systole::crmd::machines
