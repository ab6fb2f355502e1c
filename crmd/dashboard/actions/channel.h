#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

/// The connection between the server and the broker. One connection is one login, so the server
/// can act only for those whose password it has passed on.
///
///   server: kProtocol USER PASSWORD SECONDS       broker: kAccepted or kRefused; nothing if it
///   fails server: kRun PLAN FORCE VERB ARGUMENT...      broker: any kProgress LINE and kOutput
///   PIECE,
///                                                         then kEnd EXIT-CODE STANDARD-ERROR
namespace systole::crmd::dashboard {

inline constexpr const char* kBrokerSocket = "/run/systole-actions.socket";

inline constexpr const char* kProtocol = "systole-actions 1";
inline constexpr const char* kAccepted = "accepted";
inline constexpr const char* kRefused = "refused";
inline constexpr const char* kRun = "run";
inline constexpr const char* kProgress = "progress";
inline constexpr const char* kOutput = "output";
inline constexpr const char* kEnd = "end";

/// Fields without NUL bytes.
using Message = std::vector<std::string>;

/// A SOCK_SEQPACKET socket whose packets are messages.
class Channel {
 public:
  static constexpr std::size_t kLargestMessage = 32768;

  explicit Channel(process::UniqueFd socket) : socket_(std::move(socket)) {}

  /// Waits for at most `limit` while the other side does not read.
  base::Result<void> send(const Message& message, std::chrono::milliseconds limit) const;
  /// The result has at least one field. kTimeout after `limit`, and kNotConnected at the end.
  base::Result<Message> receive(std::chrono::milliseconds limit) const;

 private:
  process::UniqueFd socket_;
};

}  // namespace systole::crmd::dashboard
