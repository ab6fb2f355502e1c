#include "lib/witness/requests.h"

#include <algorithm>
#include <array>
#include <thread>

#include "lib/base/strings.h"
#include "lib/process/questions.h"

namespace systole::witness {
namespace {

// In the order of the enumerators.
constexpr auto kRequestWords = std::to_array<std::string_view>(
    {"take", "write-alone", "outwait", "depose", "override", "goodbye"});
constexpr std::chrono::milliseconds kAnswerTime{200};

}  // namespace

bool ask_guard(model::GuardRequest request, std::string_view mirror) {
  const std::string question =
      base::cat(kRequestWords.at(static_cast<std::size_t>(request)), " ", mirror);
  return process::ask_question(std::string(kGuardSocket), "the guard", question, kAnswerTime)
             .value_or("") == "yes";
}

bool await_guard(model::GuardRequest request, std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!ask_guard(request)) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(kAnswerTime);
  }
  return true;
}

void serve_request(
    int socket, const std::function<bool(model::GuardRequest, std::string_view mirror)>& answer) {
  process::answer_question(socket, [&](std::string_view question) -> std::string_view {
    std::vector<std::string_view> words = base::split(question, " ");
    words.resize(2);
    const auto* found = std::ranges::find(kRequestWords, words[0]);
    if (found == kRequestWords.end()) return "no";
    return answer(static_cast<model::GuardRequest>(found - kRequestWords.begin()), words[1]) ? "yes"
                                                                                             : "no";
  });
}

}  // namespace systole::witness
