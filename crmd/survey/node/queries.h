#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace systole::observer {

/// Runs programs that only answer a question, and keeps their answers for a while. Starting them
/// is most of what an idle observer costs.
class Queries {
 public:
  struct Query {
    std::vector<std::string> argv;  ///< the first word is a path, or the name of a program
    std::chrono::seconds lifetime{50};
    std::vector<std::string> environment{};
  };

  /// The output, whatever the exit code. Nothing if the program is missing or hangs.
  std::optional<std::string> ask(const Query& query);
  void forget() { answers_.clear(); }

 private:
  struct Answer {
    std::optional<std::string> output;
    std::chrono::milliseconds until{};
  };

  std::map<std::string, Answer> answers_;
};

}  // namespace systole::observer
