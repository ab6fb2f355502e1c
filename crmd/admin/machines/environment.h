#pragma once

#include <map>
#include <string>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::machines {

/// The job with further variables in its environment. They travel through its standard input,
/// because every user of a node can read the arguments of `env`, and a value may be a secret. The
/// names must be those of shell variables, and the job must have no input of its own.
Job with_environment(Job job, const std::map<std::string, std::string>& variables);

}  // namespace systole::crmd::machines
