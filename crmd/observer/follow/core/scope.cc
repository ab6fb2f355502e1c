#include "crmd/observer/follow/core/scope.h"

#include <fnmatch.h>

#include <algorithm>

#include "crmd/observer/follow/core/version.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "lib/model/rows.h"

namespace systole::observer::follow {
namespace {

bool matches_any(const std::vector<std::string>& patterns, const std::string& path) {
  return std::ranges::any_of(patterns, [&](const std::string& each) {
    return fnmatch(each.c_str(), path.c_str(), FNM_LEADING_DIR) == 0;
  });
}

/// Whether one of the two paths lies in the other.
bool is_on_line_of(std::string_view root, std::string_view path) {
  const auto take_part = [](std::string_view& rest) {
    const std::string_view part = rest.substr(0, rest.find('/', 1));
    rest.remove_prefix(part.size());
    return part;
  };
  while (!root.empty() && !path.empty()) {
    const std::string_view wanted = take_part(root);
    if (wanted != take_part(path) && wanted != "/*") return false;
  }
  return true;
}

}  // namespace

bool MachineFiles::is_identity(const std::string& path) const {
  return path.starts_with('/') && matches_any(identity, path);
}

bool MachineFiles::is_behaviour(const std::string& path) const {
  return path.starts_with('/') && matches_any(behaviour, path);
}

base::Result<MachineFiles> parse_machine_files(std::string_view text) {
  std::vector<std::string_view> words;
  for (const std::string_view line : base::split(text, "\r\n")) {
    if (!base::trim(line).starts_with('#')) words.append_range(base::split(line, " \t"));
  }
  if (words.empty() || words.front() != "systole-machine-files-1")
    return {base::Errc::kVersion, "it does not begin with systole-machine-files-1"};
  MachineFiles lists;
  std::vector<std::string>* list = nullptr;
  for (const std::string_view word : std::span(words).subspan(1)) {
    if (word == "[identity]" || word == "[behaviour]") {
      list = word == "[identity]" ? &lists.identity : &lists.behaviour;
    } else if (list != nullptr && word.find_first_of("/*") == 0) {
      list->emplace_back(word);
    } else {
      return {base::Errc::kSchema, base::cat("'", word, "' is no pattern of a known section")};
    }
  }
  return lists;
}

bool Scope::covers(std::string_view key) const {
  const auto [rule, subject] = finding_name(key);
  if (roots.empty() || model::is_accepted(accepted, rule, subject)) return false;
  if (!key.starts_with('/')) {
    return !model::is_accepted(accepted, model::readiness_rule::kFileDiffers,
                               key.starts_with("host:") ? kHostsFile : "/etc/passwd");
  }
  const auto has_it = [&](const std::string& root) { return is_on_line_of(root, key); };
  return (std::ranges::any_of(roots, has_it) || std::ranges::any_of(named, has_it)) &&
         std::ranges::none_of(closed, [&](const auto& mount) { return lies_in(key, mount); });
}

std::set<std::string> usual_roots() {
  std::set<std::string> roots = {"/etc",       "/home/*/.ssh/authorized_keys", "/srv",
                                 "/usr/local", "/var/spool/cron/crontabs",     "/var/www"};
  for (const std::string_view each : kRootsSharedWithPackages) roots.emplace(each);
  return roots;
}

void append_scope(const Scope& scope, std::string& text) {
  for (const std::string& each : scope.roots) model::append_row({"root", each}, text);
  for (const std::string& each : scope.named) model::append_row({"named", each}, text);
  for (const std::string& each : scope.closed) model::append_row({"closed", each}, text);
  model::append_row({"accepted", scope.accepted}, text);
}

Scope parse_scope(std::string_view text) {
  Scope scope;
  for (const std::string_view each : base::split(text, " ")) {
    const model::Row row(each);
    const bool is_path = row[1].starts_with('/') && is_valid_key(row[1]);
    if (row[0] == "root" && is_path) scope.roots.insert(row[1]);
    if (row[0] == "named" && is_path) scope.named.insert(row[1]);
    if (row[0] == "closed" && is_path) scope.closed.insert(row[1]);
    if (row[0] == "accepted") scope.accepted = row[1];
  }
  return scope;
}

}  // namespace systole::observer::follow
