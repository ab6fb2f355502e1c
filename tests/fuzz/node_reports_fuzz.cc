// What a node reports in its attributes and in the files of /run, and what the commands read from
// other programs on a node.
#include "agents/native/health/course.h"
#include "crmd/admin/mirrors/generations.h"
#include "crmd/admin/mirrors/link_choice.h"
#include "crmd/survey/conditions/unit_list.h"
#include "crmd/survey/core/foreign_programs.h"
#include "lib/model/address_conflict.h"
#include "lib/model/data_journal.h"
#include "lib/model/readiness.h"
#include "lib/model/unit_limits.h"
#include "tests/fuzz/fuzz_target.h"

std::vector<std::string> systole::fuzz::seeds() {
  using namespace std::chrono_literals;
  return {to_text(health::Course()),
          observer::unit_list_text({{.unit = "a.service", .resource = "a", .group = "web"}}),
          model::address_conflicts_value({{"web", "192.0.2.1", "02:00:00:00:00:01"}}),
          model::unit_limits_entry("a.service", 90s, 30s),
          model::readiness_value({}),
          "Port 2222\nHostKey /srv/a/key\n",
          "noatime,data=ordered",
          "B0:0:C0:D0:1:0:0:0:0:0",
          "2: eth0    inet 192.0.2.1/24 brd 192.0.2.255 scope global eth0\n",
          "default via 192.0.2.254 dev eth0\n"};
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto course = health::parse_course(text);
      course && health::parse_course(to_text(*course)) != course)
    __builtin_trap();
  observer::unit_list_text(observer::parse_unit_list(text));
  observer::uses_machine_keys(text);
  model::address_conflicts_value(model::parse_address_conflicts(text));
  model::unit_limit(text, "a", "stop");
  model::readiness_value(model::parse_readiness_value(text));
  model::with_data_journal(text);
  const std::string_view first = text.substr(0, size / 2);
  const std::string_view second = text.substr(size / 2);
  crmd::mirrors::are_unrelated(first, second);
  crmd::mirrors::parse_networks(first, second);
  crmd::mirrors::parse_networks(text, text);
  return 0;
}
