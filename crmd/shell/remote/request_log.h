#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "lib/xml/element.h"

namespace systole::crmd {

/// An operation that a remote daemon has accepted, as one of its messages shows it.
struct AcceptedOperation {
  std::string resource{};
  std::string user_data{};  ///< the transition key
  std::int32_t call = 0;
};

/// The requests that a remote daemon has not answered. After its crash, some of them were carried
/// out and must not be repeated: a second `migrate_to` fails, and a second cancellation would end
/// the monitor that has replaced the cancelled one.
class RequestLog {
 public:
  struct Recovery {
    std::vector<std::string> replies{};   ///< that the daemon would have sent
    std::vector<std::string> requests{};  ///< to be sent again, in this order; they stay in the log
  };

  void add(xml::Element request, std::string text);
  void on_reply(xml::Element reply);

  /// `accepted` has all operations that the restarted daemon runs, repeats or holds a result of.
  /// The daemon works in order, so it has carried out every request up to the last of these. Later
  /// requests have started no operation, and repeating them is harmless.
  Recovery recover(const std::vector<AcceptedOperation>& accepted);

 private:
  struct Request {
    std::string id;
    std::string op;
    std::string resource;
    std::string user_data;
    bool recurring = false;
    std::string text;
  };

  std::int32_t call_of(const Request& request,
                       const std::vector<AcceptedOperation>& accepted) const;

  std::deque<Request> requests_;
  /// The call number of the last reply. Unanswered requests have greater ones.
  std::int32_t last_call_ = 0;
};

}  // namespace systole::crmd
