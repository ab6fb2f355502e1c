#pragma once

#include "agents/native/lvs/control/records.h"
#include "agents/native/lvs/control/run_files.h"
#include "lib/base/duration.h"
#include "lib/process/unique_fd.h"

/// The Unix socket on which a checker answers the agent and `systole lvs`. A connection carries one
/// request and one answer. The first record of a request is one of these:
///
///   configure   with the records "parameter NAME VALUE": use this table from now on
///   progress    the answer has "pending COUNT": the checks that have had no result yet
///   verify      bring the kernel's table into line, and fail if that is not possible
///   report      the answer is a Report (report.h)
namespace systole::lvs {

/// Creates the listening socket, in place of any earlier one. It is non-blocking.
base::Result<process::UniqueFd> listen_for_requests(const RunFiles& files);

/// Sends a request and returns the answer, or the error that the checker reports. Other errors:
/// kNotConnected if no checker listens, kTimeout, kPermission.
base::Result<Records> ask_checker(const RunFiles& files, const Records& request,
                                  base::Milliseconds timeout);

/// The text that a checker sends for this answer.
std::string encode_answer(const base::Result<Records>& answer);

}  // namespace systole::lvs
