#pragma once

#include "agents/tester/report.h"
#include "agents/tester/settings.h"
#include "lib/base/result.h"

namespace systole::tester {

/// Tests an OCF agent on this machine, without a cluster. The test starts, stops and kills the real
/// service. It does not touch a service that is already running unless `settings.force` is set.
/// When the function returns, the service is stopped and the agent's processes are gone, or the
/// report has a notice that says otherwise. This holds after SIGINT, SIGTERM and SIGHUP too.
///
/// A defect of the agent is part of the report. An error means that there was no test: kUsage if a
/// required parameter is not given, kNoSuchFile without the keeper, and kIo without a temporary
/// folder.
///
/// The function reaps all children of this process, so it must not run beside other code that
/// starts processes.
base::Result<Report> test_agent(const Settings& settings, const Listener& listener = {});

}  // namespace systole::tester
