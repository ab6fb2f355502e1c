#pragma once

#include <cstdint>
#include <utility>

#include "lib/netlink/ipvs/table.h"
#include "lib/netlink/message.h"

/// Converts the values of table.h to and from the netlink attributes of <linux/ip_vs.h>. An
/// attribute that is missing or too short, as on an older kernel, is read as zero.
namespace systole::ipvs {

void put_service_id(netlink::Request& message, const ServiceId& id);
void put_service(netlink::Request& message, const Service& service);
void put_destination(netlink::Request& message, const Destination& destination);
/// `settings` may be null for a command that needs only the role.
void put_sync_daemon(netlink::Request& message, SyncRole role, const SyncSettings* settings);

Service read_service(const netlink::Reply& message);
DestinationEntry read_destination(const netlink::Reply& message);
std::pair<SyncRole, SyncSettings> read_sync_daemon(const netlink::Reply& message);

}  // namespace systole::ipvs
