#pragma once

#include <string_view>

#include "lib/xml/element.h"

/// The values of a CIB that the cluster itself interprets, and their types. All other values, such
/// as the parameters of agents, are text and are never changed.
namespace systole::cib {

enum class ValueType {
  kBoolean,
  /// A boolean that every replica reads while it applies a replicated message. Blanks around it
  /// must stay invalid: members of older releases read it so, and the replicas would diverge.
  kReplicatedBoolean,
  kScore,
  kInteger,   ///< text after the digits is ignored
  kCount,     ///< an integer that is invalid if it is negative
  kLimit,     ///< an integer whose reader needs usable_value() to remove the text after the digits
  kDecimal,   ///< a floating-point number
  kDuration,  ///< as base::parse_duration() reads it
  kTimeout,   ///< a duration for which zero selects the default
  kMonitorInterval,  ///< as base::parse_monitor_interval() reads it
  kWatchdogTimeout,  ///< as base::parse_watchdog_timeout() reads it
  kHostDelays,       ///< a duration, or a list of HOST:DURATION
  kRuleDate,         ///< as base::parse_rule_date() reads it
  kOrigin,           ///< a date as base::parse_timestamp() reads it
  kRange,            ///< N, N-M, N- or -M
};

struct ValueSpec {
  /// One name, or a pattern with one `*`.
  std::string_view name;
  ValueType type;
  /// What happens to an invalid value. It completes the sentence "The value is invalid and ...".
  std::string_view fallback;
  /// The word "default" is valid, and means the same as no value.
  bool accepts_default = false;
};

/// The type of the nvpair `name` in `set`; null for text. If the set is included by `id-ref`, pass
/// the referring element, because the meaning depends on its parent.
const ValueSpec* pair_spec(xml::Element set, std::string_view name);

/// The type of the XML attribute `name` of `element`; null for text.
const ValueSpec* attribute_spec(xml::Element element, std::string_view name);

/// Whether `set` holds parameters of a resource. They enter its digests, so the planner must keep
/// them as they are written, or it would restart the resource.
bool holds_parameters(xml::Element set);

/// Whether an operation called `name` is a monitor, under either of its names.
bool is_monitor(std::string_view name);

/// The part of `value` that readers interpret: without surrounding blanks, and for a limit without
/// the text after the digits. `spec` may be null, which returns the whole value.
std::string_view usable_value(const ValueSpec* spec, std::string_view value);

}  // namespace systole::cib
