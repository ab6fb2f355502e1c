#pragma once

#include <array>

#include "agents/tester/settings.h"
#include "lib/base/result.h"
#include "lib/cli/command.h"

namespace systole::crmd::agent_command {

inline constexpr cli::CommandOption kPromotable{
    "promotable", 0, "", "new: write an agent with a promoted and an unpromoted role"};
inline constexpr cli::CommandOption kResource{"resource", 'r', "ID",
                                              "test: the resource's name (default: agent-test)"};
inline constexpr cli::CommandOption kAs{"as", 0, "KIND",
                                        "test: run as a primitive, clone or promotable\n"
                                        "(default: promotable if the agent has promote)"};
inline constexpr cli::CommandOption kMeta{"meta", 'm', "NAME=VALUE",
                                          "test: set a meta attribute (may be repeated)"};
inline constexpr cli::CommandOption kEnv{"env", 'e', "NAME=VALUE",
                                         "test: set an environment variable (may be repeated)"};
inline constexpr cli::CommandOption kTimeout{
    "timeout", 't', "DURATION", "test: the timeout of every action (default: from the metadata)"};
inline constexpr cli::CommandOption kSettle{
    "settle", 0, "DURATION",
    "test: how long a helper process may outlive its action (default: 3s)"};
inline constexpr cli::CommandOption kSkip{"skip", 0, "RULE,...",
                                          "test: leave out the checks of these rules"};
inline constexpr cli::CommandOption kHang{
    "hang", 0, "", "test: also freeze the service and check that stop ends it"};
inline constexpr cli::CommandOption kStrict{"strict", 0, "", "test: count warnings as failures"};
inline constexpr cli::CommandOption kForce{"force", 'f', "",
                                           "test: stop the service if it is already running"};

inline constexpr std::array kOptions = {kPromotable, kResource, kAs,   kMeta,   kEnv,  kTimeout,
                                        kSettle,     kSkip,     kHang, kStrict, kForce};

/// Reads the command line of `systole agent test AGENT [NAME=VALUE...]`. Returns kUsage for a wrong
/// one, and kNoSuchFile if the agent does not exist.
base::Result<tester::Settings> read_test_settings(const cli::Call& call);

}  // namespace systole::crmd::agent_command
