#include "crmd/admin/fences/profiles.h"

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "fencing/core/profile.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"
#include "lib/xml/write.h"

namespace systole::crmd::fences {
namespace {

base::Milliseconds stored_time(xml::Element device, std::string_view setting) {
  return base::parse_duration(change::value_of(device, change::kMeta, setting).value_or(""))
      .value_or({});
}

void store_time(xml::Element device, std::string_view setting, base::Milliseconds time) {
  change::set_value(device, change::kMeta, setting,
                    base::cib_duration(std::chrono::ceil<std::chrono::seconds>(time)));
}

/// The start of a device is a monitor too.
void allow_for_monitors(xml::Element device, base::Milliseconds time) {
  constexpr base::Milliseconds kUsualTimeout = std::chrono::seconds(20);
  const xml::Element operations = device.first_child("operations");
  if (time <= kUsualTimeout || !operations) return;
  bool has_start = false;
  for (xml::Element operation : operations.children("op")) {
    has_start = has_start || operation.attribute("name") == "start";
    if (base::parse_duration(operation.attribute_or("timeout", "")).value_or({}) >= time) continue;
    operation.set_attribute("timeout", base::cib_duration(time));
  }
  if (has_start) return;
  xml::Element start = change::append_with_id(operations, "op", base::cat(device.id(), "-start"));
  start.set_attribute("name", "start");
  start.set_attribute("interval", "0s");
  start.set_attribute("timeout", base::cib_duration(time));
}

}  // namespace

bool is_measured_already(xml::Element before, xml::Element configuration,
                         const std::string& device) {
  const auto earlier = change::find_resource(before, device);
  const auto present = change::find_resource(configuration, device);
  return earlier && present && xml::to_string(*earlier) == xml::to_string(*present) &&
         stored_time(*earlier, fencing::kAnswerTimeSetting) > base::Milliseconds();
}

void store_answer_time(xml::Element configuration, const std::vector<std::string>& nodes,
                       const std::string& device, base::Milliseconds measured) {
  const auto primitive = change::find_resource(configuration, device);
  if (!primitive) return;
  if (measured > 2 * stored_time(*primitive, fencing::kAnswerTimeSetting)) {
    // One measurement does not show the slowest answer.
    store_time(*primitive, fencing::kAnswerTimeSetting, measured * 3 / 2);
  }
  const facts::FenceRoutes routes(configuration.parent(), nodes, {});
  if (const fencing::Device* stored = routes.find_device(device)) {
    allow_for_monitors(*primitive, fencing::profile_of(*stored).silence_limit());
  }
}

void store_power_off_time(xml::Element configuration, const std::vector<std::string>& nodes,
                          const std::string& target, base::Milliseconds measured) {
  const facts::FenceRoutes routes(configuration.parent(), nodes, {});
  const std::vector<facts::FenceRoute> usable = routes.routes(target);
  // After kdump's level, most of the time was not the device's.
  if (usable.empty() || usable.size() != routes.configured_routes(target).size()) return;
  facts::FenceRoute devices = usable.front();
  std::erase_if(devices,
                [](const fencing::Device* each) { return !fencing::switches_power(*each); });
  for (const fencing::Device* device : devices) {
    const base::Milliseconds share = measured / std::ssize(devices);
    const auto primitive = change::find_resource(configuration, device->id);
    if (primitive && share > stored_time(*primitive, fencing::kPowerOffTimeSetting)) {
      store_time(*primitive, fencing::kPowerOffTimeSetting, share);
    }
  }
}

std::vector<std::string> warnings_about_turns(const facts::FenceRoutes& routes) {
  const base::Milliseconds turn = routes.schedule().turn;
  if (turn <= routes.turn()) return {};
  return {base::cat("Each turn of a split lasts ", text::duration_text(turn), ", because of the ",
                    fencing::kPowerOffTimeSetting,
                    " of the devices. 'systole drill --fence' measures it.")};
}

}  // namespace systole::crmd::fences
