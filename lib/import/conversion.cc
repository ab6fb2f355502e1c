#include "lib/import/conversion.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "lib/base/strings.h"
#include "lib/xml/clean_text.h"

namespace systole::importer {
namespace {

using base::cat;

/// The limit for everything that is read, expanded and generated. It grows with the sources, so
/// that it stops a small file that expands hugely, but not a large plain one.
constexpr std::size_t kLeastLimit = std::size_t{16} << 20;
constexpr std::size_t kLimitPerSourceByte = 256;
constexpr std::size_t kHighestLimit = std::size_t{256} << 20;
/// What a line and a resource or constraint count in addition to their text.
constexpr std::size_t kBytesPerLine = 64;
constexpr std::size_t kBytesPerId = 1024;
constexpr std::size_t kLongestId = 48;
constexpr std::size_t kLongestKeyword = 60;
constexpr std::size_t kLongestReason = 400;
constexpr std::string_view kLenientHint = "; correct it, or drop it with --lenient";

/// The keyword for a message. In a mistaken KEYWORD=VALUE, the value may be a secret.
std::string shown_keyword(const Directive& directive) {
  const std::size_t equals = std::min(directive.keyword.find('='), kLongestKeyword - 1);
  return directive.keyword.substr(0, equals + 1);
}

}  // namespace

Place Conversion::whole_file(const Source& source) {
  const auto known = std::find(paths_.begin(), paths_.end(), source.path);
  if (known != paths_.end()) return {static_cast<std::size_t>(known - paths_.begin())};
  paths_.push_back(source.path);
  source_bytes_ += source.text.size();
  return {paths_.size() - 1};
}

std::vector<Line> Conversion::lines_of(const Source& source) {
  Place place = whole_file(source);
  std::string_view text = source.text;
  if (text.find('\0') != std::string_view::npos) {
    fail(place, "expected text in ASCII or UTF-8; convert a file in UTF-16 with iconv");
  }
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  std::vector<Line> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    const std::string_view line = text.substr(0, end);
    ++place.line;
    if (!spend(place, line.size() + kBytesPerLine)) return {};
    if (line.find("\u00A0") < line.find_first_of("#!'\""))
      fail(place, "the line has a no-break space; replace that with an ordinary one");
    lines.push_back({place, std::string(line.substr(0, line.find_last_not_of(" \t") + 1))});
    text.remove_prefix(std::min(end + (text.substr(end, 2) == "\r\n" ? 2 : 1), text.size()));
  }
  return lines;
}

std::string Conversion::locate(Place from, std::string_view path) const {
  return cat(path.starts_with('/') ? options_.root : folder_of(path_of(from)), path);
}

void Conversion::fail(Place place, std::string_view message) {
  if (error_) return;
  error_ = {base::Errc::kInvalidArgument,
            cat(path_of(place), place.line == 0 ? "" : cat(":", place.line), ": ", message)};
}

void Conversion::expected(const Directive& directive, std::string_view what) {
  fail(directive.place, cat(shown_keyword(directive), ": expected ", what));
}

void Conversion::expected_or_ignored(const Directive& directive, std::string_view what,
                                     Outcome outcome) {
  if (!allows_ignoring_) return expected(directive, what);
  if (!options_.lenient) return expected(directive, cat(what, kLenientHint));
  const std::string reason = cat("expected ", what, "; the wrong part is ignored");
  if (outcome == Outcome::kDropped) return note_block(directive, outcome, reason);
  note(directive, outcome, reason);
}

void Conversion::fail_usage(std::string message) {
  if (!error_) error_ = {base::Errc::kUsage, std::move(message)};
}

void Conversion::refuse_unless_lenient(const Directive& directive, std::string_view problem) {
  if (options_.lenient) return note_block(directive, Outcome::kDropped, problem);
  fail(directive.place, cat(excerpt(shown_keyword(directive)), ": ", problem, kLenientHint));
}

void Conversion::refuse_unknown(const Directive& directive) {
  constexpr std::string_view kProblem = "unknown directive in this place";
  if (options_.lenient) return drop_unknown(directive, kProblem);
  fail(directive.place, cat(kProblem, kLenientHint));
}

void Conversion::require_text(Place place, std::string_view text) {
  if (xml::clean_text(text) == text) return;
  fail(place, "expected text in ASCII or UTF-8 without control characters");
}

bool Conversion::spend(Place place, std::size_t bytes) {
  spent_ += bytes;
  const std::size_t readings = std::max<std::size_t>(options_.nodes.size(), 1);
  const std::size_t limit =
      std::clamp(source_bytes_ * readings * kLimitPerSourceByte, kLeastLimit, kHighestLimit);
  if (spent_ > limit && !failed()) {
    fail(place, cat("the configuration is too large; it expands beyond ", limit >> 20, " MiB"));
  }
  return !failed();
}

ReportEntry& Conversion::record(const Directive& directive, const std::string& keyword,
                                Outcome outcome, std::string_view reason) {
  const Place place = directive.place;
  const auto [found, is_new] =
      entries_.try_emplace({place.file, place.line, shown_keyword(directive)});
  ReportEntry& entry = found->second;
  if (is_new) {
    entry = {path_of(place), place.line, keyword, outcome, std::string(reason)};
  } else if (outcome > entry.outcome) {
    entry.outcome = outcome;
    entry.reason = reason;
  } else if (outcome == entry.outcome && entry.reason.size() < kLongestReason &&
             entry.reason.find(reason) == std::string::npos) {
    entry.reason += cat("; ", reason);
  }
  return entry;
}

