#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "policy/plan.h"
#include "policy/status/status.h"

namespace systole::xml {
class Element;
}

namespace systole::policy {

/// Something in a configuration that fits its schema, or is not held against one, and still makes
/// no sense.
struct Problem {
  enum class Severity { kCritical, kError, kWarning, kNotice };
  Severity severity = Severity::kError;
  /// The configuration counts as invalid for it; the others are only worth a look.
  bool is_fault = true;
  std::string text;  ///< the standard sentence, where there is one
  /// It names a value that is not read as it is written. One -V shows it, whatever its severity.
  bool is_misread_value = false;
  /// It reports an unclean node, which Pacemaker 3 no longer holds against a configuration.
  bool is_unclean_node = false;

  /// The line for standard error; nothing where it takes more verbosity to be told.
  std::optional<std::string> line(int verbosity) const;
};

/// Problems as they are found.
class Problems {
 public:
  template <typename... Pieces>
  void error(const Pieces&... pieces) {
    list_.push_back({Problem::Severity::kError, true, base::cat(pieces...)});
  }
  template <typename... Pieces>
  void warning(const Pieces&... pieces) {
    list_.push_back({Problem::Severity::kWarning, true, base::cat(pieces...)});
  }
  template <typename... Pieces>
  void unclean_node(const Pieces&... pieces) {
    warning(pieces...);
    list_.back().is_unclean_node = true;
  }
  /// What is mended in reading.
  template <typename... Pieces>
  void remark(Problem::Severity severity, const Pieces&... pieces) {
    list_.push_back({severity, false, base::cat(pieces...)});
  }

  /// It is no fault: Pacemaker accepts the configuration, and tools such as crmsh would refuse
  /// every further change if crm_verify failed.
  void misread_value(std::string text) {
    list_.push_back({Problem::Severity::kWarning, false, std::move(text), true});
  }

  std::vector<Problem> take() && { return std::move(list_); }

 private:
  std::vector<Problem> list_;
};

/// Everything that makes no sense in the CIB `cib`, of which `status` was read: options, then
/// resources with their operations, then constraints, each in the order of the configuration.
/// Nothing of it keeps the engine from planning for the rest.
std::vector<Problem> find_problems(xml::Element cib, const Status& status);

/// An error for each date, range or duration in the rules of `cib` that cannot be read at all.
std::vector<Problem> find_invalid_dates(xml::Element cib);

/// What is wrong with the cluster rather than with its configuration, as it is recorded: nodes in
/// unknown states, operations that failed, what runs and is no longer configured. `status` must
/// have been read with remarks, in whose order they are.
std::vector<Problem> find_status_problems(const Status& status);

/// What came up in planning: resources kept off their nodes or found on several, actions that
/// cannot be done. `plan` must have been made with remarks.
std::vector<Problem> find_plan_problems(const Plan& plan);

/// The nodes that are to be fenced, and those that should be and cannot.
std::vector<Problem> find_fencing_problems(const Plan& plan);

/// Orders that cannot be kept, and what keeps nodes from shutting down.
std::vector<Problem> find_order_problems(const Plan& plan);

}  // namespace systole::policy
