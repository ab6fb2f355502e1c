#pragma once

#include "lib/corosync_conf/settings.h"
#include "lib/xml/element.h"

/// When two nodes lose contact, both keep quorum and try to fence each other. These functions set
/// the length of the turns that decide that race (fencing/core/turns.h).
namespace systole::crmd::fences {

bool has_race(const corosync_conf::Settings& cluster);

/// Long enough for a machine whose power-off nobody has measured. The time that a device needs to
/// report the status says nothing about that.
base::Milliseconds cautious_delay(base::Milliseconds token);

/// A delay that leaves twice the time that a power-off was measured to take.
base::Milliseconds delay_for_power_off(base::Milliseconds power_off, base::Milliseconds token);

/// Sets the cautious delay if has_race(), unless some delay decides the race already.
void prevent_race(xml::Element configuration, const corosync_conf::Settings& cluster);

/// The delays of the devices stay as they are.
void set_race_delay(xml::Element configuration, base::Milliseconds delay);

/// Empty unless `delay` is shorter than the cautious one.
std::vector<std::string> warnings_about_delay(base::Milliseconds delay, base::Milliseconds token);

/// Lengthens or shortens a fixed delay by what the change from the token timeout `before` needs.
void adapt_race_delay(xml::Element configuration, const corosync_conf::Settings& cluster,
                      base::Milliseconds before);

}  // namespace systole::crmd::fences
