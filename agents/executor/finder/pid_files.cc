#include "agents/executor/finder/pid_files.h"

#include <glob.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "agents/executor/finder/read_file.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"

namespace systole::executor::finder {
namespace {

namespace fs = std::filesystem;
using Variables = std::map<std::string, std::string, std::less<>>;

constexpr const char* kNginxDefaultPidFile = "/run/nginx.pid";
/// A file that includes itself under ever new names must not exhaust the stack.
constexpr int kMaxIncludeDepth = 16;
constexpr base::Milliseconds kEnvFilesTimeout{5000};

/// What differs between the configuration languages of nginx and Apache.
struct Syntax {
  std::string_view statement_ends;
  std::string_view pid_directive;
};
constexpr Syntax kNginxSyntax{.statement_ends = ";{}", .pid_directive = "pid"};
constexpr Syntax kApacheSyntax{.statement_ends = "\n", .pid_directive = "PidFile"};

/// Splits a configuration into statements and those into words, without comments and quotes.
std::vector<std::vector<std::string>> statements_of(std::string_view text, const Syntax& syntax) {
  std::vector<std::vector<std::string>> statements(1);
  bool in_word = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (syntax.statement_ends.find(c) != std::string_view::npos) {
      if (!statements.back().empty()) statements.emplace_back();
      in_word = false;
    } else if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      in_word = false;
    } else if (in_word) {
      statements.back().back().push_back(c);
    } else if (c == '#') {
      at = std::min(text.find('\n', at), text.size()) - 1;
    } else if (c == '"' || c == '\'') {
      // A quote ends with its line, so that a stray one cannot hide the rest of the file.
      const std::size_t end =
          std::min(text.find_first_of(std::string{c, '\n'}, at + 1), text.size());
      statements.back().emplace_back(text.substr(at + 1, end - at - 1));
      at = end < text.size() && text[end] == c ? end : end - 1;
    } else {
      statements.back().emplace_back(1, c);
      in_word = true;
    }
  }
  return statements;
}

std::string expand_variables(std::string_view word, const Variables& variables) {
  std::string expanded;
  while (true) {
    const std::size_t begin = word.find("${");
    const std::size_t end = word.find('}', begin);
    if (end == std::string_view::npos) return expanded.append(word);
    expanded.append(word.substr(0, begin));
    const auto found = variables.find(word.substr(begin + 2, end - begin - 2));
    if (found != variables.end()) expanded.append(found->second);
    word.remove_prefix(end + 1);
  }
}

/// The files that an include names: those that match its pattern, or those in its directory.
std::vector<std::string> included_files(const fs::path& pattern) {
  std::error_code error;
  const fs::path files = fs::is_directory(pattern, error) ? pattern / "*" : pattern;
  glob_t matches{};
  std::vector<std::string> paths;
  if (glob(files.c_str(), 0, nullptr, &matches) == 0) {
    paths.assign(matches.gl_pathv, matches.gl_pathv + matches.gl_pathc);
  }
  globfree(&matches);
  return paths;
}

/// A search for the first PID file directive, which is the one that Debian's agents use.
struct PidFileSearch {
  Syntax syntax;
  fs::path root;  ///< relative paths start here
  Variables variables{};
  std::set<std::string> visited{};

  std::string in_file(const std::string& path, int depth) {
    if (depth > kMaxIncludeDepth || !visited.insert(path).second) return {};
    for (const auto& words : statements_of(read_regular_file(path), syntax)) {
      if (words.size() < 2) continue;
      const auto is = [&](std::string_view name) {
        return base::equal_ignoring_case(words[0], name);
      };
      const std::string value = expand_variables(words[1], variables);
      if (value.empty()) continue;
      if (is(syntax.pid_directive)) return root / value;
      if (is("ServerRoot")) root = value;
      if (is("Define") && words.size() > 2)
        variables[value] = expand_variables(words[2], variables);
      if (!is("Include") && !is("IncludeOptional")) continue;
      for (const std::string& file : included_files(root / value)) {
        if (std::string found = in_file(file, depth + 1); !found.empty()) return found;
      }
    }
    return {};
  }
};

Variables source_env_files(const std::string& env_files) {
  process::Command shell{
      .argv = {"/bin/sh", "-c", R"(set -a; for f; do [ ! -f "$f" ] || . "$f"; done >&2; env -0)",
               "sh"},
      .environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}};
  for (const std::string_view file : base::split(env_files, " \t")) shell.argv.emplace_back(file);
  const base::Result<process::Outcome> outcome = process::run(shell, {.timeout = kEnvFilesTimeout});
  Variables variables;
  if (!outcome) return variables;
  for (const std::string_view entry : base::split(outcome->out.head, std::string_view("\0", 1))) {
    const std::size_t equals = entry.find('=');
    if (equals == std::string_view::npos) continue;
    variables.emplace(entry.substr(0, equals), entry.substr(equals + 1));
  }
  return variables;
}

}  // namespace

std::optional<pid_t> read_pid_file(const std::string& path) {
  const std::string text = read_regular_file(path);
  const std::optional<pid_t> pid =
      base::parse_integer<pid_t>(base::trim(std::string_view(text).substr(0, text.find('\n'))));
  return pid && *pid > 0 ? pid : std::nullopt;
}

std::string nginx_pid_file(const std::string& config) {
  PidFileSearch search{.syntax = kNginxSyntax, .root = fs::path(config).parent_path()};
  const std::string found = search.in_file(config, 0);
  return found.empty() ? kNginxDefaultPidFile : found;
}

std::string apache_pid_file(const std::string& config, const std::string& env_files) {
  PidFileSearch search{.syntax = kApacheSyntax,
                       .root = fs::path(config).parent_path(),
                       .variables = source_env_files(env_files)};
  return search.in_file(config, 0);
}

}  // namespace systole::executor::finder
