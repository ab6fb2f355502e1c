// The reader of the services' YAML file.
#include "crmd/admin/services/file/services_file.h"

#include "crmd/admin/services/agent_text.h"
#include "tests/fuzz/fuzz_target.h"

std::vector<std::string> systole::fuzz::seeds() {
  return {R"(version: 1
properties:
  cluster-recheck-interval: 5min
services:
  db:
    mirror: /dev/sdb,/var/lib/mysql
    unit: &units [mariadb, "a,b"]
  shop:
    address:
      - 192.0.2.100/24
    unit: *units
    stateless: true
    agent:
      - 'Dummy,fake="a,b=c",state=/s'
      - Dummy: {fake: "x y=z"}
    settings:
      Dummy 1:
        op stop 0: {timeout: 5min}
constraints: [no a]
)",
          "\xef\xbb\xbf---\r\n{version: 1, services: {web: {unit: nginx}}}\r\n...\r\n"};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace services = systole::crmd::services;
  const std::string text(reinterpret_cast<const char*>(data), size);
  services::is_services_file(text);
  if (const auto read = services::parse_agent_text(text)) {
    const auto again =
        services::parse_agent_text(services::agent_text(read->agent, read->parameters));
    if (!again || again->parameters != read->parameters) __builtin_trap();
  }
  if (const auto file = services::parse_services_file(text);
      !file.ok() && file.error().message.empty())
    __builtin_trap();
  return 0;
}
