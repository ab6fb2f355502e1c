#include "lib/import/keepalived/checkers.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/patterns.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr auto kCheckerDisposals = std::to_array<Disposal>({
    {"bindto bind_if bind_port fwmark", "the kernel chooses the source of a check"},
    {"http_protocol", "the check uses HTTP/1.1"},
    {"enable_sni", "the check always sends check_host as the server name", Outcome::kApproximated},
    {"fast_recovery log_all_failures tls_compliant", "the agent has no such setting"},
    {"helo_name", "the check only reads the server's greeting"},
    {"min_reply_length max_reply_length", "the check accepts a reply of any length"},
    {"regex_stack regex_min_offset regex_max_offset", "the pattern may match anywhere in the body"},
});

/// The bytes of hexadecimal digits, which may be spread over several words.
std::string payload_bytes(Conversion& conversion, const Directive& line) {
  const std::string digits = base::join(split_at_spaces(base::join(line.values, "")), "");
  std::string bytes;
  for (std::size_t at = 0; at < digits.size(); at += 2) {
    unsigned char byte = 0;
    const char* first = digits.data() + at;
    if (at + 1 == digits.size() || std::from_chars(first, first + 2, byte, 16).ptr != first + 2) {
      conversion.expected(line, "pairs of hexadecimal digits");
      break;
    }
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

class CheckerReader {
 public:
  CheckerReader(Conversion& conversion, const Directive& section, const CheckerSettings& inherited,
                RealServer& server)
      : conversion_(conversion),
        section_(section),
        server_(server),
        block_(conversion, section.children),
        settings_(read_checker_settings(conversion, block_, inherited)),
        address_(server.address) {}

  void read(const KeepalivedGlobals& globals) {
    conversion_.note(section_, Outcome::kConverted, "health check");
    read_target(block_);
    const std::string& kind = section_.keyword;
    if (kind == "TCP_CHECK") add({});
    if (kind == "PING_CHECK") add(ping_check(conversion_, settings_.timeout));
    if (kind == "UDP_CHECK") read_udp();
    if (kind == "SMTP_CHECK") read_smtp();
    if (kind == "DNS_CHECK") read_dns();
    if (kind == "MISC_CHECK") read_misc(globals);
    if (is_one_of(kind, "HTTP_GET SSL_GET")) {
      const std::vector<const Directive*> urls = block_.take_all("url");
      if (urls.empty()) conversion_.expected_or_ignored(section_, "a block url");
      for (const Directive* url : urls) read_url(*url);
    }
    block_.finish(kCheckerDisposals);
  }

 private:
  void read_target(Block& block) {
    if (const Directive* address = block.take("connect_ip", "parameter check_address")) {
      address_ = address_or_ignored(conversion_, *address).value_or(address_);
    }
    port_ = block.number("connect_port", "parameter check_port", {1, 65535}).value_or(port_);
  }

  void add(Check check) {
    const int default_retries = section_.keyword == "MISC_CHECK" ? 0 : 1;
    const int retries =
        settings_.retries.value_or(section_.keyword == "DNS_CHECK" ? 3 : default_retries);
    // The agent retries at its normal interval, so a longer delay needs more retries.
    const Duration default_delay =
        std::chrono::seconds(is_one_of(section_.keyword, "HTTP_GET SSL_GET") ? 3 : 1);
    const Duration delay = settings_.retry_delay.value_or(
        section_.keyword == "DNS_CHECK" ? settings_.interval : default_delay);
    const std::int64_t fall = std::min<std::int64_t>(
        checks_in(std::max(delay, settings_.interval) * retries, settings_.interval), 1000);
    check.port = port_;
    if (address_ != server_.address) check.options.emplace_back("check_address", address_.text());
    check.options.insert(check.options.end(),
                         {{"check_interval", base::cib_duration(settings_.interval)},
                          {"check_timeout", base::cib_duration(settings_.timeout)},
                          {"check_fall", cat(fall)}});
    for (const auto& [name, value] : check.options) conversion_.spend(section_.place, value.size());
    if (!conversion_.failed()) server_.checks.push_back(std::move(check));
  }

  void read_udp() {
    Check check{.kind = "udp"};
    if (const Directive* payload = block_.take("payload", "parameter check_send")) {
      check.options.emplace_back("check_send", escaped_bytes(payload_bytes(conversion_, *payload)));
    }
    if (const Directive* reply = block_.take("require_reply", "parameter check_expect")) {
      check.options.emplace_back("check_expect", "^");
      if (!reply->values.empty())
        conversion_.note(*reply, Outcome::kApproximated, "any reply passes");
    }
    add(check);
  }

  void read_smtp() {
    conversion_.note(section_, Outcome::kApproximated,
                     "the check only reads the server's greeting");
    const Check check{.options = {{"check_expect", "^220"}}};
    const std::vector<const Directive*> hosts = block_.take_all("host");
    if (hosts.empty()) add(check);
    const int own_port = port_;
    for (const Directive* host : hosts) {
      conversion_.note(*host, Outcome::kConverted, "health check");
      Block block(conversion_, host->children);
      address_ = server_.address;
      port_ = own_port;
      read_target(block);
      settings_ = read_checker_settings(conversion_, block, settings_);
      block.finish(kCheckerDisposals);
      add(check);
    }
  }

  void read_dns() {
    conversion_.note(section_, Outcome::kApproximated, "dig makes the DNS query");
    const auto type = block_.choice("type", "query of the check", "A NS CNAME SOA MX TXT AAAA");
    const std::string name = block_.text("name", "query of the check").value_or(".");
    Check check = dns_check(conversion_, {"-t", type.value_or("SOA"), "-q", name});
    check.options.emplace_back("check_expect", "status: NOERROR");
    add(check);
  }

  void read_misc(const KeepalivedGlobals& globals) {
    const Directive* path = block_.take("misc_path", "parameter check_command");
    if (path == nullptr) return conversion_.expected_or_ignored(section_, "a line misc_path");
    const Directive* user = block_.take("user", "parameter check_command");
    Words command = read_keepalived_script(conversion_, *path, globals, user).as_user();
    for (std::string& word : command) word = without_placeholders(word);
    settings_.timeout =
        block_.seconds("misc_timeout", "parameter check_timeout").value_or(settings_.interval);
    if (const Directive* dynamic = block_.take("misc_dynamic", "")) {
      conversion_.note(*dynamic, Outcome::kApproximated,
                       "only exit code 1 fails the check; the weight does not change");
      command.insert(command.begin(), {"/bin/sh", "-c", R"("$@"; [ $? -ne 1 ])", "check"});
    }
    add(command_check(conversion_, command));
  }

  std::string read_statuses(Block& block) {
    Words ranges;
    for (const Directive* line : block.take_all("status_code")) {
      conversion_.note(*line, Outcome::kConverted, "parameter check_status");
      for (const std::string& range : line->values) {
        const Words ends = split_fields(range, "-");
        const auto first = number_or_ignored(conversion_, *line, ends.front(), {100, 599});
        if (!first) continue;
        const auto last = number_or_ignored(conversion_, *line, ends.back(), {*first, 599});
        if (last) ranges.push_back(first == last ? cat(*first) : cat(*first, "-", *last));
      }
    }
    return ranges.empty() ? "200-299" : base::join(ranges, " ");
  }

  void read_pattern(Block& block, Check& check) {
    const Directive* pattern = block.take("regex", "parameter check_expect");
    std::string flags;
    if (const Directive* options = block.take("regex_options", "parameter check_expect")) {
      for (const std::string& option : options->values) {
        if (option == "ignore_case") flags = "(?i)";
        if (is_one_of(option, "ignore_case dotall ungreedy")) continue;
        conversion_.refuse_unless_lenient(*options,
                                          "only ignore_case, dotall and ungreedy can be converted");
      }
    }
    if (const Directive* negation = block.take("regex_no_match", "")) {
      conversion_.refuse_unless_lenient(*negation,
                                        "a check cannot require that a pattern does not match");
      if (pattern != nullptr) conversion_.note(*pattern, Outcome::kDropped, "see regex_no_match");
    } else if (pattern != nullptr) {
      add_expectation(conversion_, *pattern, cat(flags, pattern->value()), check);
    }
  }

  /// The agent cannot compute the MD5 sum of a body, so curl and md5sum do.
  Check digest_check(const Directive& digest, const Check& http) {
    conversion_.note(digest, Outcome::kApproximated, "a second check runs curl and md5sum");
    conversion_.leave_work("Install curl on every node.");
    Words command = {"/bin/sh", "-c",
                     R"(curl --silent --insecure --globoff --noproxy "*" "$@" | md5sum)", "check"};
    for (const auto& [name, value] : http.options) {
      if (name == "check_host") command.insert(command.end(), {"--header", "Host: " + value});
      if (name != "check_path") continue;
      command.push_back(cat(http.kind, address_.is_ipv6 ? "://[%h]:%p" : "://%h:%p",
                            without_placeholders(value)));
    }
    Check check = command_check(conversion_, command);
    check.options.emplace_back("check_expect", "^" + base::to_lower(digest.value()));
    return check;
  }

  void read_url(const Directive& url) {
    conversion_.note(url, Outcome::kConverted, "health check");
    Block block(conversion_, url.children);
    Check check{.kind = section_.keyword == "SSL_GET" ? "https" : "http"};
    check.options = {
        {"check_path", http_path(block.text("path", "parameter check_path").value_or("/"))},
        {"check_status", read_statuses(block)}};
    const Directive* host = block.take("virtualhost", "parameter check_host");
    if (host == nullptr) host = settings_.virtual_host;
    if (host != nullptr) add_http_host(conversion_, *host, check);
    read_pattern(block, check);
    add(check);
    if (const Directive* digest = block.take("digest", "")) {
      const std::string_view digits = digest->value();
      if (digits.size() == 32 &&
          digits.find_first_not_of("0123456789abcdefABCDEF") == digits.npos) {
        add(digest_check(*digest, check));
      } else {
        conversion_.expected_or_ignored(*digest, "32 hexadecimal digits");
      }
    }
    block.finish(kCheckerDisposals);
  }

  Conversion& conversion_;
  const Directive& section_;
  RealServer& server_;
  Block block_;
  CheckerSettings settings_;
  /// What is checked. Port 0 is the real server's.
  Address address_;
  int port_ = 0;
};

}  // namespace

CheckerSettings read_checker_settings(Conversion& conversion, Block& block,
                                      CheckerSettings inherited) {
  CheckerSettings settings = inherited;
  settings.interval =
      block.seconds("delay_loop", "parameter check_interval").value_or(settings.interval);
  settings.timeout =
      block.seconds("connect_timeout", "parameter check_timeout").value_or(settings.timeout);
  if (const auto retries = block.number("retry nb_get_retry", "parameter check_fall", {0, 999})) {
    settings.retries = retries;
  }
  if (const Directive* host = block.take("virtualhost", "parameter check_host")) {
    settings.virtual_host = host;
  }
  for (const Directive* line : block.take_all("delay_before_retry")) {
    conversion.note(*line, Outcome::kApproximated,
                    "a retry comes after check_interval, and check_fall covers the same time");
    if (const auto delay = parse_seconds(line->value())) settings.retry_delay = delay;
  }
  for (const Directive* line : block.take_all("warmup alpha")) {
    conversion.note(*line, Outcome::kApproximated,
                    "a server is checked at once, and gets connections when it has passed");
  }
  return settings;
}

void read_checkers(Conversion& conversion, Block& block, const CheckerSettings& settings,
                   const KeepalivedGlobals& globals, RealServer& server) {
  for (const Directive* section : block.take_all(
           "TCP_CHECK HTTP_GET SSL_GET SMTP_CHECK DNS_CHECK MISC_CHECK UDP_CHECK PING_CHECK")) {
    if (!conversion.failed()) CheckerReader(conversion, *section, settings, server).read(globals);
  }
}

}  // namespace systole::importer
