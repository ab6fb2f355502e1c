#include "lib/netlink/ipvs/table.h"

#include <utility>

#include "lib/base/strings.h"

namespace systole::ipvs {
namespace {

constexpr std::pair<std::string_view, Protocol> kProtocols[] = {
    {"tcp", Protocol::kTcp}, {"udp", Protocol::kUdp}, {"sctp", Protocol::kSctp}};

/// Splits an endpoint into its address and, if it has one, its port.
std::pair<std::string_view, std::optional<std::string_view>> split_endpoint(std::string_view text) {
  if (text.starts_with('[')) {
    if (text.ends_with(']')) return {text.substr(1, text.size() - 2), std::nullopt};
    const std::size_t end = text.find("]:");
    if (end == std::string_view::npos) return {text, std::nullopt};
    return {text.substr(1, end - 1), text.substr(end + 2)};
  }
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || colon != text.rfind(':')) return {text, std::nullopt};
  return {text.substr(0, colon), text.substr(colon + 1)};
}

std::string with_port(const Endpoint& endpoint) {
  const std::string address = endpoint.address.text();
  return endpoint.address.is_ipv6() ? base::cat("[", address, "]:", endpoint.port)
                                    : base::cat(address, ":", endpoint.port);
}

}  // namespace

std::optional<Endpoint> parse_endpoint(std::string_view text) {
  const auto [address_text, port_text] = split_endpoint(text);
  const auto address = netlink::IpAddress::parse(address_text);
  const auto port = base::parse_integer<std::uint16_t>(port_text.value_or("0"));
  if (!address || !port) return std::nullopt;
  return Endpoint{*address, *port};
}

std::optional<ServiceId> parse_service_id(std::string_view text) {
  const std::size_t slash = text.find('/');
  const bool has_kind = slash != std::string_view::npos;
  const std::string kind = has_kind ? base::to_lower(text.substr(0, slash)) : "tcp";
  const std::string_view rest = has_kind ? text.substr(slash + 1) : text;
  ServiceId id;
  if (kind == "fwmark" || kind == "fwmark6") {
    id.mark = base::parse_integer<std::uint32_t>(rest).value_or(0);
    if (kind == "fwmark6") id.endpoint.address = *netlink::IpAddress::parse("::");
    return id.mark == 0 ? std::nullopt : std::optional(id);
  }
  for (const auto& [name, protocol] : kProtocols) {
    if (name == kind) id.protocol = protocol;
  }
  const auto endpoint = parse_endpoint(rest);
  if (id.protocol == Protocol::kNone || !endpoint || !split_endpoint(rest).second) {
    return std::nullopt;
  }
  id.endpoint = *endpoint;
  return id;
}

std::string to_string(const Endpoint& endpoint) {
  return endpoint.port == 0 ? endpoint.address.text() : with_port(endpoint);
}

std::string to_string(const ServiceId& id) {
  if (id.mark != 0) {
    return base::cat(id.endpoint.address.is_ipv6() ? "fwmark6/" : "fwmark/", id.mark);
  }
  for (const auto& [name, protocol] : kProtocols) {
    if (protocol == id.protocol) return base::cat(name, "/", with_port(id.endpoint));
  }
  return base::cat(static_cast<int>(id.protocol), "/", with_port(id.endpoint));
}

std::string_view to_string(Method method) {
  switch (method) {
    case Method::kNat:
      return "nat";
    case Method::kLocal:
      return "local";
    case Method::kTunnel:
      return "tunnel";
    case Method::kDirect:
      return "dr";
  }
  return "unknown";
}

}  // namespace systole::ipvs
