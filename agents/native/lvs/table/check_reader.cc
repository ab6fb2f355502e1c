#include "agents/native/lvs/table/check_reader.h"

#include <algorithm>

#include "agents/native/lvs/table/words.h"
#include "lib/base/pattern.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

/// The placeholders of check_command, by their letter.
using Placeholders = std::map<char, std::string>;

Placeholders placeholders_of(const ipvs::ServiceId& service, const ipvs::Endpoint& target) {
  return {{'h', target.address.text()},
          {'p', base::cat(target.port)},
          {'V', service.mark != 0 ? base::cat(service.mark) : service.endpoint.address.text()},
          {'P', base::cat(service.endpoint.port)},
          {'%', "%"}};
}

std::optional<std::string> replace_placeholders(std::string_view word, const Placeholders& values) {
  std::string result;
  for (std::size_t at = 0; at < word.size(); ++at) {
    if (word[at] != '%') {
      result += word[at];
      continue;
    }
    const auto value = ++at < word.size() ? values.find(word[at]) : values.end();
    if (value == values.end()) return std::nullopt;
    result += value->second;
  }
  return result;
}

std::vector<std::string> read_command(const OptionReader& in, const Placeholders& values) {
  const std::string_view text = in.text("check_command");
  if (text.empty()) return {};
  auto words = split_words(text, kSpaces);
  if (!words || words->empty() || !words->front().starts_with('/')) {
    in.fail("check_command", words ? "must begin with the absolute path of a program"
                                   : "has a quote that is not closed");
    return {};
  }
  for (std::string& word : *words) {
    const auto replaced = replace_placeholders(word, values);
    if (!replaced) in.fail("check_command", "has a placeholder other than %h, %p, %V, %P and %%");
    word = replaced.value_or("");
  }
  return *words;
}

std::vector<std::pair<int, int>> read_statuses(const OptionReader& in) {
  std::vector<std::pair<int, int>> ranges;
  for (const std::string_view word : base::split(in.text("check_status"), kListSeparators)) {
    const std::size_t dash = word.find('-');
    const int first = base::parse_integer<int>(word.substr(0, dash)).value_or(0);
    const int last = dash == std::string_view::npos
                         ? first
                         : base::parse_integer<int>(word.substr(dash + 1)).value_or(0);
    if (first < 100 || last < first || last > 599) {
      in.reject("check_status", word, "an HTTP status code or a range such as 200-299");
    }
    ranges.emplace_back(first, last);
  }
  if (ranges.empty()) in.fail("check_status", "lists no status code");
  return ranges;
}

bool is_host_character(char c) {
  return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '.' ||
         c == '-' || c == '_';
}

void read_http_values(const OptionReader& in, Check& check) {
  check.path = in.text("check_path");
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7f'; };
  if (!check.path.starts_with('/') || !std::ranges::all_of(check.path, is_visible)) {
    in.reject("check_path", check.path, "a URL path that begins with / and has no spaces");
  }
  check.host = in.text("check_host");
  if (!std::ranges::all_of(check.host, is_host_character)) {
    in.reject("check_host", check.host, "a host name");
  }
  check.head = in.text("check_method") == "HEAD";
  check.statuses = read_statuses(in);
  check.verify = in.boolean("check_verify");
  check.ca_file = in.text("check_ca_file");
  if (!check.ca_file.empty() && !check.ca_file.starts_with('/')) {
    in.reject("check_ca_file", check.ca_file, "an absolute path");
  }
}

/// Reads every value, whether or not the kind of check uses it.
Check read_check_values(const OptionReader& in, const ipvs::ServiceId& service,
                        const ipvs::Endpoint& server) {
  Check check;
  check.target = server;
  if (in.is_set("check_address")) {
    const auto address = netlink::IpAddress::parse(base::trim(in.text("check_address")));
    if (!address) in.reject("check_address", in.text("check_address"), "an IP address");
    check.target.address = address.value_or(server.address);
  }
  if (in.is_set("check_port")) check.target.port = in.number("check_port");
  check.interval = in.duration("check_interval");
  check.timeout = in.duration("check_timeout");
  check.reentry = in.duration("reentry");
  check.fall = in.number("check_fall");
  check.rise = in.number("check_rise");
  const auto send = resolve_escapes(in.text("check_send"));
  if (!send) in.fail("check_send", R"(has an escape other than \r, \n, \t, \\ and \xHH)");
  check.send = send.value_or("");
  check.expect = in.text("check_expect");
  if (!check.expect.empty() && !base::Pattern::compile(check.expect)) {
    in.reject("check_expect", check.expect, "an extended regular expression");
  }
  read_http_values(in, check);
  check.command = read_command(in, placeholders_of(service, check.target));
  return check;
}

CheckKind kind_named(std::string_view name) {
  if (name == "udp") return CheckKind::kUdp;
  if (name == "http") return CheckKind::kHttp;
  if (name == "https") return CheckKind::kHttps;
  return name == "command" ? CheckKind::kCommand : CheckKind::kTcp;
}

/// Without `check`, a server would get a TCP connection and nothing else, whatever the other
/// parameters suggest, and would pass although its application is broken.
void require_explicit_kind(const OptionReader& in, const ipvs::ServiceId& service) {
  for (const std::string_view name :
       {"check_command", "check_path", "check_host", "check_status"}) {
    if (in.is_set(name)) in.fail("check", base::cat("must be set when ", name, " is set"));
  }
  const bool may_have_tcp = service.protocol == ipvs::Protocol::kTcp || service.mark != 0;
  if (!may_have_tcp && !in.is_set("check_port")) {
    in.fail("check", base::cat("must be set for ", to_string(service),
                               ", because the default check uses TCP"));
  }
}

}  // namespace

std::optional<Check> read_check(const OptionReader& in, const ipvs::ServiceId& service,
                                const ipvs::Endpoint& server) {
  Check check = read_check_values(in, service, server);
  const std::string_view kind = in.text("check");
  if (kind == "none") return std::nullopt;
  if (!in.is_set("check")) require_explicit_kind(in, service);
  check.kind = kind_named(kind);
  if (check.kind == CheckKind::kCommand) {
    if (check.command.empty()) in.fail("check_command", "is required for check=command");
    return check;
  }
  check.command.clear();
  if (check.target.port == 0) {
    in.fail("check_port", base::cat("is required, because neither ", to_string(service), " nor ",
                                    to_string(server), " has a port"));
  }
  const bool is_http = check.kind == CheckKind::kHttp || check.kind == CheckKind::kHttps;
  if (is_http && check.head && !check.expect.empty()) {
    in.fail("check_expect", "cannot match, because the response to check_method=HEAD has no body");
  }
  return check;
}

void validate_check_values(const OptionReader& in) {
  read_check_values(in, {}, {});
}

}  // namespace systole::lvs
