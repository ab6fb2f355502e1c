#pragma once

#include <chrono>
#include <functional>
#include <string_view>

#include "lib/model/witness.h"

namespace systole::witness {

/// The guard's socket, which only root can reach. A question is the word of a request and perhaps
/// the name of a mirror, and the answer is "yes" or "no".
inline constexpr std::string_view kGuardSocket = "/run/systole-guard/socket";

/// A guard that does not answer within a fraction of a second has said no.
bool ask_guard(model::GuardRequest request, std::string_view mirror = {});

/// Repeats the request until the answer is yes, or the time is over.
bool await_guard(model::GuardRequest request, std::chrono::milliseconds timeout);

/// Answers one request, if there is one.
void serve_request(int socket,
                   const std::function<bool(model::GuardRequest, std::string_view mirror)>& answer);

}  // namespace systole::witness
