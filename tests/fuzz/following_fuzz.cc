// The messages of the followers, and the tables and lists that they read.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "crmd/observer/follow/core/findings.h"
#include "crmd/observer/follow/core/service_settings.h"
#include "crmd/observer/follow/core/tables.h"
#include "lib/base/strings.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/unit/crmd/observer/follow/world.h"

namespace follow = systole::observer::follow;

std::vector<std::string> systole::fuzz::seeds() {
  return {
      "status-1,node2,1,1,1,,,,1 root,/etc accepted package,a,1 waiting,user:ann|"
      "versions-1,node1,0,1 /etc/a,7,5.,f,new,,0,0,3|pieces-1,node1 /etc/a,7,0,3\nnew|"
      "ask-1,node1,0|fetch-1,node1 /etc/b,1,0",
      "root:x:0:0\nann:x:1000:1000:Ann:/home/ann:/bin/sh\nsudo:x:27:ann\n192.0.2.9 store",
      "systole-machine-files-1\n[identity]\n/etc/hostname *~\n[behaviour]\n/etc/sudo*"};
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto lists = follow::parse_machine_files(text)) lists->is_identity("/etc/hostname");
  follow::parse_scope(text).covers("/etc/a");
  follow::ServiceSettings settings(text);
  settings.update({}, {});
  if (follow::ServiceSettings(settings.to_text()).to_text() != settings.to_text()) __builtin_trap();
  const follow::Tables tables = follow::read_tables({text, text, text, text}, {"node1"});
  for (const auto& [key, content] : tables.entries) {
    static_cast<void>(follow::plan_account(tables, key, text));
    follow::with_host(text, key, follow::without_hash(content));
  }
  follow::sim::World world(1, 1);
  follow::sim::Node& node = world[0];
  node.write("/etc/b", "old");
  world.boot(node);
  for (const std::string_view message : systole::base::split(text, "|")) {
    node.inbox.emplace_back([message](follow::Replica& own) { own.receive("2.1", message); });
    world.run_steps(20);
  }
  systole::model::ReadinessReport report;
  follow::amend_report(*node.replica, true, world.now, report);
  for (const std::string& key : node.installed) {
    if (!follow::is_valid_key(key) || !node.scope.covers(key)) __builtin_trap();
  }
  return 0;
}
