#include <optional>
#include <set>
#include <utility>

#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"
#include "lib/corosync_conf/serving_heuristic.h"

namespace systole::corosync_conf {
namespace {

using base::cat;
using base::Milliseconds;

constexpr std::uint32_t kLinks = 8;
constexpr Milliseconds kTokenCoefficient{650};
constexpr std::string_view kNodePrefix = "nodelist.node.";

/// Typed access to the keys. It keeps the first error, so that callers read like a table.
class KeyReader {
 public:
  explicit KeyReader(const Keys& keys) : keys_(keys) {}

  const Keys& keys() const { return keys_; }
  const std::optional<base::Error>& error() const { return error_; }

  std::string text(std::string_view key, std::string_view fallback = {}) const {
    const auto found = keys_.find(key);
    return found == keys_.end() ? std::string(fallback) : found->second.text;
  }

  std::uint32_t number(std::string_view key, std::uint32_t fallback) {
    const auto found = keys_.find(key);
    if (found == keys_.end()) return fallback;
    std::string_view digits = found->second.text;
    if (digits.starts_with('+')) digits.remove_prefix(1);
    const auto value = base::parse_integer<std::uint32_t>(digits);
    if (!value) refuse(key, "a whole number");
    return value.value_or(fallback);
  }

  bool flag(std::string_view key, bool fallback) { return number(key, fallback ? 1 : 0) != 0; }

  Milliseconds time(std::string_view key, Milliseconds fallback) {
    return keys_.contains(key) ? Milliseconds(number(key, 0)) : fallback;
  }

  /// REQUIRES: `key` exists.
  void refuse(std::string_view key, std::string_view expected) {
    const Value& value = keys_.find(key)->second;
    fail(cat(value.line > 0 ? cat("line ", value.line, ": ") : "", key, " must be ", expected,
             ", not '", value.text, "'"));
  }

  void fail(std::string message) {
    if (!error_) error_ = base::Error{base::Errc::kInvalidArgument, std::move(message)};
  }

 private:
  const Keys& keys_;
  std::optional<base::Error> error_;
};

std::set<std::uint32_t> node_positions(const Keys& keys) {
  std::set<std::uint32_t> positions;
  for (const auto& entry : keys) {
    if (!entry.first.starts_with(kNodePrefix)) continue;
    const std::string_view rest = std::string_view(entry.first).substr(kNodePrefix.size());
    const auto position = base::parse_integer<std::uint32_t>(rest.substr(0, rest.find('.')));
    if (position) positions.insert(*position);
  }
  return positions;
}

std::vector<Node> read_nodes(KeyReader& in) {
  std::vector<Node> nodes;
  std::set<std::uint32_t> ids;
  for (const std::uint32_t position : node_positions(in.keys())) {
    const std::string prefix = cat(kNodePrefix, position, ".");
    Node node;
    node.id = in.number(prefix + "nodeid", 0);
    if (node.id != 0 && !ids.insert(node.id).second) in.refuse(prefix + "nodeid", "unique");
    node.votes = in.number(prefix + "quorum_votes", 1);
    for (std::uint32_t link = 0; link < kLinks; ++link) {
      std::string address = in.text(cat(prefix, "ring", link, "_addr"));
      if (!address.empty()) node.links.emplace(link, std::move(address));
    }
    if (node.links.empty()) {
      in.fail(cat("node ", position + 1, " of the nodelist has no address (ring0_addr)"));
      continue;
    }
    node.name = in.text(prefix + "name", node.links.begin()->second);
    nodes.push_back(std::move(node));
  }
  return nodes;
}

TieBreaker read_tie_breaker(KeyReader& in, std::string_view key) {
  const std::string text = in.text(key, "lowest");
  TieBreaker breaker;
  if (text == "lowest") return breaker;
  breaker.kind = text == "highest" ? TieBreaker::Kind::kHighest : TieBreaker::Kind::kListed;
  if (text == "highest") return breaker;
  const auto words = base::split(text, " \t");
  for (const std::string_view word : words) {
    if (const auto id = base::parse_integer<std::uint32_t>(word)) breaker.nodes.push_back(*id);
  }
  if (words.empty() || breaker.nodes.size() != words.size()) {
    in.refuse(key, "'lowest', 'highest' or node ids");
  }
  return breaker;
}

std::optional<QuorumDevice> read_device(KeyReader& in, std::uint32_t node_votes) {
  QuorumDevice device;
  device.model = in.text("quorum.device.model");
  if (device.model.empty()) return std::nullopt;
  device.host = in.text("quorum.device.net.host");
  device.algorithm = in.text("quorum.device.net.algorithm", device.algorithm);
  device.votes = in.number("quorum.device.votes", node_votes > 0 ? node_votes - 1 : 0);
  device.tie_breaker = read_tie_breaker(in, "quorum.device.net.tie_breaker");
  device.timeout = in.time("quorum.device.timeout", device.timeout);
  device.sync_timeout = in.time("quorum.device.sync_timeout", device.sync_timeout);
  device.heuristics = in.text("quorum.device.heuristics.mode", "off") != "off";
  device.prefers_serving = device.heuristics && in.text(base::cat("quorum.device.heuristics.",
                                                                  kServingKey)) == kServingCommand;
  return device;
}

// Corosync takes a timeout of zero for "use the default".
void read_timeouts(KeyReader& in, Settings& settings) {
  const auto time = [&](std::string_view key, Milliseconds fallback) {
    const Milliseconds value = in.time(key, fallback);
    return value == Milliseconds::zero() ? fallback : value;
  };
  const auto extra_nodes = static_cast<std::int64_t>(settings.nodes.size()) - 2;
  const Milliseconds coefficient = in.time("totem.token_coefficient", kTokenCoefficient);
  settings.token = time("totem.token", settings.token);
  if (extra_nodes > 0) settings.token += extra_nodes * coefficient;
  settings.token = time("runtime.config.totem.token", settings.token);
  settings.consensus = time("totem.consensus", settings.token * 6 / 5);
  settings.consensus = time("runtime.config.totem.consensus", settings.consensus);
}

void read_quorum(KeyReader& in, Settings& settings) {
  std::uint32_t votes = 0;
  for (const Node& node : settings.nodes) votes += node.votes;
  settings.votequorum = in.text("quorum.provider") == "corosync_votequorum";
  settings.device = read_device(in, votes);
  if (settings.device) votes += settings.device->votes;
  settings.expected_votes = in.number("quorum.expected_votes", votes);
  settings.two_node = in.flag("quorum.two_node", false);
  settings.wait_for_all = in.flag("quorum.wait_for_all", settings.two_node);
  settings.last_man_standing = in.flag("quorum.last_man_standing", false);
  settings.last_man_standing_window =
      in.time("quorum.last_man_standing_window", settings.last_man_standing_window);
  if (in.flag("quorum.auto_tie_breaker", false)) {
    settings.auto_tie_breaker = read_tie_breaker(in, "quorum.auto_tie_breaker_node");
  }
}

}  // namespace

base::Result<Settings> interpret(const Keys& keys) {
  KeyReader in(keys);
  Settings settings;
  settings.cluster_name = in.text("totem.cluster_name");
  settings.transport = in.text("totem.transport", settings.transport);
  settings.nodes = read_nodes(in);
  if (settings.nodes.empty()) in.fail("there is no nodelist with at least one node");
  read_timeouts(in, settings);
  read_quorum(in, settings);
  if (const std::optional<base::Error>& error = in.error()) return *error;
  return settings;
}

}  // namespace systole::corosync_conf
