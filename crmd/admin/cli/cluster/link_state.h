#pragma once

#include <cstdint>
#include <string>
#include <vector>
#include "crmd/admin/machines/conf_file.h"
#include "crmd/admin/machines/machine.h"

/// One of Corosync's links, in its file and on the running nodes.
namespace systole::crmd::cluster_command {

inline constexpr std::uint32_t kLinkNumbers = 8;

/// The key in a node's section, such as ring0_addr.
std::string address_key(std::uint32_t link);

/// Removes the addresses and the settings of a link.
void erase_link(machines::ConfSection& conf, std::uint32_t link);

/// kUnreachable unless each node reaches all others over this link.
base::Result<void> expect_connected(const std::vector<machines::Machine*>& all, std::uint32_t link);
/// The same for a new link, which needs a while to come up.
base::Result<void> await_link(const std::vector<machines::Machine*>& all, std::uint32_t link);

}  // namespace systole::crmd::cluster_command
