#pragma once

#include <string>

#include "crmd/facts/replaceable.h"
#include "lib/base/duration.h"
#include "lib/ocf/manual_action.h"

namespace systole::crmd::emergency_command {

/// What the command does in its own process, because a job's words could show a secret.
class LocalTools : public facts::Replaceable<LocalTools> {
 public:
  /// An error unless the agent reports success. The tools that the agent calls use the CIB in
  /// `cib_file`.
  virtual base::Result<void> run_agent(const ocf::ManualAction& action, base::Milliseconds timeout,
                                       const std::string& cib_file);
  /// Whether an address of `host` answers a ping.
  virtual bool answers(const std::string& host);
};

}  // namespace systole::crmd::emergency_command
