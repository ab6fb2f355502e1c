#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "lib/base/log.h"

namespace systole::native {

/// Sends messages to the local syslog. syslog(3) would wait for a daemon that does not read, and
/// the agent's operation would time out.
class SyslogSocket {
 public:
  SyslogSocket(std::string tag, int facility) : tag_(std::move(tag)), facility_(facility) {}

  /// Drops the message if the daemon's queue is full.
  void send(base::LogLevel level, std::string_view message) const;

 private:
  std::string tag_;
  int facility_;
};

}  // namespace systole::native
