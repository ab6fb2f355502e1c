#include "crmd/admin/mirrors/link.h"

#include <algorithm>
#include <filesystem>

#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/readdress.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

bool is_ipv6_link(const LinkAddresses& link) {
  return link.front().find(':') != std::string::npos;
}

/// Empty unless the text has both addresses.
LinkAddresses link_in(std::string_view text, const std::vector<machines::Machine*>& nodes) {
  LinkAddresses link;
  for (const machines::Machine* node : nodes)
    link.push_back(mirror::endpoint_in(text, node->name()).address);
  return std::ranges::count(link, "") == 0 ? link : LinkAddresses();
}

bool is_on_link(const mirror::Tunnel& tunnel, const LinkPlan& plan) {
  const auto has_end = [&](std::size_t own, std::size_t other) {
    const mirror::TunnelEnd* peer = tunnel.peer_of(plan.nodes[own]->name());
    return peer != nullptr && peer->address == plan.link.addresses[other];
  };
  return tunnel.port == plan.port && has_end(0, 1) && has_end(1, 0);
}

base::Result<void> read_tunnels(LinkPlan& plan) {
  const std::string path = mirror::tunnel_path(plan.mirror);
  for (std::size_t i = 0; i < plan.tunnels.size(); ++i) {
    const auto file = plan.nodes[i]->read(path);
    if (!file) return file.error();
    if (!file->has_value()) continue;
    plan.tunnels.at(i) = mirror::parse_tunnel(file->value_or(""));
    if (plan.tunnels.at(i)) continue;
    return {
        base::Errc::kVersion,
        base::cat(path, " on ", plan.nodes[i]->name(),
                  " is damaged or from a later release; delete it, and run: systole mirror link ",
                  plan.mirror)};
  }
  return {};
}

/// An interrupted command may have changed one file, or both files and not DRBD.
void find_moves(const std::vector<std::string>& texts, LinkPlan& plan) {
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const std::string running =
        plan.nodes[i]->run({{"drbdsetup", "show", plan.mirror}}).value_or("");
    const LinkAddresses present = link_in(texts[i], plan.nodes);
    for (std::size_t end = 0; end < present.size(); ++end) {
      const std::string& wanted = plan.link.addresses[end];
      const bool runs_elsewhere =
          running.find("address") != std::string::npos && !has_address(running, wanted);
      if (present[end] != wanted || runs_elsewhere) plan.moves[present[end]] = wanted;
    }
  }
}

enum class Transport : std::uint8_t { kTcp, kUdp };

base::Result<void> send_to_port(const LinkPlan& plan, std::size_t receiver, Transport transport) {
  const std::string& from = plan.link.addresses[1 - receiver];
  const machines::Message request = {transport == Transport::kTcp ? "connect" : "probe", from,
                                     plan.link.addresses[receiver], base::cat(plan.port)};
  return machines::retry(std::chrono::seconds(3), [&]() -> base::Result<void> {
    auto answer = plan.nodes[1 - receiver]->call(request);
    if (answer && transport == Transport::kUdp) answer = plan.nodes[receiver]->call({"received"});
    if (!answer) return answer.error();
    if (transport == Transport::kTcp || std::ranges::count(*answer, from) > 0) return {};
    return {base::Errc::kUnreachable, "no packet has arrived"};
  });
}

/// Either node can open DRBD's connection, or begin WireGuard's handshake.
base::Result<void> test_port(const LinkPlan& plan, Transport transport) {
  const bool is_tcp = transport == Transport::kTcp;
  for (std::size_t i = 0; i < plan.nodes.size(); ++i) {
    machines::Machine& node = *plan.nodes[i];
    const auto bound =
        node.call({is_tcp ? "listen-tcp" : "listen", plan.link.addresses[i], base::cat(plan.port)});
    // WireGuard itself has the port, and the steps wait for its handshake.
    if (!bound && !is_tcp && plan.tunnels.at(i)) continue;
    if (!bound) return bound.error();
    const base::Result<void> reached = send_to_port(plan, i, transport);
    if (const auto closed = node.call({"unlisten"}); !closed) return closed.error();
    if (reached) continue;
    return {base::Errc::kUnreachable,
            base::cat("the mirror ", plan.mirror, " needs ", is_tcp ? "TCP" : "UDP", " port ",
                      plan.port, " from ", plan.link.addresses[1 - i], " to ",
                      plan.link.addresses[i], ". Open it in the firewall of ", node.name(),
                      is_tcp && plan.is_encrypted
                          ? base::cat(", also for the interface ",
                                      mirror::Tunnel{.port = plan.port}.interface())
                          : "",
                      " (", reached.error().message, ")")};
  }
  return {};
}

