#pragma once

#include <string>
#include <utility>
#include <vector>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"
#include "crmd/core/wire/report.h"

namespace systole::crmd {

/// The inputs and outputs of one step of the controller. Each part's context extends it with the
/// state that the part needs: its own is mutable, that of lower parts is const.
struct Step {
  const event::Started& boot;
  const Now& now;
  Effects& out;
  std::vector<Report>& reports;
  bool& exiting;  ///< effect::Exit was returned; the controller handles nothing after that

  NodeNumber self() const { return boot.self; }
  /// Sends `message` after everything that was asked for before.
  void multicast(const Message& message) const {
    out.push_back(effect::Multicast{encode(message)});
  }
  void log(base::LogLevel level, std::string text) const {
    out.push_back(effect::Log{level, std::move(text)});
  }
  void report(Report news) const { reports.push_back(std::move(news)); }
};

}  // namespace systole::crmd
