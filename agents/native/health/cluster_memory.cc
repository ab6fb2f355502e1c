#include "agents/native/health/cluster_memory.h"

#include <algorithm>

#include "lib/base/fnv.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::health {
namespace {

/// The highest number in the values that begin with `prefix`, in a tool's output.
std::optional<std::int64_t> highest_value(std::string_view text, std::string_view prefix) {
  const std::string key = base::cat("value=\"", prefix);
  std::optional<std::int64_t> highest;
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key)) {
    text.remove_prefix(at + key.size());
    if (const auto number = base::parse_integer<std::uint32_t>(text.substr(0, text.find('"'))))
      highest = std::max<std::int64_t>(highest.value_or(0), *number);
  }
  return highest;
}

}  // namespace

std::optional<base::Milliseconds> ClusterMemory::read() {
  const auto limit = highest_value(
      run_tool({"attrd_updater", "--name", name(), "--query", "--all"}).out, value_prefix());
  return limit ? std::optional(base::Milliseconds(*limit)) : std::nullopt;
}

void ClusterMemory::write(base::Milliseconds limit) {
  if (read() == limit) return;
  // Each line has the id, the name and the state of a node.
  const std::string nodes = run_tool({"crm_node", "--list"}).out;
  for (const std::string_view line : base::split(nodes, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() > 1) update(limit, {"--node", std::string(words[1])});
  }
}

void ClusterMemory::copy_to_this_node() {
  if (const auto limit = read()) update(*limit, {});
}

bool ClusterMemory::has_failure_after(std::int64_t time) {
  const command::Answer pairs = run_tool(
      {"cibadmin", "--query", "--xpath", "//status//nvpair[starts-with(@name,'last-failure-')]"});
  return highest_value(pairs.out, "").value_or(0) > time;
}

command::Answer ClusterMemory::run_tool(std::vector<std::string> argv) {
  // The agent may be run by hand, or by a test.
  if (call_.meta("on_node").empty()) return {};
  const std::string_view folder = call_.variable("HA_SBIN_DIR");
  argv.front() = base::cat(folder.empty() ? "/usr/sbin" : folder, "/", argv.front());
  return shell_.run_program(std::move(argv));
}

void ClusterMemory::update(base::Milliseconds limit, std::vector<std::string> more) {
  more.insert(more.begin(), {"attrd_updater", "--private", "--name", name(), "--update",
                             base::cat(value_prefix(), limit.count())});
  if (const command::Answer answer = run_tool(std::move(more)); !answer.succeeded())
    base::log(base::LogLevel::kWarning, answer.failure("attrd_updater").reason, ", ignoring");
}

std::string ClusterMemory::name() const {
  return base::cat("systole-check-1-", call_.instance());
}

/// The URL itself may contain a token.
std::string ClusterMemory::value_prefix() const {
  return base::cat(base::fnv1a(call_.text("url")) % 1'000'000'000, ":");
}

}  // namespace systole::health
