#include "agents/native/mirror/control/channel.h"

#include <algorithm>
#include <array>
#include <thread>

#include "agents/native/mirror/control/settings.h"
#include "lib/base/strings.h"
#include "lib/process/questions.h"

namespace systole::mirror {
namespace {

// In the order of the enumerators.
constexpr auto kRequestWords = std::to_array<std::string_view>(
    {"ping", "promote", "write-alone", "consent", "hold", "release", "connect", "discard"});
constexpr auto kAnswerWords = std::to_array<std::string_view>({"yes", "no", "wait"});
constexpr Milliseconds kBetweenQuestions{50};

}  // namespace

std::optional<Request> request_named(std::string_view word) {
  const auto* found = std::ranges::find(kRequestWords, word);
  if (found == kRequestWords.end()) return std::nullopt;
  return static_cast<Request>(found - kRequestWords.begin());
}

base::Result<process::UniqueFd> open_watcher_socket(std::string_view mirror) {
  return process::listen_for_questions(run_path(mirror, "socket"));
}

void serve_request(int socket, const std::function<Answer(Request)>& answer) {
  process::answer_question(socket, [&](std::string_view word) {
    const std::optional<Request> request = request_named(word);
    return kAnswerWords.at(static_cast<std::size_t>(request ? answer(*request) : Answer::kNo));
  });
}

base::Result<Answer> ask_watcher(std::string_view mirror, Request request, Milliseconds timeout) {
  const auto word = process::ask_question(
      run_path(mirror, "socket"), base::cat("the watcher of the mirror ", mirror),
      kRequestWords.at(static_cast<std::size_t>(request)), timeout);
  if (!word) return word.error();
  const auto* found = std::ranges::find(kAnswerWords, *word);
  if (found == kAnswerWords.end()) return Answer::kNo;
  return static_cast<Answer>(found - kAnswerWords.begin());
}

base::Result<Answer> await_answer(std::string_view mirror, Request request, Milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (Milliseconds pause = kFirstPause;; pause = std::min(2 * pause, kBetweenQuestions)) {
    base::Result<Answer> answer = ask_watcher(mirror, request, timeout);
    if (!answer || *answer != Answer::kWait || std::chrono::steady_clock::now() > deadline) {
      return answer;
    }
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace systole::mirror
