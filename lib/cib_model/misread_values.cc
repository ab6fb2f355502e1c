#include "lib/cib_model/misread_values.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

#include "lib/base/iso8601.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "lib/cib/value_types.h"
#include "lib/cib_model/references.h"
#include "lib/model/scalars.h"

namespace systole::cib_model {
namespace {

using base::cat;
using cib::ValueSpec;
using cib::ValueType;

/// The end of a sentence about a value; nothing if the value is read as it is written.
using Complaint = std::optional<std::string>;

std::string invalid_as(std::string_view kind, const ValueSpec& spec) {
  return cat("is not a valid ", kind, " and ", spec.fallback);
}

std::string advice_to_write(std::string_view text) {
  return cat("; write '", text, "' instead");
}

bool is_plain_integer(std::string_view text) {
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  return !text.empty() && std::all_of(text.begin(), text.end(), base::is_digit);
}

/// Nothing is lost when the fraction of "2.0" is ignored.
bool is_whole_number(std::string_view text) {
  const std::size_t point = text.find('.');
  const bool is_zero_fraction = text.find_first_not_of('0', point + 1) == std::string_view::npos;
  // In "1.000" the point may separate thousands.
  if (point != std::string_view::npos && (!is_zero_fraction || text.size() - point == 4))
    return false;
  return is_plain_integer(text.substr(0, point));
}

Complaint boolean_complaint(const ValueSpec& spec, std::string_view value) {
  if (base::parse_bool(cib::usable_value(&spec, value))) return std::nullopt;
  const bool has_blanks = base::parse_bool(base::trim(value)).has_value();
  return invalid_as("boolean", spec) + (has_blanks ? advice_to_write(base::trim(value)) : "");
}

Complaint integer_complaint(const ValueSpec& spec, std::string_view text) {
  const std::optional<std::int64_t> number = model::leading_integer(text);
  if (!number) return invalid_as("integer", spec);
  if (*number < 0 && spec.type == ValueType::kCount) return invalid_as("count", spec);
  if (is_whole_number(text)) return std::nullopt;
  return cat("is read as ", *number);
}

Complaint decimal_complaint(const ValueSpec& spec, std::string_view text) {
  const std::string copy(text);
  char* end = nullptr;
  (void)std::strtod(copy.c_str(), &end);
  const auto length = static_cast<std::size_t>(end - copy.c_str());
  if (length == 0) return invalid_as("number", spec);
  if (length == text.size()) return std::nullopt;
  return cat("is read as ", text.substr(0, length));
}

Complaint score_complaint(const ValueSpec& spec, std::string_view text) {
  if (const std::optional<base::Score> score = model::read_score(text, {})) {
    if (!model::leading_integer(text) || is_whole_number(text)) return std::nullopt;
    return cat("is read as ", base::to_string(*score));
  }
  const bool means_infinity = base::to_lower(text).find("inf") != std::string::npos;
  if (!means_infinity) return invalid_as("score", spec);
  return invalid_as("score", spec) +
         advice_to_write(text.starts_with('-') ? "-INFINITY" : "INFINITY");
}

std::optional<base::Milliseconds> duration_as_read(ValueType type, std::string_view text) {
  if (type == ValueType::kMonitorInterval) return base::parse_monitor_interval(text);
  if (type == ValueType::kWatchdogTimeout && base::to_lower(text).starts_with('p'))
    return std::nullopt;
  const std::optional<std::int64_t> length = model::read_interval_ms(text);
  if (!length || *length < 0) return std::nullopt;
  return base::Milliseconds(*length);
}

Complaint duration_complaint(const ValueSpec& spec, std::string_view text) {
  const std::optional<base::Milliseconds> read = duration_as_read(spec.type, text);
  const std::optional<base::Milliseconds> intended = base::intended_duration(text);
  if (read && read == intended) return std::nullopt;
  const std::string advice = intended ? advice_to_write(base::format_duration(*intended)) : "";
  if (!read) return invalid_as("duration", spec) + advice;
  const bool falls_back = spec.type != ValueType::kDuration && spec.type != ValueType::kHostDelays;
  if (read->count() == 0 && falls_back) return cat("is read as 0 and ", spec.fallback, advice);
  return cat("is read as ", base::format_duration(*read), advice);
}

/// A negative duration is valid here, and only its sign counts.
Complaint watchdog_complaint(const ValueSpec& spec, std::string_view text) {
  if (text.starts_with('-')) {
    const auto length = duration_as_read(spec.type, text.substr(1));
    if (length && length->count() > 0) return std::nullopt;
  }
  return duration_complaint(spec, text);
}

Complaint host_delays_complaint(const ValueSpec& spec, std::string_view text) {
  if (text.find(':') == std::string_view::npos) return duration_complaint(spec, text);
  if (const auto clock = base::intended_duration(text)) {
    return invalid_as("duration", spec) + advice_to_write(base::format_duration(*clock));
  }
  for (const std::string_view entry : base::split(text, "; \t")) {
    const std::string_view delay = entry.substr(entry.find_first_of(":=") + 1);
    if (const Complaint complaint = duration_complaint(spec, delay)) {
      return cat("has the delay '", delay, "', which ", *complaint);
    }
  }
  return std::nullopt;
}

/// Only the fraction of a second is too small to matter: "10.30" is read as 10:00.
bool has_fraction_of_hour_or_minute(std::string_view text) {
  const std::size_t point = text.find_first_of(".,");
  if (point == std::string_view::npos) return false;
  std::string_view clock = text.substr(0, point);
  clock.remove_prefix(clock.find_last_of("T ") + 1);
  return std::count(clock.begin(), clock.end(), ':') < 2 && clock.size() < 6;
}

Complaint date_complaint(const ValueSpec& spec, std::string_view text) {
  const bool is_valid = base::parse_timestamp(text, {}).ok();
  if (is_valid && !has_fraction_of_hour_or_minute(text)) return std::nullopt;
  const std::optional<base::Timestamp> read = base::parse_rule_date(text, {});
  if (!read || (!is_valid && spec.type == ValueType::kOrigin)) return invalid_as("date", spec);
  std::string shown = base::format_timestamp(*read);
  // A time is local if its reading depends on the local offset.
  if (base::parse_rule_date(text, {.seconds = 0, .utc_offset = 3600}) != read) {
    shown.replace(shown.size() - 1, 1, " local time");
  }
  // A time without a date is a time of the current day, which this check does not know.
  if (base::parse_rule_date(text, {.seconds = base::kSecondsPerDay, .utc_offset = 0}) != read) {
    shown.erase(0, shown.find(' ') + 1);
  }
  return cat("is read as ", shown);
}

Complaint range_complaint(const ValueSpec& spec, std::string_view text) {
  const std::size_t dash = text.find('-');
  const std::string_view low = base::trim(text.substr(0, dash));
  const std::string_view high =
      dash == std::string_view::npos ? low : base::trim(text.substr(dash + 1));
  const auto is_bound = [](std::string_view bound) {
    return bound.empty() || is_plain_integer(bound);
  };
  if (is_bound(low) && is_bound(high) && !(low.empty() && high.empty())) return std::nullopt;
  return invalid_as("range", spec);
}

Complaint complaint_about(const ValueSpec& spec, std::string_view value) {
  const std::string_view text = base::trim(value);
  if (spec.accepts_default && base::equal_ignoring_case(text, "default")) return std::nullopt;
  switch (spec.type) {
    case ValueType::kBoolean:
    case ValueType::kReplicatedBoolean:
      return boolean_complaint(spec, value);
    case ValueType::kScore:
      return score_complaint(spec, text);
    case ValueType::kInteger:
    case ValueType::kCount:
    case ValueType::kLimit:
      return integer_complaint(spec, text);
    case ValueType::kDecimal:
      return decimal_complaint(spec, text);
    case ValueType::kDuration:
    case ValueType::kTimeout:
    case ValueType::kMonitorInterval:
      return duration_complaint(spec, text);
    case ValueType::kWatchdogTimeout:
      return watchdog_complaint(spec, text);
    case ValueType::kHostDelays:
      return host_delays_complaint(spec, text);
    case ValueType::kRuleDate:
    case ValueType::kOrigin:
      return date_complaint(spec, text);
    case ValueType::kRange:
      return range_complaint(spec, text);
  }
  return std::nullopt;
}

class MisreadFinder {
 public:
  explicit MisreadFinder(xml::Element configuration) : references_(configuration) {}

