#include "lib/netlink/ipvs/kernel.h"

#include <linux/ip_vs.h>
#include <linux/netlink.h>

#include "lib/base/strings.h"
#include "lib/netlink/ipvs/attributes.h"

namespace systole::ipvs {

using base::cat;
using base::Errc;

base::Result<Kernel> Kernel::open() {
  auto socket = netlink::Socket::open(netlink::Protocol::kGeneric);
  if (!socket) return socket.error();
  const auto family = socket->generic_family(IPVS_GENL_NAME);
  if (family) return Kernel(*std::move(socket), *family);
  if (family.error().code != Errc::kNotFound) return family.error();
  return {Errc::kUnsupported, "the kernel module ip_vs is not available"};
}

netlink::Request Kernel::request(std::uint8_t command, std::uint16_t flags) const {
  return netlink::Request::generic(family_, command, IPVS_GENL_VERSION, flags);
}

base::Result<void> Kernel::execute(const netlink::Request& message, std::string_view action) {
  const base::Result<void> done = socket_.execute(message);
  if (!done) return netlink::failed_to(action, done.error());
  return {};
}

base::Result<std::vector<Service>> Kernel::services() {
  const auto replies = socket_.query(request(IPVS_CMD_GET_SERVICE, NLM_F_DUMP));
  if (!replies) return netlink::failed_to("list the virtual services", replies.error());
  std::vector<Service> found;
  for (const netlink::Reply& reply : *replies) found.push_back(read_service(reply));
  return found;
}

base::Result<void> Kernel::change_service(std::uint8_t command, std::string_view verb,
                                          const Service& service) {
  netlink::Request message = request(command);
  put_service(message, service);
  const std::string action = cat(verb, " virtual service ", to_string(service.id));
  base::Result<void> done = execute(message, action);
  if (done || done.error().code != Errc::kNotFound) return done;
  const std::string& engine = service.persistence_engine;
  return {Errc::kUnsupported,
          cat("cannot ", action, ": the kernel has no scheduler '", service.scheduler, "'",
              engine.empty() ? "" : cat(" or no persistence_engine '", engine, "'"))};
}

base::Result<void> Kernel::add_service(const Service& service) {
  return change_service(IPVS_CMD_NEW_SERVICE, "add", service);
}

base::Result<void> Kernel::edit_service(const Service& service) {
  return change_service(IPVS_CMD_SET_SERVICE, "change", service);
}

base::Result<void> Kernel::remove_service(const ServiceId& id) {
  netlink::Request message = request(IPVS_CMD_DEL_SERVICE);
  put_service_id(message, id);
  base::Result<void> done = execute(message, cat("remove virtual service ", to_string(id)));
  // A kernel that does not support the address family cannot have the service.
  if (!done && (done.error().code == Errc::kNotFound || done.error().code == Errc::kUnsupported)) {
    return {};
  }
  return done;
}

base::Result<std::vector<DestinationEntry>> Kernel::destinations(const ServiceId& id) {
  netlink::Request message = request(IPVS_CMD_GET_DEST, NLM_F_DUMP);
  put_service_id(message, id);
  const auto replies = socket_.query(message);
  if (!replies) {
    return netlink::failed_to(cat("list the real servers of ", to_string(id)), replies.error());
  }
  std::vector<DestinationEntry> found;
  for (const netlink::Reply& reply : *replies) found.push_back(read_destination(reply));
  return found;
}

base::Result<void> Kernel::change_destination(std::uint8_t command, std::string_view verb,
                                              const ServiceId& id, const Destination& destination) {
  netlink::Request message = request(command);
  put_service_id(message, id);
  put_destination(message, destination);
  return execute(
      message, cat(verb, " real server ", to_string(destination.endpoint), " of ", to_string(id)));
}

base::Result<void> Kernel::add_destination(const ServiceId& id, const Destination& destination) {
  return change_destination(IPVS_CMD_NEW_DEST, "add", id, destination);
}

base::Result<void> Kernel::edit_destination(const ServiceId& id, const Destination& destination) {
  return change_destination(IPVS_CMD_SET_DEST, "change", id, destination);
}

base::Result<void> Kernel::remove_destination(const ServiceId& id, const Destination& destination) {
  return change_destination(IPVS_CMD_DEL_DEST, "remove", id, destination);
}

base::Result<std::map<SyncRole, SyncSettings>> Kernel::sync_daemons() {
  const auto replies = socket_.query(request(IPVS_CMD_GET_DAEMON, NLM_F_DUMP));
  if (!replies) return netlink::failed_to("list the synchronisation daemons", replies.error());
  std::map<SyncRole, SyncSettings> found;
  for (const netlink::Reply& reply : *replies) found.insert(read_sync_daemon(reply));
  return found;
}

base::Result<void> Kernel::start_sync(SyncRole role, const SyncSettings& settings) {
  netlink::Request message = request(IPVS_CMD_NEW_DAEMON);
  put_sync_daemon(message, role, &settings);
  return execute(message, cat("start connection synchronisation on sync_interface ", settings.nic));
}

base::Result<void> Kernel::stop_sync(SyncRole role) {
  netlink::Request message = request(IPVS_CMD_DEL_DAEMON);
  put_sync_daemon(message, role, nullptr);
  base::Result<void> done = execute(message, "stop connection synchronisation");
  if (!done && done.error().code == Errc::kNotFound) return {};
  return done;
}

base::Result<void> Kernel::set_timeouts(const Timeouts& timeouts) {
  netlink::Request message = request(IPVS_CMD_SET_CONFIG);
  message.put(IPVS_CMD_ATTR_TIMEOUT_TCP, timeouts.tcp);
  message.put(IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, timeouts.tcp_fin);
  message.put(IPVS_CMD_ATTR_TIMEOUT_UDP, timeouts.udp);
  return execute(message, "set the timeouts of connections");
}

}  // namespace systole::ipvs
