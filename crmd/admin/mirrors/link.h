#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agents/native/mirror/control/tunnel_file.h"
#include "crmd/admin/machines/step.h"
#include "crmd/admin/mirrors/link_choice.h"

/// Puts a mirror on the link that choose_link() prefers, and encrypts it where that is needed.
namespace systole::crmd::mirrors {

/// The mirrors of `service add` that have their resource files on two of these nodes, by name.
base::Result<std::map<std::string, std::vector<machines::Machine*>>> find_mirror_nodes(
    const std::vector<machines::Machine*>& nodes);

struct LinkRequest {
  std::string mirror;
  std::vector<machines::Machine*> nodes;  ///< the mirror's two
  std::vector<LinkAddresses> candidates;
  std::vector<std::string> services;  ///< see choose_link()
  /// The mirror's present link is a candidate too, and wins among equals, unless it is this one.
  LinkAddresses ending_link{};
};

/// What a mirror has, and what it should have.
struct LinkPlan {
  std::string mirror{};
  std::vector<machines::Machine*> nodes{};
  ChosenLink link{};
  std::uint16_t port = 0;  ///< 0 for a new mirror, until the caller has chosen one
  /// Each address of the resource files that must change, with its replacement. While only DRBD
  /// itself has old addresses, it has the new ones, which replace themselves.
  std::map<std::string, std::string> moves{};
  std::array<std::optional<mirror::Tunnel>, 2> tunnels{};
  bool is_encrypted = false;  ///< in the end

  /// Whether both nodes already send through a tunnel on the chosen link.
  bool has_working_tunnel() const;
  bool has_needless_tunnel() const { return !is_encrypted && (tunnels[0] || tunnels[1]); }
  bool is_done() const {
    return moves.empty() && !has_needless_tunnel() && (!is_encrypted || has_working_tunnel());
  }
};

/// Changes nothing. A tunnel on the chosen link stays, even if it is not needed.
base::Result<LinkPlan> survey_link(const LinkRequest& request);

/// kUnreachable, with the port to open, unless the nodes reach each other on it. It also requires
/// what a tunnel needs. It changes nothing.
base::Result<void> test_link(const LinkPlan& plan);

/// A sentence with the addresses, the ports and the encryption.
std::string announce_link(const LinkPlan& plan);

/// Sets up the tunnel of an encrypted link, and tests it. A running mirror stays connected after
/// each of the steps, and also after a boot between them. They can be taken back.
machines::Steps encryption_steps(const LinkPlan& plan);

/// Removes a tunnel that the mirror does not use any longer.
machines::Steps tunnel_removal_steps(const LinkPlan& plan);

/// All steps for an existing mirror, in a safe order.
base::Result<machines::Steps> link_steps(const LinkPlan& plan);

/// Gives `to` the tunnel file of `from`, if it has one.
base::Result<void> copy_tunnel(machines::Machine& from, machines::Machine& to,
                               const std::string& name);

}  // namespace systole::crmd::mirrors
