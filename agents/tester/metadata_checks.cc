#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>
#include <string_view>
#include <system_error>

#include "agents/tester/checks.h"
#include "agents/tester/session.h"
#include "lib/base/strings.h"

namespace systole::tester {
namespace {

/// Debian's user nobody and group nogroup.
constexpr process::User kNobody{.uid = 65534, .gid = 65534};

/// The types of OCF 1.1, and "time" of the DTD of OCF 1.0.
constexpr std::array<std::string_view, 5> kParameterTypes = {"string", "integer", "boolean",
                                                             "select", "time"};

struct MetadataProblems {
  std::vector<std::string> errors;    ///< the cluster or its tools will misbehave
  std::vector<std::string> warnings;  ///< the standard is violated, but the cluster works
};

void inspect_parameters(const ocf::Metadata& metadata, MetadataProblems& problems) {
  const auto is_name_character = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::set<std::string> seen;
  for (const ocf::ParameterMetadata& each : metadata.parameters) {
    const std::string subject = base::cat("parameter '", each.name, "' ");
    if (each.name.empty()) problems.errors.emplace_back("a parameter has no name");
    if (!seen.insert(each.name).second) problems.errors.push_back(subject + "is listed twice");
    if (!std::all_of(each.name.begin(), each.name.end(), is_name_character)) {
      problems.warnings.push_back(subject + "has a name that a shell variable cannot have");
    }
    if (std::find(kParameterTypes.begin(), kParameterTypes.end(), each.type) ==
        kParameterTypes.end()) {
      problems.warnings.push_back(base::cat(subject, "has the unknown type '", each.type, "'"));
    }
    if (each.type == "select" && each.choices.empty()) {
      problems.errors.push_back(subject + "has the type select but no <option>");
    }
    if (each.short_description.empty() && each.long_description.empty()) {
      problems.warnings.push_back(subject + "has no description");
    }
  }
}

void inspect_actions(const ocf::Metadata& metadata, MetadataProblems& problems) {
  const auto has = [&](std::string_view name) { return metadata.action(name) != nullptr; };
  for (const char* name : {"start", "stop", "monitor"}) {
    if (!has(name)) problems.errors.push_back(base::cat("action ", name, " is not advertised"));
  }
  if (!has("meta-data")) problems.warnings.emplace_back("action meta-data is not advertised");
  if (has("promote") != has("demote")) {
    problems.errors.emplace_back("only one of promote and demote is advertised");
  }
  if (has("migrate_to") != has("migrate_from")) {
    problems.errors.emplace_back("only one of migrate_to and migrate_from is advertised");
  }
  for (const ocf::ActionMetadata& each : metadata.actions) {
    if (each.timeout.value_or(base::Milliseconds(0)).count() > 0) continue;
    problems.errors.push_back(base::cat("action ", each.name, " has no valid timeout"));
  }
  const bool reloadable = std::any_of(metadata.parameters.begin(), metadata.parameters.end(),
                                      [](const auto& each) { return each.reloadable; });
  if (reloadable && !has("reload-agent")) {
    problems.warnings.emplace_back("a parameter is reloadable, but reload-agent is not advertised");
  }
}

void check_content(Session& session, std::string_view text) {
  const ocf::Metadata& metadata = session.metadata();
  MetadataProblems problems;
  if (!base::trim(text).starts_with('<')) {
    problems.errors.emplace_back("text precedes the XML, which crmsh and pcs cannot parse");
  }
  if (metadata.name.empty()) problems.errors.emplace_back("<resource-agent> has no name");
  if (!metadata.ocf_version.starts_with("1.")) {
    problems.warnings.emplace_back("<version> should be the version of the OCF standard, 1.1");
  }
  if (metadata.short_description.empty() && metadata.long_description.empty()) {
    problems.warnings.emplace_back("the agent has no description");
  }
  inspect_parameters(metadata, problems);
  inspect_actions(metadata, problems);

  Check check{.rule = Rule::kMetadata, .step = "check the content of the metadata"};
  if (!problems.warnings.empty()) check.verdict = Verdict::kWarning;
  if (!problems.errors.empty()) check.verdict = Verdict::kFailed;
  problems.errors.insert(problems.errors.end(), problems.warnings.begin(), problems.warnings.end());
  check.message = base::join(problems.errors, "; ");
  session.record(std::move(check));
}

bool others_have(const std::filesystem::path& path, std::filesystem::perms wanted) {
  std::error_code error;
  return (std::filesystem::status(path, error).permissions() & wanted) == wanted;
}

/// An agent that is being written often lies in a private home directory.
bool others_can_reach(const std::string& file) {
  std::error_code error;
  for (std::filesystem::path path :
       {std::filesystem::path(file), std::filesystem::canonical(file, error)}) {
    while (path.has_relative_path()) {
      path = path.parent_path();
      if (!others_have(path, std::filesystem::perms::others_exec)) return false;
    }
  }
  return true;
}

void check_permissions(Session& session) {
  using std::filesystem::perms;
  const std::string& path = session.settings().target.path;
  const bool open_to_all = others_have(path, perms::others_read | perms::others_exec);
  if (open_to_all && geteuid() == 0 && others_can_reach(path)) {
    std::string text;
    const Call call = session.driver().run_metadata(kNobody, text);
    session.judge(Rule::kPermissions, "run meta-data as user nobody", call, {model::ExitCode::kOk});
    return;
  }
  Check check{.rule = Rule::kPermissions, .step = "check the mode of the file"};
  if (!open_to_all) {
    check.verdict = Verdict::kFailed;
    check.message = base::cat("other users cannot run the agent; fix it with: chmod 755 ", path);
  }
  session.record(std::move(check));
}

}  // namespace

bool check_metadata(Session& session) {
  const std::string step = "run meta-data";
  std::string text;
  Call call = session.driver().run_metadata(std::nullopt, text);
  base::Result<ocf::Metadata> metadata = ocf::parse_metadata(text);
  if (call.exited_with(model::ExitCode::kOk) && !metadata) {
    session.record({.rule = Rule::kMetadata,
                    .step = step,
                    .verdict = Verdict::kFailed,
                    .message = base::cat("cannot parse the output: ", metadata.error().message),
                    .call = call});
    return false;
  }
  if (!session.judge(Rule::kMetadata, step, call, {model::ExitCode::kOk})) return false;
  session.set_metadata(std::move(*metadata));
  check_content(session, text);
  if (session.wants(Rule::kPermissions)) check_permissions(session);
  return true;
}

}  // namespace systole::tester
