#include "crmd/machines/conf_rollout.h"

#include <algorithm>

#include "crmd/machines/retry.h"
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

struct ReplacedConf {
  Machine* node;
  std::string text;
};

/// Whether Corosync on `node` runs with the timeouts and the nodes of `wanted`.
Result<void> expect_loaded(Machine& node, const corosync_conf::Settings& wanted) {
  const auto keys = node.run({{"corosync-cmapctl", "runtime.config.totem.", "nodelist.node."}});
  if (!keys) return keys.error();
  const std::vector<std::string_view> lines = base::split(*keys, "\n");
  const auto is_node = [](std::string_view line) { return line.find(".nodeid ") != line.npos; };
  const auto has = [&](std::string_view key, base::Milliseconds value) {
    return std::ranges::count(lines, cat("runtime.config.totem.", key, " (u32) = ", value.count()));
  };
  if (has("token", wanted.token) > 0 && has("consensus", wanted.consensus) > 0 &&
      std::ranges::count_if(lines, is_node) == std::ssize(wanted.nodes)) {
    return {};
  }
  return {Errc::kInternal, cat(node.name(),
                               ": Corosync has not loaded the new corosync.conf; run "
                               "there: journalctl -u corosync")};
}

Result<void> write_and_reload(const std::string& text, const std::vector<Machine*>& nodes,
                              Runner& runner, std::vector<ReplacedConf>& replaced) {
  const auto wanted = corosync_conf::parse(text);
  if (!wanted) return wanted.error();
  bool is_loaded = true;
  for (Machine* node : nodes) {
    const auto present = node->read(kConfPath);
    if (!present) return present.error();
    is_loaded = is_loaded && *present == text && expect_loaded(*node, *wanted);
    if (*present == text) continue;
    runner.change(cat("Writing corosync.conf on ", node->name(), "."));
    if (auto written = node->write({kConfPath}, text); !written) return written;
    if (present->has_value()) replaced.push_back({node, present->value_or("")});
  }
  if (is_loaded) return {};
  runner.change("Reloading Corosync on all nodes.");
  if (auto done = nodes.back()->run({{"corosync-cfgtool", "-R"}}); !done) return done.error();
  for (Machine* node : nodes) {
    auto loaded = retry(std::chrono::seconds(10), [&] { return expect_loaded(*node, *wanted); });
    if (!loaded) return loaded;
  }
  return {};
}

/// Returns the outcome, as lines to append to an error.
std::string restore_confs(const std::vector<ReplacedConf>& replaced, Machine& reloader,
                          Runner& runner) {
  std::string failures;
  for (const auto& [node, text] : replaced) {
    runner.change(cat("Restoring corosync.conf on ", node->name(), "."));
    if (auto written = node->write({kConfPath}, text); !written) {
      failures += cat("\nThe previous corosync.conf could not be restored from ",
                      node->backup_folder(), " on ", written.error().message);
    }
  }
  if (!failures.empty()) return failures;
  // Some nodes may have loaded the new file.
  if (reloader.run({{"corosync-cfgtool", "-R"}}))
    return "\nThe previous corosync.conf is restored.";
  return "\nThe previous corosync.conf is restored, but Corosync does not reload that either. "
         "First fix the cause; see journalctl -u corosync.";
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

Result<void> roll_out_conf(const std::string& text, const std::vector<Machine*>& nodes,
                           Runner& runner) {
  std::vector<ReplacedConf> replaced;
  Result<void> done = write_and_reload(text, nodes, runner, replaced);
  if (done || replaced.empty()) return done;
  return {done.error().code, done.error().message + restore_confs(replaced, *nodes.back(), runner)};
}

}  // namespace systole::crmd::machines
