#include "agents/native/health/target.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "lib/base/strings.h"
#include "lib/netlink/ip_address.h"

namespace systole::health {
namespace {

using base::cat;
using base::Errc;

struct Scheme {
  std::string_view prefix;
  Protocol protocol;
  std::uint16_t port;
};
constexpr std::array kSchemes = {Scheme{"http://", Protocol::kHttp, 80},
                                 Scheme{"https://", Protocol::kHttps, 443},
                                 Scheme{"tcp://", Protocol::kTcp, 0}};

bool is_host(std::string_view text) {
  if (netlink::IpAddress::parse(text)) return true;
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_';
  };
  // Digits and dots alone are a mistyped address.
  return std::ranges::all_of(text, is_allowed) && !text.starts_with('-') &&
         text.find_first_not_of("0123456789.") != std::string_view::npos;
}

/// Reads HOST or HOST:PORT into `target`, and returns whether that has both then.
bool read_authority(std::string_view text, Target& target) {
  const std::size_t colon = text.rfind(':');
  if (colon != std::string_view::npos && !text.ends_with(']')) {
    target.port = base::parse_integer<std::uint16_t>(text.substr(colon + 1)).value_or(0);
    text = text.substr(0, colon);
  }
  const bool has_brackets = text.starts_with('[') && text.ends_with(']');
  const bool is_ipv6 = text.find(':') != std::string_view::npos;
  target.host = has_brackets ? text.substr(1, text.size() - 2) : text;
  return target.port != 0 && has_brackets == is_ipv6 && is_host(target.host);
}

}  // namespace

base::Result<Target> parse_url(std::string_view text) {
  const bool is_printable = std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
  for (const Scheme& scheme : kSchemes) {
    if (!is_printable || !base::to_lower(text).starts_with(scheme.prefix)) continue;
    const std::string_view rest = text.substr(0, text.find('#')).substr(scheme.prefix.size());
    const std::string_view authority = rest.substr(0, rest.find_first_of("/?"));
    const std::string_view path = rest.substr(authority.size());
    if (authority.find('@') != std::string_view::npos) {
      return {Errc::kUsage, "the URL of a check cannot have a user or a password"};
    }
    Target target{.protocol = scheme.protocol, .port = scheme.port};
    const bool is_tcp = scheme.protocol == Protocol::kTcp;
    if (!read_authority(authority, target) || (is_tcp && path.size() > 1)) break;
    if (!is_tcp) target.path = cat(path.starts_with('/') ? "" : "/", path);
    return target;
  }
  return {Errc::kUsage, cat("'", text, "' is not a URL of the form http://HOST[:PORT]/PATH, ",
                            "https://HOST[:PORT]/PATH or tcp://HOST:PORT")};
}

base::Result<Target> parse_host_or_url(std::string_view text) {
  if (text.find("://") != std::string_view::npos) return parse_url(text);
  if (is_host(text)) return Target{.host = std::string(text)};
  return {Errc::kUsage,
          cat("'", text, "' is not a host name, an address or a URL such as tcp://HOST:PORT")};
}

}  // namespace systole::health