  void visit(xml::Element element) {
    constexpr std::array<std::string_view, 4> kSetTags = {"instance_attributes", "meta_attributes",
                                                          "utilization", "cluster_property_set"};
    for (const xml::Attribute attribute : element.attributes()) {
      if (attribute.name == "id") continue;
      check(element, cib::attribute_spec(element, attribute.name), attribute);
    }
    if (std::find(kSetTags.begin(), kSetTags.end(), element.name()) != kSetTags.end()) {
      check_pairs(element);
    }
    for (const xml::Element child : element.children()) {
      if (!child.is("nvpair")) visit(child);
    }
  }

  std::vector<std::string> take() && { return std::move(lines_); }

 private:
  void check_pairs(xml::Element set) {
    const xml::Element source = references_.resolve(set);
    if (!source) return;
    std::set<std::string_view> names;
    for (const xml::Element child : source.children("nvpair")) {
      const xml::Element pair = references_.resolve(child);
      const auto value = pair ? pair.attribute("value") : std::nullopt;
      if (!value || *value == "#default") continue;
      const std::string_view name = child.attribute_or("name", pair.attribute_or("name", {}));
      // Only the first value of a name in a set is ever read.
      if (names.insert(name).second) check(pair, cib::pair_spec(set, name), {name, *value});
    }
  }

  void check(xml::Element element, const ValueSpec* spec, xml::Attribute value) {
    const Complaint complaint =
        spec == nullptr ? std::nullopt : complaint_about(*spec, value.value);
    if (!complaint) return;
    std::string line = base::printable(cat(element.name(), " '", element.id(), "': ", value.name,
                                           " '", value.value, "' ", *complaint));
    if (seen_.insert(line).second) lines_.push_back(std::move(line));
  }

  References references_;
  std::vector<std::string> lines_;
  std::set<std::string> seen_;
};

}  // namespace

std::vector<std::string> find_misread_values(xml::Element cib) {
  const xml::Element configuration = cib.first_child("configuration");
  if (!configuration) return {};
  MisreadFinder finder(configuration);
  finder.visit(configuration);
  if (const xml::Element status = cib.first_child("status")) {
    for (const xml::Element node : status.children("node_state")) {
      for (const xml::Element attributes : node.children("transient_attributes")) {
        finder.visit(attributes);
      }
    }
  }
  return std::move(finder).take();
}

}  // namespace systole::cib_model
