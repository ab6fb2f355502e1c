#include "fencing/witness/hand_over.h"

#include "lib/base/strings.h"
#include "lib/model/witness.h"

namespace systole::witness {
namespace {

constexpr int kHandOverAttempts = 5;

base::Error hand_over_error(std::string_view which, const std::string& trouble) {
  return {base::Errc::kIo, base::cat("cannot use the ", which,
                                     " record: ", model::witness_obstacle({.trouble = trouble}))};
}

}  // namespace

base::Result<void> hand_over(const CallRecord& present, const CallRecord& next,
                             const std::string& next_id) {
  RecordResult old = present({});
  // Only a copy that no guard has changed is ever overwritten.
  std::int64_t copied = 0;
  for (int attempt = 0; attempt < kHandOverAttempts; ++attempt) {
    if (!old.trouble.empty()) return hand_over_error("present", old.trouble);
    if (old.record.is_void || !old.record.successor.empty()) break;
    const RecordResult copy = next({RecordCall::Kind::kWrite, old.record, copied});
    if (!copy.trouble.empty()) return hand_over_error("new", copy.trouble);
    if (!copy.was_written) return {base::Errc::kBusy, "the new record is already in use"};
    copied = copy.revision;
    old.record.successor = next_id;
    old = present({RecordCall::Kind::kWrite, old.record, old.revision});
    if (old.record.successor == next_id) return {};
  }
  return {base::Errc::kBusy, "the present record has changed meanwhile"};
}

}  // namespace systole::witness