/// Keeps the keys of an earlier run.
base::Result<mirror::Tunnel> wanted_tunnel(const LinkPlan& plan) {
  const mirror::Tunnel earlier =
      plan.tunnels[0].value_or(plan.tunnels[1].value_or(mirror::Tunnel()));
  const auto is_used = [](const auto& each) { return each && each->is_used; };
  mirror::Tunnel tunnel{plan.port, std::ranges::any_of(plan.tunnels, is_used), earlier.ends};
  if (!base::equal_ignoring_case(tunnel.ends[0].node, plan.nodes[0]->name()))
    std::swap(tunnel.ends[0], tunnel.ends[1]);
  for (std::size_t i = 0; i < tunnel.ends.size(); ++i) {
    machines::Machine& node = *plan.nodes[i];
    mirror::TunnelEnd& end = tunnel.ends.at(i);
    end.node = node.name();
    end.address = plan.link.addresses[i];
    if (!end.private_key.empty()) continue;
    const auto secret = node.run({{"wg", "genkey"}});
    const auto shown = secret ? node.run({{"wg", "pubkey"}, *secret}) : secret;
    if (!shown) return shown.error();
    end.private_key = base::trim(*secret);
    end.public_key = base::trim(*shown);
  }
  // The file must not depend on which node is the primary.
  if (tunnel.ends[1].node < tunnel.ends[0].node) std::swap(tunnel.ends[0], tunnel.ends[1]);
  return tunnel;
}

/// The file may be there from an interrupted run that has not applied it.
void add_tunnel_writes(std::string description, const LinkPlan& plan, const mirror::Tunnel& tunnel,
                       machines::Steps& steps) {
  for (machines::Machine* node : plan.nodes) {
    machines::Step step = write_tunnel_step(*node, plan.mirror, tunnel);
    step.description = std::exchange(description, "");
    step.is_done = nullptr;
    // A node that may still send into the tunnel needs its other end.
    step.protects_earlier_steps = tunnel.is_used;
    steps.push_back(std::move(step));
  }
}

base::Result<machines::Steps> plan_encryption(const LinkPlan& plan) {
  auto tunnel = wanted_tunnel(plan);
  if (!tunnel) return tunnel.error();
  machines::Steps steps;
  add_tunnel_writes(base::cat("Setting up the WireGuard interface ", tunnel->interface(), "."),
                    plan, *tunnel, steps);
  // One node is enough, and two would disturb each other's handshakes.
  steps.push_back(machines::passive_step([node = plan.nodes[0], name = plan.mirror] {
    return node->execute(tunnel_job(*node, "await", name));
  }));
  if (!std::exchange(tunnel->is_used, true))
    add_tunnel_writes(base::cat("Encrypting the mirror ", plan.mirror, "."), plan, *tunnel, steps);
  steps.push_back(machines::passive_step([plan] { return test_port(plan, Transport::kTcp); }));
  return steps;
}

}  // namespace

base::Result<std::map<std::string, std::vector<machines::Machine*>>> find_mirror_nodes(
    const std::vector<machines::Machine*>& nodes) {
  std::map<std::string, std::vector<machines::Machine*>> found;
  for (machines::Machine* node : nodes) {
    const auto files = node->list(std::string(mirror::kResourceFolder), machines::Depth::kTree);
    if (!files) return files.error();
    for (const machines::FileInfo& file : *files) {
      const std::string name = std::filesystem::path(file.path).stem();
      if (file.path != resource_path(name) || file.digest.empty()) continue;
      const auto read = node->read(file.path);
      if (!read) return read.error();
      const std::string text = read->value_or("");
      if (text.find(mirror::kResourceHeading) != std::string::npos &&
          mirror::find_resource(text, name) && mirror::endpoint_in(text, node->name()).port)
        found[name].push_back(node);
    }
  }
  std::erase_if(found, [](const auto& entry) { return entry.second.size() != 2; });
  return found;
}

