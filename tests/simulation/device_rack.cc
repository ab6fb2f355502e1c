#include "tests/simulation/device_rack.h"

#include "lib/base/strings.h"
#include "tests/simulation/blueprint_xml.h"

namespace systole::simulation {

DeviceRack draw_rack(Random& random) {
  using std::chrono::seconds;
  DeviceRack rack;
  const bool has_kdump = random.chance(20);
  const std::int64_t levels = random.between(1, 3) + (has_kdump ? 1 : 0);
  for (int level = 1; level <= levels; ++level) {
    RackDevice device{.id = {}, .target = {}, .level = level, .is_kdump = has_kdump && level == 1};
    device.has_one_session = !device.is_kdump && random.chance(35);
    device.answer_time = seconds(device.is_kdump ? random.between(5, 45)
                                                 : random.between(1, random.chance(30) ? 15 : 3));
    for (const char* target : {"node1", "node2"}) {
      device.id = base::cat("level", level, "-", target);
      device.target = target;
      device.power_off_time =
          device.answer_time + seconds(random.between(1, random.chance(25) ? 60 : 6));
      rack.push_back(device);
    }
  }
  return rack;
}

std::string rack_resources_xml(const DeviceRack& rack) {
  using base::cat;
  std::string out;
  for (const RackDevice& device : rack) {
    const std::string& id = device.id;
    std::string parameters = nvpair(id, "pcmk_host_list", device.target);
    std::string meta;
    if (device.is_kdump) {
      parameters +=
          cat(nvpair(id, "timeout", cat(device.answer_time.count())),
              nvpair(id, "pcmk_reboot_retries", "1"), nvpair(id, "pcmk_off_retries", "1"));
    } else {
      parameters +=
          nvpair(id, "ip", cat("198.51.100.", device.level)) + nvpair(id, "username", "fence");
      meta = cat(nvpair(id, "fence-answer-time", cat(device.answer_time.count(), "s")),
                 nvpair(id, "fence-power-off-time", cat(device.power_off_time.count(), "s")),
                 nvpair(id, "fence-sessions", device.has_one_session ? "1" : "0"));
    }
    out += cat(R"(<primitive class="stonith" id=")", id, R"(" type="fence_)",
               device.is_kdump ? "kdump" : "simulated", "\">",
               with_id("meta_attributes", id + "-meta", meta),
               with_id("instance_attributes", id + "-parameters", parameters), "</primitive>");
  }
  return out;
}

std::string rack_constraints_xml(const DeviceRack& rack) {
  std::string out;
  for (const RackDevice& device : rack) {
    out += base::cat(R"(<rsc_location score="-INFINITY" id="ban-)", device.id, "\" rsc=\"",
                     device.id, "\" node=\"", device.target, "\"/>");
  }
  return out;
}

std::string rack_levels_xml(const DeviceRack& rack) {
  std::string out;
  for (const RackDevice& device : rack) {
    out += base::cat("<fencing-level id=\"use-", device.id, "\" target=\"", device.target,
                     "\" index=\"", device.level, "\" devices=\"", device.id, "\"/>");
  }
  return out;
}

}  // namespace systole::simulation
