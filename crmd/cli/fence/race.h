#pragma once

#include "lib/corosync_conf/settings.h"
#include "lib/xml/element.h"

/// When two nodes lose contact, both keep quorum and fence each other. A delay before the first
/// node is fenced lets that one win.
namespace systole::crmd::fence_command {

/// For a device that could not be measured.
inline constexpr base::Milliseconds kCautiousDelay = std::chrono::seconds(5);

bool has_race(const corosync_conf::Settings& cluster);

/// The delay for the devices of the running cluster, from a fence test.
base::Milliseconds measure_race_delay(const corosync_conf::Settings& cluster);

// These do nothing unless has_race(), and both nodes have a fence device.
/// Sets the delay, unless one is set already.
void prevent_race(xml::Element configuration, const corosync_conf::Settings& cluster,
                  base::Milliseconds delay);
/// Raises a fixed delay that is shorter.
void lengthen_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                         base::Milliseconds delay);
/// Lowers a fixed delay by the part that the longer token timeout `before` has needed.
void shorten_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                        base::Milliseconds before);
/// Sets the delay in any case.
void set_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                    base::Milliseconds delay);

}  // namespace systole::crmd::fence_command
