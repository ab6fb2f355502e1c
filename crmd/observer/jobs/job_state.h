#pragma once

#include <vector>

#include "crmd/observer/jobs/core/attribution.h"
#include "crmd/survey/core/comparison.h"
#include "crmd/survey/node/survey.h"

namespace systole::observer {

/// What a job remembers between its runs on this node's own disk, so that it would repeat or skip
/// work after a failover.
///
/// A watch would miss the short processes of a script, and would know nothing before a monthly
/// job's first run. So this looks at the paths below /var that the job names, for files that belong
/// to the job's user and to no package. Backups are results, and do not count.
std::vector<LocalData> find_job_state(Survey& survey, const JobFacts& job);

}  // namespace systole::observer