void Conversion::record_block(const Directive& directive, const std::string& keyword,
                              Outcome outcome, std::string_view reason) {
  record(directive, keyword, outcome, reason);
  for (const Directive& child : directive.children) record_block(child, keyword, outcome, reason);
}

void Conversion::note(const Directive& directive, Outcome outcome, std::string_view reason) {
  const std::string keyword = shown_keyword(directive);
  record(directive, keyword, outcome, reason).directive = keyword;
}

void Conversion::note_block(const Directive& directive, Outcome outcome, std::string_view reason) {
  record_block(directive, shown_keyword(directive), outcome, reason);
}

void Conversion::drop_unknown(const Directive& directive, std::string_view reason) {
  record_block(directive, "(not shown)", Outcome::kDropped, reason);
}

void Conversion::leave_work(std::string step) {
  if (std::find(work_.begin(), work_.end(), step) == work_.end()) work_.push_back(std::move(step));
}

std::string Conversion::new_id(Place place, std::string_view wish) {
  spend(place, kBytesPerId);
  std::string stem;
  for (const char c : wish) {
    if (is_made_of({&c, 1}, "_")) {
      stem += c;
    } else if (!stem.empty() && stem.back() != '-') {
      stem += '-';
    }
    if (stem.size() == kLongestId) break;
  }
  if (stem.empty() || base::is_digit(stem.front())) stem.insert(0, "r-");
  if (stem.back() == '-') stem.pop_back();
  std::string id = stem;
  while (!ids_.insert(id).second) id = cat(stem, "_", ++id_suffixes_[stem] + 1);
  return id;
}

void Conversion::claim(Place place, const std::string& name) {
  const auto [first, is_new] = claims_.emplace(name, place);
  if (is_new) return;
  fail(place, cat(name, " is defined twice; the first definition is at ", path_of(first->second),
                  ":", first->second.line));
}

const Conversion::Table& Conversion::table(const std::string& path, std::size_t value_column) {
  const auto [found, is_new] = tables_.try_emplace(path);
  if (!is_new) return found->second;
  const std::string text = files_.read(options_.root + path).value_or("");
  for (const std::string_view line : base::split(text, "\r\n")) {
    const Words words = split_at_spaces(line.substr(0, line.find('#')));
    for (std::size_t at = 0; at < words.size() && words.size() > 1; ++at) {
      if (at != value_column) found->second.emplace(base::to_lower(words[at]), words[value_column]);
    }
  }
  return found->second;
}

std::optional<Address> Conversion::look_up(std::string_view host, bool prefer_ipv6) {
  std::optional<Address> address = Address::parse(host);
  if (address) return address;
  const std::string name = base::to_lower(host);
  const auto given = options_.hosts.find(name);
  if (given != options_.hosts.end()) return Address::parse(given->second);
  const auto [first, last] = table("/etc/hosts", 0).equal_range(name);
  for (auto row = first; row != last; ++row) {
    const std::optional<Address> listed = Address::parse(row->second);
    if (listed && (!address || address->is_ipv6 != prefer_ipv6)) address = listed;
  }
  return address;
}

Address Conversion::address_of(const Directive& directive, std::string_view host,
                               bool prefer_ipv6) {
  if (const std::optional<Address> literal = Address::parse(host)) return *literal;
  if (!is_made_of(host, "-._") || host.find_first_not_of("0123456789.") == host.npos) {
    expected(directive, "an IP address or a host name");
    return {};
  }
  const std::optional<Address> address = look_up(host, prefer_ipv6);
  if (!address) {
    fail(directive.place, "the host name is not in /etc/hosts; give its address with --resolve");
    return {};
  }
  note(directive, Outcome::kApproximated, cat("the host name is replaced by ", address->text()));
  return *address;
}

void Conversion::add_own_address(std::string_view host) {
  for (const bool prefer_ipv6 : {false, true}) {
    const std::optional<Address> address = look_up(host.substr(0, host.find('/')), prefer_ipv6);
    if (address && address->is_unicast()) own_addresses_.insert(*address);
  }
}

bool Conversion::is_own_address(const Address& address) {
  if (!std::exchange(knows_node_addresses_, true)) {
    for (const Node& node : cluster_.nodes) {
      if (node.addresses.empty()) add_own_address(node.name);
      for (const std::string& host : node.addresses) add_own_address(host);
    }
  }
  return own_addresses_.contains(address);
}

int Conversion::port_of(const Directive& directive, std::string_view text) {
  std::optional<std::uint16_t> port = base::parse_integer<std::uint16_t>(text);
  if (port) return *port;
  const Table& services = table("/etc/services", 1);
  if (const auto row = services.find(base::to_lower(text)); row != services.end()) {
    port = base::parse_integer<std::uint16_t>(row->second.substr(0, row->second.find('/')));
  }
  if (!port) expected(directive, "a port from 0 to 65535 or a name in /etc/services");
  return port.value_or(0);
}

base::Result<Converted> Conversion::finish() {
  if (error_) return *error_;
  Converted converted{.cib = cib_text(cluster_), .report = {.remaining_work = work_}};
  if (!cluster_.nodes.empty()) {
    converted.corosync_conf = corosync_text(cluster_, options_.cluster_name);
  }
  for (const auto& [key, entry] : entries_) converted.report.entries.push_back(entry);
  return converted;
}

}  // namespace systole::importer
