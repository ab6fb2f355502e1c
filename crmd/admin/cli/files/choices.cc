// `systole files keep` and `systole files restore`.
#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include "crmd/admin/change/application.h"
#include "crmd/admin/cli/files/followers.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::files_command {
namespace {

using base::cat;

constexpr std::size_t kMostShown = 40;

/// A unit that puts settings of the machine itself into effect. A copy alone would leave the other
/// node with its old firewall until its next boot.
struct Loader {
  std::string_view unit;
  std::string_view prefixes;  ///< of its files
};
constexpr std::array<Loader, 7> kLoaders = {{
    {"nftables.service", "/etc/nftables"},
    {"netfilter-persistent.service", "/etc/iptables"},
    {"ufw.service", "/etc/ufw /etc/default/ufw"},
    {"firewalld.service", "/etc/firewalld"},
    {"systemd-modules-load.service", "/etc/modules"},
    {"systemd-sysctl.service", "/etc/sysctl."},
    {"ssh.service", "/etc/ssh/sshd_config"},
}};

/// Those that load one of the keys, and that are in use on the source.
std::vector<std::string> loaders_of(machines::Machine& source, const std::set<std::string>& keys) {
  std::vector<std::string> units;
  for (const Loader& loader : kLoaders) {
    const auto is_its = [&](const std::string& key) {
      return key.ends_with(cat(".wants/", loader.unit)) ||
             std::ranges::any_of(base::split(loader.prefixes, " "),
                                 [&](std::string_view each) { return key.starts_with(each); });
    };
    const std::string unit(loader.unit);
    if (std::ranges::any_of(keys, is_its) && machines::is_active(source, unit).value_or(false))
      units.push_back(unit);
  }
  return units;
}

base::Result<void> load_on_others(Followers& followers, const std::string& source,
                                  const std::vector<std::string>& units, machines::Runner& runner) {
  std::vector<std::string> missing;
  const auto answers = followers.ask_all({"list"}, missing);
  if (!answers) return answers.error();
  for (const Followers::Answer& each : *answers) {
    for (const std::string& unit : each.node == source ? std::vector<std::string>() : units) {
      runner.say(cat("Loading the settings of ", unit, " on ", each.node, "."));
      const auto node = followers.session(each.node);
      auto done =
          node ? (*node)->execute({{"systemctl", "reload-or-restart", unit}}) : node.error();
      if (!done) return done;
    }
  }
  return {};
}

void show(machines::Runner& runner, const std::vector<std::string>& lines) {
  for (const std::string& line : std::span(lines).first(std::min(lines.size(), kMostShown)))
    runner.say("  " + base::printable(line));
  if (lines.size() > kMostShown) runner.say(cat("  and ", lines.size() - kMostShown, " more"));
}

base::Result<void> confirm_unless_yes(const cli::Call& call, std::string_view question) {
  if (call.has(change::kYes)) return {};
  if (!call.wants_text()) return {base::Errc::kUsage, "cannot ask without text output; use --yes"};
  return change::confirm(question);
}

/// A request must fit the buffer of a socket.
base::Result<void> send_keys(Followers& followers, const std::string& node,
                             const std::set<std::string>& keys) {
  constexpr std::size_t kMostBytes = 32 << 10;
  for (auto next = keys.begin(); next != keys.end();) {
    Words words = {"keep"};
    for (std::size_t bytes = 0; next != keys.end() && bytes < kMostBytes; ++next)
      bytes += words.emplace_back(*next).size() + 2;
    if (const auto done = followers.ask(node, words); !done) return done.error();
  }
  return {};
}

/// Waits until no node differs in these keys, or until one has given up.
base::Result<void> await_copies(Followers& followers, const std::set<std::string>& keys,
                                machines::Runner& runner) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(30);
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
    std::vector<std::string> missing;
    const auto answers = followers.ask_all({"list"}, missing);
    if (!answers) return answers.error();
    std::map<std::string, model::Row> open;
    for (const Followers::Answer& answer : *answers) {
      for (const model::Row& row : answer.rows) {
        if (row[0] != "difference" || !keys.contains(row[1])) continue;
        model::Row& known = open.emplace(row[1], row).first->second;
        if (row[2] != "follows") known = row;
      }
    }
    // A node takes no version while a change of its own is settling.
    const auto is_due = [](const auto& each) {
      return each.second[2] == "follows" || each.second[2] == "recent";
    };
    const bool is_late = std::chrono::steady_clock::now() > end;
    if (std::ranges::any_of(open, is_due) && !is_late) continue;
    for (const std::string& line : missing) runner.say(line);
    for (const auto& [key, row] : open) {
      if (row[6] != "expected") return {is_late ? base::Errc::kTimeout : base::Errc::kIo, row[5]};
      runner.say(base::printable(row[5]) + ".");
    }
    runner.say(
        "Each node keeps what was replaced; see systole files history. No application was "
        "reloaded.");
    return {};
  }
}

}  // namespace

