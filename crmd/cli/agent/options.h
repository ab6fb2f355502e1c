#pragma once

#include <array>

#include "agents/tester/settings.h"
#include "lib/base/result.h"
#include "lib/cli/command_line.h"

namespace systole::crmd::agent_command {

enum OptionId : int {
  kPromotable = 1,
  // The options from here on belong to `test`.
  kResource,
  kAs,
  kMeta,
  kEnv,
  kTimeout,
  kSettle,
  kSkip,
  kHang,
  kStrict,
  kForce,
};

inline constexpr std::array kOptions = {
    cli::Option{kPromotable, "promotable", 0, cli::Argument::kNone, "",
                "new: write an agent with a promoted and an unpromoted role"},
    cli::Option{kResource, "resource", 'r', cli::Argument::kRequired, "ID",
                "test: the resource's name (default: agent-test)"},
    cli::Option{kAs, "as", 0, cli::Argument::kRequired, "KIND",
                "test: run as a primitive, clone or promotable\n"
                "(default: promotable if the agent has promote)"},
    cli::Option{kMeta, "meta", 'm', cli::Argument::kRequired, "NAME=VALUE",
                "test: set a meta attribute (may be repeated)"},
    cli::Option{kEnv, "env", 'e', cli::Argument::kRequired, "NAME=VALUE",
                "test: set an environment variable (may be repeated)"},
    cli::Option{kTimeout, "timeout", 't', cli::Argument::kRequired, "DURATION",
                "test: the timeout of every action (default: from the metadata)"},
    cli::Option{kSettle, "settle", 0, cli::Argument::kRequired, "DURATION",
                "test: how long a helper process may outlive its action (default: 3s)"},
    cli::Option{kSkip, "skip", 0, cli::Argument::kRequired, "RULE,...",
                "test: leave out the checks of these rules"},
    cli::Option{kHang, "hang", 0, cli::Argument::kNone, "",
                "test: also freeze the service and check that stop ends it"},
    cli::Option{kStrict, "strict", 0, cli::Argument::kNone, "", "test: count warnings as failures"},
    cli::Option{kForce, "force", 'f', cli::Argument::kNone, "",
                "test: stop the service if it is already running"},
};

/// Reads the command line of `systole agent test AGENT [NAME=VALUE...]`. Returns kUsage for a wrong
/// one, and kNoSuchFile if the agent does not exist.
base::Result<tester::Settings> read_test_settings(const cli::CommandLine& line);

}  // namespace systole::crmd::agent_command
