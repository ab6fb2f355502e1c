#include "agents/native/mirror/watcher/log_lines.h"

#include "lib/base/log.h"

namespace systole::mirror {
namespace {

std::string_view reason_of(Proof proof) {
  switch (proof) {
    case Proof::kPeerOff:
      return "the other node has been fenced";
    case Proof::kPeerStopped:
      return "the other copy has stopped";
    case Proof::kPeerYielded:
      return "the other copy has given up its right to take over";
    case Proof::kWindowExpired:
      return "the other copy's right to take over has expired";
    case Proof::kOnlyListed:
      return "the witness lists no other current copy";
    case Proof::kConsent:
      return "an administrator has allowed it";
    case Proof::kNone:
      break;
  }
  return "";
}

std::string_view without_percentage(std::string_view state) {
  return state.substr(0, state.find(' '));
}

}  // namespace

void log_changes(std::string_view mirror, const Decision& before, const Decision& after) {
  const auto notice = [&](const auto&... pieces) {
    base::log(base::LogLevel::kNotice, mirror, ": ", pieces...);
  };
  if (without_percentage(before.state) != without_percentage(after.state)) {
    notice("the copy is ", without_percentage(after.state));
  }
  if (before.proof != after.proof && after.proof != Proof::kNone) {
    notice("the copy may write alone, because ", reason_of(after.proof));
  }
  if (before.rollback != after.rollback && after.rollback >= Rollback::kOwn) {
    base::log(base::LogLevel::kWarning, mirror,
              ": this copy has gone back in time, probably to a snapshot; ",
              after.rollback == Rollback::kOwn
                  ? "it will get all data from the other copy"
                  : "each copy may have writes of its own, so neither is overwritten");
  }
  if (before.can_serve && !after.can_serve) notice("the copy can no longer be promoted");
  if (before.report.writes_wait != after.report.writes_wait) {
    notice(after.report.writes_wait ? "writes are held, because the other copy is lost"
                                    : "writes are no longer held for the other copy");
  }
  if (before.report.is_stalled != after.report.is_stalled) {
    notice(after.report.is_stalled ? "the disk completes no request" : "the disk works again");
  }
  if (before.report.writes_hang != after.report.writes_hang)
    notice(after.report.writes_hang ? "no write completes" : "writes no longer hang");
  if (before.report.is_frozen != after.report.is_frozen)
    notice(after.report.is_frozen ? "writes are held by fsfreeze"
                                  : "writes are no longer held by fsfreeze");
  if (before.report.link_fault != after.report.link_fault) {
    notice("the fault of the link to the other copy is: ",
           after.report.link_fault.empty() ? "none" : after.report.link_fault);
  }
  if (!before.wants_fencing && after.wants_fencing) {
    base::log(base::LogLevel::kError, mirror,
              ": the disk has stalled for longer than stall_limit; asking the cluster to fence "
              "this node");
  }
}

}  // namespace systole::mirror
