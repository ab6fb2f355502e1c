#include "crmd/observer/jobs/core/attribution.h"

#include <algorithm>
#include <utility>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

std::vector<std::string_view> words_of_code(std::string_view text) {
  std::vector<std::string_view> words;
  for (const std::string_view line : base::split(text, "\n")) {
    if (!base::trim(line).starts_with('#'))
      words.append_range(base::split(line, " \t\r\"'`;:,=<>|&()[]"));
  }
  return words;
}

/// Empty if the text names nothing of the service.
std::string named_part(std::string_view text, const ServiceMarks& service) {
  const std::set<std::string> paths = paths_in_text(text);
  for (const std::string& folder : service.folders) {
    if (std::ranges::any_of(paths, [&](const std::string& each) { return lies_in(each, folder); }))
      return folder;
  }
  for (const std::string_view word : words_of_code(text)) {
    std::string name(lies_in_any(word, "/bin /sbin /usr") ? name_of(word) : word);
    if (service.programs.contains(name) || service.units.contains(name) ||
        service.units.contains(name + ".service"))
      return name;
  }
  return "";
}

}  // namespace

std::set<std::string> paths_in_text(std::string_view text) {
  std::set<std::string> paths;
  for (std::string_view word : words_of_code(text)) {
    // "//" is what remains of a URL.
    if (!word.starts_with('/') || word.starts_with("//")) continue;
    if (const auto open = word.find_first_of("$%*?{\\"); open != std::string_view::npos)
      word = word.substr(0, word.rfind('/', open));
    if (word.size() > 1) paths.insert(normal_path(word));
  }
  return paths;
}

std::set<std::string> relative_paths_in_text(std::string_view text, const std::string& home) {
  std::set<std::string> paths;
  std::string folder = home;
  bool is_folder = false;
  for (const std::string_view word : words_of_code(text)) {
    const std::string_view first = word.substr(0, word.find('/'));
    const bool is_in_home = first == "~" || first == "$HOME" || first == "${HOME}";
    const std::string path = is_in_home      ? base::cat(home, word.substr(first.size()))
                             : first.empty() ? std::string(word)
                                             : base::cat(folder, "/", word);
    if (std::exchange(is_folder, word == "cd")) {
      folder = path;
    } else if (!first.empty() && word.find_first_of("/.") != std::string_view::npos) {
      paths.insert(normal_path(path));
    }
  }
  return paths;
}

std::string reason_to_attribute(const JobFacts& job, const ServiceMarks& service) {
  for (const std::string& user : job.users) {
    if (service.users.contains(user)) return "it runs as " + user;
  }
  if (!job.is_packaged) {
    const std::string part = named_part(job.text, service);
    if (!part.empty()) return "it names " + part;
  }
  for (const std::string& folder : job.own_folders) {
    if (service.folders.contains(folder)) return "";
    const auto is_inside = [&](const std::string& each) { return lies_in(each, folder); };
    if (std::ranges::any_of(service.named_paths, is_inside))
      return base::cat("the settings of ", service.name, " use files in ", folder);
  }
  const std::string part = named_part(job.own_settings, service);
  return part.empty() ? "" : "its settings name " + part;
}

}  // namespace systole::observer
