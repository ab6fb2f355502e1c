#include <string>
#include <vector>

#include "agents/tester/checks.h"
#include "agents/tester/session.h"
#include "lib/base/strings.h"

namespace systole::tester {
namespace {

/// Not a number, and not an option of any select parameter.
constexpr const char* kWrongValue = "not-a-valid-value";

/// Many agents mark a parameter as required although they have a default for it.
bool must_be_given(const ocf::ParameterMetadata& parameter) {
  return parameter.required && !parameter.deprecated &&
         parameter.default_value.value_or("").empty();
}

/// Only validate-all gets bad parameters. A start with one missing could fall back to a default
/// and act on a service that is not the one under test.
void expect_rejection(Session& session, Rule rule, const std::string& name,
                      const std::optional<std::string>& value) {
  using model::ExitCode;
  const Call call = session.run({.action = "validate-all", .changed = {{name, value}}});
  Check check{.rule = rule,
              .step = value ? base::cat("validate with ", name, "=", *value)
                            : base::cat("validate without ", name),
              .call = call};
  if (!call.exited()) {
    session.judge(rule, check.step, call, {ExitCode::kNotConfigured});
    return;
  }
  if (call.code != ExitCode::kNotConfigured && call.code != ExitCode::kInvalidArgument) {
    const bool accepted = call.code == ExitCode::kOk;
    check.verdict = accepted && !value ? Verdict::kFailed : Verdict::kWarning;
    check.message = base::cat("validate-all ", describe_end(call), "; expected exit code ",
                              describe_code(ExitCode::kNotConfigured));
  } else if (base::to_lower(call.exit_reason).find(base::to_lower(name)) == std::string::npos) {
    check.verdict = Verdict::kWarning;
    check.message = base::cat("the exit reason does not name the parameter ", name);
  }
  session.record(std::move(check));
}

}  // namespace

base::Result<void> check_given_parameters(Session& session) {
  const NamedValues& given = session.settings().parameters;
  for (const auto& [name, value] : given) {
    // These are read by the executor or by the shell functions, not by the agent itself.
    const bool common = name == "OCF_CHECK_LEVEL" || name.starts_with("trace_");
    if (common || session.metadata().parameter(name) != nullptr) continue;
    session.notice(base::cat("the agent's metadata does not list the parameter '", name, "'"));
  }
  std::vector<std::string> missing;
  for (const ocf::ParameterMetadata& each : session.metadata().parameters) {
    if (must_be_given(each) && !given.contains(each.name)) missing.push_back(each.name + "=VALUE");
  }
  if (missing.empty()) return {};
  return {base::Errc::kUsage, base::cat(session.report().agent, " has required parameters; add ",
                                        base::join(missing, " "))};
}

bool check_validation(Session& session) {
  if (!session.wants(Rule::kValidate)) return true;
  const std::string step = "validate the given parameters";
  if (session.metadata().action("validate-all") == nullptr) {
    session.record({.rule = Rule::kValidate,
                    .step = step,
                    .verdict = Verdict::kWarning,
                    .message = "validate-all is not advertised, so tools cannot check parameters"});
    return true;
  }
  if (!session.expect_success(Rule::kValidate, step, {.action = "validate-all"})) return false;
  for (const ocf::ParameterMetadata& each : session.metadata().parameters) {
    if (must_be_given(each) && session.wants(Rule::kMissingParameter)) {
      expect_rejection(session, Rule::kMissingParameter, each.name, std::nullopt);
    }
    const bool typed = each.type == "integer" || each.type == "select";
    if (typed && !each.deprecated && session.wants(Rule::kWrongParameter)) {
      expect_rejection(session, Rule::kWrongParameter, each.name, kWrongValue);
    }
  }
  return true;
}

}  // namespace systole::tester
