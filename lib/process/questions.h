#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::process {

/// Short questions to a local daemon. A question and its answer are one datagram each.

/// Creates the daemon's socket, in place of any earlier one.
base::Result<UniqueFd> listen_for_questions(const std::string& path);

/// Answers one question, if there is one. It does not block.
void answer_question(int socket, const std::function<std::string_view(std::string_view)>& answer);

/// Errors call the daemon `subject`: kNotConnected if it does not run, and kTimeout.
base::Result<std::string> ask_question(const std::string& path, std::string_view subject,
                                       std::string_view question,
                                       std::chrono::milliseconds timeout);

}  // namespace systole::process
