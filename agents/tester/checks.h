#pragma once

#include "lib/base/result.h"

namespace systole::tester {

class Session;

// The groups of checks, in the order in which they run. A function that returns bool returns false
// if the checks after it cannot run.

/// Checks the metadata and stores it in the session.
bool check_metadata(Session& session);

/// Returns kUsage if the user has not given a parameter that the metadata requires. Gives a notice
/// for a parameter that the metadata does not list.
base::Result<void> check_given_parameters(Session& session);

/// Checks validate-all with the user's parameters, and with missing and wrong ones.
bool check_validation(Session& session);

/// Probes the service. If it is running, this stops it or refuses the test, as the settings say.
bool check_initial_state(Session& session);

/// Takes the stopped service through all of its roles and stops it again.
bool check_lifecycle(Session& session);

/// Kills the service, freezes it, and kills its start action. The service is stopped before and
/// after each of these.
bool check_faults(Session& session);

}  // namespace systole::tester
