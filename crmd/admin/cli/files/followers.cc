#include "crmd/admin/cli/files/followers.h"

#include <algorithm>
#include <filesystem>
#include <thread>
#include <utility>

#include "crmd/admin/services/follower_request.h"
#include "lib/base/strings.h"

namespace systole::crmd::files_command {

base::Result<machines::Machine*> Followers::session(const std::string& node) {
  return node.empty() ? cluster_.own_session() : cluster_.session(node);
}

base::Result<std::string> Followers::name_of(const std::string& node) {
  const auto machine = session(node);
  if (!machine) return machine.error();
  return (*machine)->name();
}

base::Result<Rows> Followers::ask(const std::string& node, const Words& words) {
  const auto machine = session(node);
  if (!machine) return machine.error();
  const auto began = std::chrono::steady_clock::now();
  bool has_told = false;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
    auto rows = services::ask_follower(**machine, words);
    if (rows) return rows;
    const auto& [code, message] = rows.error();
    const auto waited = std::chrono::steady_clock::now() - began;
    if (code != base::Errc::kBusy || waited > std::chrono::minutes(5)) return rows;
    if (waited > std::chrono::seconds(5) && !std::exchange(has_told, true))
      call_.warn("waiting for " + message.substr(0, message.find("; try again")));
  }
}

base::Result<std::vector<Followers::Answer>> Followers::ask_all(const Words& words,
                                                                std::vector<std::string>& missing) {
  const auto listed = ask("", {"list"});
  const auto own = listed ? name_of("") : listed.error();
  auto rows = own ? ask("", words) : own.error();
  if (!rows) return rows.error();
  std::vector<Answer> answers = {{*own, *std::move(rows)}};
  for (const corosync_conf::Node& node : cluster_.settings().nodes) {
    const auto is_it = [&](const model::Row& row) {
      return row[0] == "peer" && row[1] == node.name;
    };
    if (node.name == *own) continue;
    rows = std::ranges::any_of(*listed, is_it)
               ? ask(node.name, words)
               : base::Error{base::Errc::kUnreachable,
                             node.name + " is offline, only votes, or has an earlier release"};
    if (rows) {
      answers.push_back({node.name, *std::move(rows)});
    } else {
      missing.push_back(base::cat("Not included: ", rows.error().message, "."));
    }
  }
  return answers;
}

std::string key_of(const std::string& word) {
  const std::string_view kind = std::string_view(word).substr(0, word.find(':'));
  if (word.empty() ||
      (kind != word && std::ranges::contains(base::split("group host member user", " "), kind)))
    return word;
  std::error_code ignored;
  std::filesystem::path path = std::filesystem::absolute(word, ignored).lexically_normal();
  if (!path.has_filename()) path = path.parent_path();
  const auto folder = std::filesystem::weakly_canonical(path.parent_path(), ignored);
  return folder.empty() || !path.has_filename() ? path : folder / path.filename();
}

}  // namespace systole::crmd::files_command
