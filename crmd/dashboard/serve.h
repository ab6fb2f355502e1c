#pragma once

#include <optional>
#include <vector>

#include "crmd/dashboard/actions/broker_link.h"
#include "crmd/dashboard/fleet/fleet_file.h"
#include "crmd/dashboard/http_server.h"
#include "crmd/dashboard/listener.h"
#include "crmd/dashboard/router.h"
#include "crmd/facts/source.h"
#include "lib/cli/command.h"

namespace systole::crmd::dashboard {

/// Everything that may need root to be opened.
struct Inputs {
  Listener listener;
  facts::Source source{};
  Access access{};
  Assets assets{};
  std::optional<TlsIdentity> tls{};
  std::optional<xml::Document> saved_cib{};
  std::optional<BrokerLink> broker{};  ///< only if actions are allowed
  std::chrono::seconds login_time{};
  std::vector<Member> fleet{};
};

/// Prints the URL, and serves the fleet, or else one cluster, until SIGINT or SIGTERM.
base::Result<void> serve(Inputs inputs, cli::Call& call);

}  // namespace systole::crmd::dashboard
