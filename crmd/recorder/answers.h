#pragma once

#include "lib/cib/access.h"
#include "lib/history/database.h"
#include "lib/history/query_protocol.h"

namespace systole::recorder {

/// Answers a request for events, periods or a state as far as `subject` may see them. `cib` is the
/// root of the current CIB, whose rules apply; it may be null for root and hacluster. `recording`:
/// the live stream lasts until now. Call it outside a transaction.
base::Result<history::ask::Reply> answer(history::Database& database, bool recording,
                                         xml::Element cib, const cib::Subject& subject,
                                         const history::ask::Request& request);

}  // namespace systole::recorder
