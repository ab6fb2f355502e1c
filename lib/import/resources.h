#pragma once

#include <optional>
#include <string>

#include "lib/import/conversion.h"

/// The resources and constraints that several formats need.
namespace systole::importer {

struct FloatingAddress {
  Directive origin{};
  Address address{};
  /// The others are empty if the source does not give them.
  std::string netmask{};
  std::string nic{};
  std::string label{};
  std::string broadcast{};
  std::string mac{};
};

/// Reads ADDRESS[/PREFIX][/INTERFACE[:LABEL]][/BROADCAST], as Heartbeat writes an address.
FloatingAddress parse_floating_address(Conversion& conversion, const Directive& origin,
                                       std::string_view text);
/// Sets the interface and the label from INTERFACE[:LABEL].
void set_interface(Conversion& conversion, std::string_view text, FloatingAddress& address);

/// Fails the conversion if a node has `address` permanently.
void refuse_own_address(Conversion& conversion, const Directive& origin, const Address& address);

/// The resource ocf:systole:ip. It reports the address as converted.
Primitive address_resource(Conversion& conversion, const FloatingAddress& address);

/// A resource ocf:systole:script.
Primitive script_resource(Conversion& conversion, Place place, std::string_view name,
                          Parameters parameters);
/// The time after which a hook has been killed.
inline constexpr Duration kHookTime = std::chrono::seconds(65);
/// A command line that runs each of `commands` for a limited time, and ignores their exit codes and
/// output.
std::string hook_line(Conversion& conversion, const Words& commands);
/// A resource that runs the `on_start` and `on_stop` commands for a limited time, and ignores their
/// exit codes and output.
Primitive hook_resource(Conversion& conversion, Place place, std::string_view name,
                        const std::vector<Words>& on_start, const std::vector<Words>& on_stop);

/// Gives `primitive` the parameters of each node in `versions`. Those that all share get no rule.
void add_node_parameters(Primitive& primitive,
                         std::vector<std::pair<std::string, Parameters>> versions);

/// A command line that succeeds while the interface `nic` has a carrier.
std::string link_test(const std::string& nic);

/// Adds a clone of `primitive`, and returns the clone's id.
std::string add_clone(Conversion& conversion, Place place, Primitive primitive);
/// Adds `location` with an id that is made from its resource and `suffix`.
void add_location(Conversion& conversion, Place place, std::string_view suffix, Location location);
void add_dependency(Conversion& conversion, Place place, const std::string& resource,
                    const std::string& needed);

/// `then` starts after `first` if both start together, but does not need it.
void add_order(Conversion& conversion, Place place, const std::string& first,
               const std::string& then);

/// Whether `name` can be the name or the address of a node in corosync.conf.
bool is_node_word(std::string_view name);

}  // namespace systole::importer
