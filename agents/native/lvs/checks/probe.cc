#include "agents/native/lvs/checks/probe.h"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "lib/base/pattern.h"
#include "lib/base/strings.h"

namespace systole::lvs {

bool matches_expectation(const Check& check, std::string_view answer) {
  if (check.expect.empty()) return true;
  std::string text(answer);
  std::ranges::replace(text, '\0', ' ');
  const auto pattern = base::Pattern::compile(check.expect);
  return pattern && pattern->matches(text);
}

Verdict unexpected_answer(std::string_view answer) {
  return {Outcome::kFailed,
          base::cat("the answer does not match check_expect: '", excerpt(answer), "'")};
}

Verdict verdict_for_error(int number) {
  const bool is_local = number == EMFILE || number == ENFILE || number == ENOMEM ||
                        number == ENOBUFS || number == EADDRNOTAVAIL || number == EAGAIN;
  return {is_local ? Outcome::kInconclusive : Outcome::kFailed, std::strerror(number)};
}

std::string excerpt(std::string_view text) {
  constexpr std::size_t kLongestExcerpt = 80;
  text = base::trim(text);
  std::string line(text.substr(0, std::min(text.find_first_of("\r\n"), kLongestExcerpt)));
  std::ranges::replace_if(
      line, [](char c) { return c < ' ' || c > '~'; }, '?');
  return line;
}

}  // namespace systole::lvs
