#include "crmd/admin/machines/unit_containers.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::crmd::machines {
namespace {

void note_docker_command(std::string_view command, ContainerStarts& found) {
  const std::vector<std::string_view> words = base::split(command, " \t=\"'");
  const auto program = std::ranges::find_if(words, [](std::string_view word) {
    word.remove_prefix(word.rfind('/') + 1);
    return word == "docker" || word == "docker-compose";
  });
  const auto find = [&](std::string_view word) { return std::find(program, words.end(), word); };
  const auto has = [&](std::string_view word) { return find(word) != words.end(); };
  if (program == words.end() || has("exec")) return;
  if (has("run") || has("create")) {
    const auto option = find("--restart");
    if (words.end() - option > 1 && option[1] != "no") found.can_restart = true;
  } else if (program->ends_with("compose") || has("compose")) {
    if (has("up") || has("start")) found.can_restart = true;
  } else if (has("start")) {
    for (auto word = find("start") + 1; word != words.end(); ++word) {
      if (!word->starts_with('-')) found.existing.emplace_back(*word);
    }
  }
}

/// The text of the script that a line such as "{ path=/opt/up ; argv[]=/opt/up ; ... }" runs.
std::string own_script_of(Machine& node, std::string_view line) {
  const std::vector<std::string_view> words = base::split(line, " =");
  if (words.size() < 3) return "";
  const bool is_shell = words[2].ends_with("/sh") || words[2].ends_with("/bash");
  const std::string path(is_shell && words.size() > 6 ? words[6] : words[2]);
  const auto contains = [&](std::string_view folder) { return lies_in(path, folder); };
  if (std::ranges::none_of(base::split("/etc /home /opt /root /srv /usr/local /var", " "),
                           contains))
    return "";
  // The option -I leaves a binary file out.
  return node.run({{"grep", "-I", "--max-count=1000", "", path}}).value_or("");
}

}  // namespace

ContainerStarts find_container_starts(std::string_view commands) {
  std::string text(commands);
  for (std::size_t at = text.find("\\\n"); at != std::string::npos; at = text.find("\\\n", at))
    text.replace(at, 2, "  ");
  ContainerStarts found;
  for (const std::string_view line : base::split(text, "\n")) {
    if (base::trim(line).starts_with('#')) continue;
    for (const std::string_view command : base::split(line, ";&|"))
      note_docker_command(command, found);
  }
  return found;
}

bool leaves_containers_to_docker(Machine& node, const Unit& unit) {
  std::string commands;
  for (const std::string_view property : {"ExecStartPre", "ExecStart", "ExecStartPost"}) {
    for (const std::string& line : unit.values(property))
      commands += base::cat(line, "\n", own_script_of(node, line), "\n");
  }
  const ContainerStarts starts = find_container_starts(commands);
  return starts.can_restart || std::ranges::any_of(starts.existing, [&](const std::string& name) {
           const auto policy = node.run({{"docker", "container", "inspect",
                                          "--format={{.HostConfig.RestartPolicy.Name}}", name}});
           return policy && !base::trim(*policy).empty() && base::trim(*policy) != "no";
         });
}

}  // namespace systole::crmd::machines
