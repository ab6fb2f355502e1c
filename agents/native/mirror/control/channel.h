#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "agents/native/mirror/core/copy.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

/// The watcher's socket. A request and its answer are one word in one datagram each. A watcher
/// keeps running through a package upgrade, so the words must keep their meaning.
namespace systole::mirror {

/// The name of the watcher's program and of its process.
inline constexpr std::string_view kWatcherProgram = "systole-mirror";

/// After the first answer kWait. The pause then doubles, because the guard or the peer usually
/// answers within milliseconds, but may take minutes.
inline constexpr Milliseconds kFirstPause{4};

/// "ping", "promote", "write-alone", "consent", "hold", "release", "connect" or "discard".
std::optional<Request> request_named(std::string_view word);

/// Creates the watcher's socket, in place of any earlier one.
base::Result<process::UniqueFd> open_watcher_socket(std::string_view mirror);

/// Answers one request, if there is one. It does not block.
void serve_request(int socket, const std::function<Answer(Request)>& answer);

/// Errors: kNotConnected if no watcher runs, and kTimeout.
base::Result<Answer> ask_watcher(std::string_view mirror, Request request, Milliseconds timeout);

/// Repeats the request while the answer is kWait, but only until the timeout.
base::Result<Answer> await_answer(std::string_view mirror, Request request, Milliseconds timeout);

}  // namespace systole::mirror