base::Result<int> keep_versions(cli::Call& call, Followers& followers, const Words& keys) {
  machines::Runner runner(call);
  const auto node = followers.name_of(call.value(kFrom).value_or(""));
  Words request = {"choose"};
  request.append_range(keys);
  const auto chosen = node ? followers.ask(*node, request) : node.error();
  if (!chosen) return chosen.error();
  if (chosen->empty()) {
    runner.say(keys.empty() ? cat("The status advises no version of ", *node, ".")
                            : "The nodes that are online do not differ in that.");
    return runner.finish();
  }
  std::set<std::string> all;
  std::vector<std::string> lines;
  for (const model::Row& row : *chosen) {
    all.insert(row[1]);
    lines.push_back(cat(row[3].empty() ? "copy    " : "delete  ", row[2]));
  }
  // The deletions are what the user must not overlook.
  std::ranges::stable_partition(lines, [](const auto& line) { return line.starts_with('d'); });
  runner.say(cat("The other nodes become like ", *node, ":"));
  show(runner, lines);
  const std::vector<std::string> loaders = loaders_of(**followers.session(*node), all);
  for (const std::string& unit : loaders) runner.say("  reload  " + unit);
  if (call.has(change::kDryRun)) return runner.finish() + 2;
  base::Result<void> done = confirm_unless_yes(call, "Change them there?");
  if (done) done = send_keys(followers, *node, all);
  if (done) done = await_copies(followers, all, runner);
  if (done && !loaders.empty()) done = load_on_others(followers, *node, loaders, runner);
  return done ? base::Result<int>(runner.finish()) : done.error();
}

base::Result<int> restore_version(cli::Call& call, Followers& followers, const std::string& key) {
  machines::Runner runner(call);
  std::vector<std::string> missing;
  const auto answers = followers.ask_all({"history", key}, missing);
  if (!answers) return answers.error();
  for (const std::string& line : missing) runner.say(line);
  std::map<std::string, const Followers::Answer*> keepers;  // by time
  for (const Followers::Answer& answer : *answers) {
    for (const model::Row& row : answer.rows) keepers[row[1]] = &answer;
  }
  if (keepers.empty()) return {base::Errc::kNotFound, cat("no change of ", key, " has followed")};
  const std::string time = call.value(kBefore).value_or(keepers.rbegin()->first);
  if (!keepers.contains(time)) {
    return {base::Errc::kNotFound,
            cat("no change of ", key, " has followed at '", time, "'; see systole files history")};
  }
  const Followers::Answer& keeper = *keepers[time];
  std::map<std::string, std::string> changes;
  for (const model::Row& row : keeper.rows) {
    if (row[1] >= time) changes[row[2]] = row[4];
  }
  std::vector<std::string> lines;
  lines.reserve(changes.size());
  for (const auto& [name, change] : changes)
    lines.push_back(cat(change == "created" ? "delete   " : "restore  ", name));
  runner.say(cat("All nodes get the state that ", keeper.node, " had before ", time, ":"));
  show(runner, lines);
  if (call.has(change::kDryRun)) return runner.finish() + 2;
  if (auto agreed = confirm_unless_yes(call, "Change them?"); !agreed) return agreed.error();
  const auto restored = followers.ask(keeper.node, {"restore", key, time});
  if (!restored) return restored.error();
  std::set<std::string> keys;
  for (const model::Row& row : *restored) keys.insert(row[1]);
  if (auto done = await_copies(followers, keys, runner); !done) return done.error();
  return runner.finish();
}

}  // namespace systole::crmd::files_command
