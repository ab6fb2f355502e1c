#include <array>

#include "lib/base/printable.h"
#include "lib/cib_model/misread_values.h"
#include "lib/xml/element.h"
#include "policy/verify/checks.h"

namespace systole::policy {
namespace {

std::set<std::string_view> templates_and_tags(xml::Element configuration) {
  std::set<std::string_view> ids;
  const auto collect = [&](std::string_view section, std::string_view kind) {
    const xml::Element parent = configuration.first_child(section);
    if (!parent) return;
    for (const xml::Element child : parent.children(kind)) ids.insert(child.id());
  };
  collect("resources", "template");
  collect("tags", "tag");
  return ids;
}

struct SeverityWord {
  Problem::Severity severity;
  std::string_view word;
  int verbosity;  ///< from which on it is told
};

constexpr std::array kSeverities = {SeverityWord{Problem::Severity::kCritical, "crit", 0},
                                    SeverityWord{Problem::Severity::kError, "error", 1},
                                    SeverityWord{Problem::Severity::kWarning, "warning", 2},
                                    SeverityWord{Problem::Severity::kNotice, "notice", 3}};

}  // namespace

std::optional<std::string> Problem::line(int verbosity) const {
  for (const SeverityWord& row : kSeverities) {
    if (row.severity != severity || (is_misread_value ? 1 : row.verbosity) > verbosity) continue;
    return base::cat("(find_problems) \t", row.word, ": ", base::printable(text));
  }
  return std::nullopt;
}

std::vector<Problem> find_problems(xml::Element cib, const Status& status) {
  Problems problems;
  const xml::Element configuration = cib.first_child("configuration");
  if (!configuration) return {};
  const verify::Subject subject{configuration, status, problems, templates_and_tags(configuration)};
  verify::check_options(subject);
  verify::check_references(subject);
  verify::check_nodes(subject);
  verify::check_resources(subject);
  verify::check_constraints(subject);
  verify::check_order_loops(subject);
  for (std::string& text : cib_model::find_misread_values(cib)) {
    problems.misread_value(std::move(text));
  }
  return std::move(problems).take();
}

}  // namespace systole::policy
