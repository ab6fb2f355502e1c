#pragma once

#include "crmd/admin/cli/check/report.h"
#include "crmd/facts/source.h"
#include "lib/base/result.h"

namespace systole::crmd::check_command {

/// What a switch from Pacemaker to Systole would change. It changes nothing itself.
///
/// This program runs from an unpacked package then, while Pacemaker's tools are in PATH. It reads
/// the running cluster with Pacemaker's cibadmin, which works with the daemons of any release, and
/// plans with both programs named crm_simulate. It fails only if it cannot read the CIB.
base::Result<Report> check_switch(const facts::Source& source);

}  // namespace systole::crmd::check_command
