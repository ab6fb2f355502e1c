#include "crmd/admin/cli/drill/reachability.h"

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::drill_command {
namespace {

/// Prints those of the ports "$@" that accept a connection at the address "$0". It is a script so
/// that a node with an older release can run it. A node that has the address would ask itself.
constexpr const char* kConnectScript = R"sh(
[ -z "$(ip -o address show to "$0")" ] || { echo "it has the address $0 too" >&2; exit 1; }
for port; do
  timeout 3 bash -c ': <"/dev/tcp/$0/$1"' "$0" "$port" 2>/dev/null && echo "$port" &
done
wait)sh";

/// The numbers at the end of the words of `text`, as in "80", "0.0.0.0:80" and "[::]:80". Only the
/// word at `column` of each line counts.
Ports ports_in(std::string_view text, std::size_t column) {
  Ports ports;
  for (const std::string_view line : base::split(text, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() <= column) continue;
    const std::string_view number = words[column].substr(words[column].rfind(':') + 1);
    if (const auto port = base::parse_integer<std::uint16_t>(number)) ports.insert(*port);
  }
  return ports;
}

/// The id and the identity of each primitive of `service` that has this role.
change::Parameters members_with_role(xml::Element service, model::AgentRole role) {
  change::Parameters members;
  for (const xml::Element each : change::elements_in(service)) {
    if (!each.is("primitive")) continue;
    const model::AgentTraits traits = cib::traits_of(each);
    const auto identity = change::value_of(each, change::kInstance, traits.identity);
    if (traits.is(role) && identity) members.emplace(each.id(), *identity);
  }
  return members;
}

}  // namespace

std::vector<ServiceAddress> find_addresses(xml::Element configuration) {
  std::vector<ServiceAddress> addresses;
  for (const cib::ServiceElements& service : cib::find_services(configuration)) {
    if (!service.main.is("group") && !service.main.is("primitive")) continue;
    Ports checked;
    for (const auto& [id, url] : members_with_role(service.main, model::AgentRole::kCheck)) {
      if (const auto target = health::parse_url(url)) checked.insert(target->port);
    }
    for (const auto& [id, ip] : members_with_role(service.main, model::AgentRole::kAddress)) {
      addresses.push_back({id, ip.substr(0, ip.find('/')), checked});
    }
  }
  return addresses;
}

Reachability::Reachability(ServiceAddress address, std::string home, std::vector<std::string> nodes,
                           Connect connect)
    : address_(std::move(address)),
      home_(std::move(home)),
      nodes_(std::move(nodes)),
      connect_(std::move(connect)) {
  surveyed_ = survey();
}

base::Result<std::string> Reachability::run_on(const std::string& node,
                                               const machines::Job& job) const {
  const auto machine = connect_(node);
  return machine ? (*machine)->run(job) : machine.error();
}

base::Result<Ports> Reachability::listeners(const std::string& node) const {
  constexpr std::size_t kLocalAddressColumn = 3;
  const auto table = run_on(node, {{"ss", "--no-header", "--listening", "--tcp", "--numeric"}});
  if (!table) return table.error();
  return ports_in(*table, kLocalAddressColumn);
}

base::Result<Ports> Reachability::answering(const std::string& host, const Ports& ports) const {
  machines::Job job{{"sh", "-c", kConnectScript, address_.ip}};
  for (const std::uint16_t port : ports) job.argv.push_back(base::cat(port));
  Ports open;
  std::optional<base::Error> failure;
  for (const std::string& node : nodes_) {
    if (base::equal_ignoring_case(node, host) || open == ports) continue;
    if (const auto printed = run_on(node, job)) {
      open.merge(ports_in(*printed, 0));
    } else {
      failure = printed.error();
    }
  }
  // The node that could not ask may be the only one that the firewall admits.
  if (failure && open != ports) return *failure;
  return open;
}

base::Result<void> Reachability::survey() {
  const auto at_home = listeners(home_);
  if (!at_home) return at_home.error();
  for (const std::string& node : nodes_) {
    std::ranges::set_difference(*at_home, listeners(node).value_or({}),
                                std::inserter(own_listeners_, own_listeners_.end()));
  }
  Ports candidates = own_listeners_;
  candidates.insert(address_.checked.begin(), address_.checked.end());
  const auto open = answering(home_, candidates);
  if (!open) return open.error();
  open_at_home_ = *open;
  return {};
}

base::Result<Ports> Reachability::ports_of_service(const std::string& node) const {
  const auto left = surveyed_ ? listeners(home_) : surveyed_.error();
  const auto arrived = left ? listeners(node) : left;
  if (!arrived) return arrived.error();
  Ports ports = address_.checked;
  for (const std::uint16_t port : own_listeners_) {
    if (!left->contains(port) && arrived->contains(port)) ports.insert(port);
  }
  if (!ports.empty()) return ports;
  return {base::Errc::kNotFound, "it has no check, and no TCP port has moved with it"};
}

base::Result<std::vector<std::string>> Reachability::test_on(const std::string& node) const {
  using base::cat;
  const auto ports = ports_of_service(node);
  const auto open = ports ? answering(node, *ports) : ports;
  if (!open) {
    return std::vector{cat("Not tested from another node: ", address_.ip, " on ", node, " (",
                           open.error().message, ")")};
  }
  std::vector<std::string> sentences;
  for (const std::uint16_t port : *ports) {
    const std::string what = cat("port ", port, " of ", address_.ip, " on ", node);
    const bool was_open = open_at_home_.contains(port);
    if (open->contains(port)) {
      sentences.push_back(
          cat("Another node reached ", what,
              was_open ? "" : cat(", but not on ", home_, "; check the firewall there")));
    } else if (!was_open) {
      sentences.push_back(cat("Not tested from another node: ", what,
                              " (it was closed to the other nodes on ", home_, " too)"));
    } else {
      return {
          base::Errc::kUnsafe,
          cat("no other node can connect to ", what, ", although that worked on ", home_,
              "; check the firewall of ", node, ", and the address on which the service listens")};
    }
  }
  return sentences;
}

}  // namespace systole::crmd::drill_command