bool LinkPlan::has_working_tunnel() const {
  const std::optional<mirror::Tunnel>& first = tunnels[0];
  return first && first == tunnels[1] && first->is_used && is_on_link(*first, *this);
}

base::Result<LinkPlan> survey_link(const LinkRequest& request) {
  LinkPlan plan{request.mirror, request.nodes};
  std::vector<LinkAddresses> candidates = request.candidates;
  std::vector<std::string> texts;
  LinkAddresses present;
  for (machines::Machine* node : request.nodes) {
    const auto file = node->read(resource_path(request.mirror));
    if (!file) return file.error();
    const std::string& text = texts.emplace_back(file->value_or(""));
    if (!present.empty()) continue;
    present = link_in(text, request.nodes);
    plan.port =
        static_cast<std::uint16_t>(mirror::endpoint_in(text, node->name()).port.value_or(0));
  }
  if (!present.empty()) {
    // A resource file has another syntax for each family.
    std::erase_if(candidates, [&](const LinkAddresses& each) {
      return is_ipv6_link(each) != is_ipv6_link(present);
    });
    if (present != request.ending_link) candidates.push_back(present);
  }
  if (candidates.empty()) {
    return {base::Errc::kNotFound,
            base::cat("no link between ", request.nodes[0]->name(), " and ",
                      request.nodes[1]->name(), " has addresses for the mirror ", request.mirror)};
  }
  const auto networks = read_networks(request.nodes);
  if (auto read = networks ? read_tunnels(plan) : networks.error(); !read) return read.error();
  plan.link = choose_link(candidates, *networks, request.services);
  if (!present.empty()) find_moves(texts, plan);
  plan.is_encrypted =
      plan.link.needs_encryption() || std::ranges::any_of(plan.tunnels, [&](const auto& tunnel) {
        return tunnel && is_on_link(*tunnel, plan);
      });
  return plan;
}

base::Result<void> test_link(const LinkPlan& plan) {
  if (!plan.is_encrypted) return test_port(plan, Transport::kTcp);
  for (machines::Machine* node : plan.nodes) {
    if (const auto found = node->execute({{"wg", "--version"}}); !found)
      return {found.error().code, found.error().message + "; it needs the package wireguard-tools"};
  }
  return test_port(plan, Transport::kUdp);
}

std::string announce_link(const LinkPlan& plan) {
  const std::string start = base::cat("The mirror uses TCP port ", plan.port, " between ",
                                      plan.link.addresses[0], " and ", plan.link.addresses[1], ".");
  if (!plan.is_encrypted) return start + " No clients use that network, so it is not encrypted.";
  return base::cat(start, " WireGuard encrypts it, on UDP port ", plan.port, ".");
}

machines::Steps encryption_steps(const LinkPlan& plan) {
  if (!plan.is_encrypted) return {};
  return {{.plan = [plan] { return plan_encryption(plan); }}};
}

machines::Steps tunnel_removal_steps(const LinkPlan& plan) {
  machines::Steps steps;
  for (std::size_t i = 0; i < plan.tunnels.size() && !plan.is_encrypted; ++i) {
    if (!plan.tunnels.at(i)) continue;
    steps.push_back(
        {.description = base::cat("Removing the unused tunnel from ", plan.nodes[i]->name(), "."),
         .run = [node = plan.nodes[i], name = plan.mirror] { return remove_tunnel(*node, name); }});
  }
  return steps;
}

base::Result<machines::Steps> link_steps(const LinkPlan& plan) {
  machines::Steps steps = encryption_steps(plan);
  if (!plan.moves.empty()) {
    auto moves = plan_new_addresses(plan.nodes, plan.moves, OldAddresses::kStay, plan.mirror);
    if (!moves) return moves.error();
    machines::append(steps, *std::move(moves));
  }
  machines::append(steps, tunnel_removal_steps(plan));
  return steps;
}

base::Result<void> copy_tunnel(machines::Machine& from, machines::Machine& to,
                               const std::string& name) {
  const std::string path = mirror::tunnel_path(name);
  const auto file = from.read(path);
  if (!file) return file.error();
  if (!file->has_value()) return {};
  const auto written = to.update({.path = path, .mode = 0600}, file->value_or(""));
  return written ? to.execute(tunnel_job(to, "apply", name)) : written.error();
}

}  // namespace systole::crmd::mirrors
