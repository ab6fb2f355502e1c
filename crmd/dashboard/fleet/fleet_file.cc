#include "crmd/dashboard/fleet/fleet_file.h"

#include <algorithm>

#include "crmd/dashboard/credentials.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;
using base::Result;

constexpr std::string_view kFormatLine = "systole-fleet 1";
/// Each dashboard takes a thread and a few descriptors.
constexpr std::size_t kMostEndpoints = 2000;

base::Error invalid(std::string message) {
  return {base::Errc::kInvalidArgument, std::move(message)};
}

std::string_view without_mark(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
}

bool is_loopback(std::string_view host) {
  const std::string_view name = host.substr(0, host.find(':'));
  return name == "localhost" || host.starts_with("[::1]") ||
         (name.starts_with("127.") && name.find_first_not_of("0123456789.") == std::string::npos);
}

/// It may be the URL that `systole dashboard` prints, with the token.
Result<Endpoint> parse_url(std::string_view word, bool allows_plain_http) {
  constexpr std::string_view kTokenQuery = "?token=";
  const std::size_t query = word.find(kTokenQuery);
  Endpoint endpoint{std::string(word.substr(0, query))};
  if (query != std::string_view::npos) endpoint.token = word.substr(query + kTokenQuery.size());
  const bool is_plain = word.starts_with("http://");
  const std::size_t begin = word.find("//") + 2;
  if (!endpoint.url.ends_with('/')) endpoint.url += '/';
  if (!(is_plain || word.starts_with("https://")) || endpoint.url.find('/', begin) <= begin ||
      endpoint.url.size() <= begin || endpoint.url.find_first_of("?#@,") != std::string::npos) {
    return invalid("the second word must be one URL, such as https://node1:9664/");
  }
  const std::string host = endpoint.url.substr(begin, endpoint.url.find('/', begin) - begin);
  if (const std::size_t colon = host.rfind(':');
      colon != std::string::npos && !host.ends_with(']') &&
      base::parse_integer<std::uint16_t>(host.substr(colon + 1)).value_or(0) == 0) {
    return invalid("the port of the URL is not a number from 1 to 65535");
  }
  if (is_plain && !allows_plain_http && !is_loopback(host)) {
    return invalid(
        "the token would cross the network as plain text; use https, or accept that "
        "with --allow-plain-http");
  }
  return endpoint;
}

Result<void> set_option(Endpoint& endpoint, std::string_view word, const FleetOptions& options) {
  const std::size_t equals = word.find('=');
  const std::string_view name = word.substr(0, equals);
  const bool sets_token = name == "token" || name == "token-file";
  if (equals == std::string_view::npos || !(sets_token || name == "certificate")) {
    return invalid("the settings are token=TOKEN, token-file=FILE and certificate=FILE");
  }
  std::string& value = sets_token ? endpoint.token : endpoint.certificates;
  if (!value.empty()) return invalid(cat("there is more than one ", sets_token ? "token" : name));
  const std::string given(word.substr(equals + 1));
  const Result<std::string> text =
      name == "token" ? Result<std::string>(given) : options.read(given);
  if (!text) return text.error();
  value = base::trim(without_mark(*text));
  if (sets_token || value.find("-----BEGIN CERTIFICATE-----") != std::string::npos) return {};
  return invalid(cat(given, " has no certificate in PEM format"));
}

Result<Endpoint> parse_endpoint(const std::vector<std::string_view>& words,
                                const FleetOptions& options) {
  auto endpoint = parse_url(words.size() < 2 ? "" : words[1], options.allows_plain_http);
  if (!endpoint) return endpoint;
  if (base::printable(words[0]) != words[0]) return invalid("the name is not UTF-8 text");
  for (std::size_t i = 2; i < words.size(); ++i) {
    if (auto set = set_option(*endpoint, words[i], options); !set) return set.error();
  }
  if (is_token(endpoint->token)) return endpoint;
  return invalid("give the dashboard's token, which has 16 to 256 letters, digits, '-' or '_'");
}

}  // namespace

Result<std::vector<Member>> parse_fleet(std::string_view text, const FleetOptions& options) {
  if (text.find('\0') != std::string_view::npos) return invalid("save the file as UTF-8");
  text = without_mark(text);
  std::vector<Member> members;
  std::size_t count = 0;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(text.size(), 1));
    std::vector<std::string_view> words = base::split(line, " \t");
    words.erase(std::ranges::find_if(words, [](auto word) { return word.starts_with('#'); }),
                words.end());
    if (words.empty() || base::trim(line) == kFormatLine) continue;
    auto endpoint = words.front() == "systole-fleet" && words.size() == 2
                        ? invalid(cat("this release reads only the format ", kFormatLine))
                        : parse_endpoint(words, options);
    if (!endpoint) return invalid(cat("line ", number, ": ", endpoint.error().message));
    if (++count > kMostEndpoints)
      return invalid(cat("at most ", kMostEndpoints, " dashboards fit"));
    const auto known = std::ranges::find(members, words.front(), &Member::name);
    Member& member =
        known != members.end() ? *known : members.emplace_back(Member{std::string(words.front())});
    member.endpoints.push_back(*std::move(endpoint));
  }
  if (members.empty())
    return invalid("the file lists no cluster; each line is NAME URL token=TOKEN");
  return members;
}

}  // namespace systole::crmd::dashboard
