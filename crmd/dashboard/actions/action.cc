#include "crmd/dashboard/actions/action.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::string_view kVerbs =
    "move, drain, resume, start, stop, restart, cleanup, maintenance, undo";
constexpr std::size_t kMostArguments = 32;
constexpr std::size_t kLongestName = 512;

bool is_name(const std::string& word) {
  return !word.empty() && word.size() <= kLongestName && !word.starts_with('-') &&
         base::printable(word) == word;
}

}  // namespace

base::Result<std::vector<std::string>> command_arguments(const Action& action) {
  if (std::ranges::count(base::split(kVerbs, ", "), action.verb) == 0) {
    return {base::Errc::kInvalidArgument, base::cat("the actions are ", kVerbs)};
  }
  if (action.arguments.size() > kMostArguments || !std::ranges::all_of(action.arguments, is_name) ||
      !(action.plan.empty() || is_name(action.plan))) {
    return {base::Errc::kInvalidArgument,
            base::cat("an action takes at most ", kMostArguments,
                      " names, which must not be empty or begin with '-'")};
  }
  std::vector<std::string> words = {action.verb, "--output-as=json"};
  if (action.plan.empty()) {
    words.emplace_back("--dry-run");
  } else {
    words.insert(words.end(),
                 {"--yes", "--allow-interruption", "--progress-fd=3", "--expect=" + action.plan});
  }
  if (action.force) words.emplace_back("--force");
  words.insert(words.end(), action.arguments.begin(), action.arguments.end());
  return words;
}

}  // namespace systole::crmd::dashboard
