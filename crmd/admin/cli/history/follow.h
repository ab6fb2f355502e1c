#pragma once

#include <functional>

#include "crmd/facts/source.h"
#include "lib/history/query.h"

namespace systole::crmd::history_command {

base::Result<history::Report> read_report(const facts::Source& source, const history::Query& query);

/// Gives `print` the answer to `query`, and then reports of the entries that are new. An incident
/// is reported again whenever its summary has changed. It returns when `print` returns false, or
/// with the error of the first query; later errors pass, as when the recorder restarts.
base::Result<void> follow(const facts::Source& source, history::Query query,
                          const std::function<bool(const history::Report&)>& print);

}  // namespace systole::crmd::history_command
