#include "crmd/survey/node/queries.h"

#include "lib/base/strings.h"
#include "lib/process/boot_clock.h"
#include "lib/process/child.h"
#include "lib/process/find_program.h"

namespace systole::observer {

std::optional<std::string> Queries::ask(const Query& query) {
  const auto now = process::time_since_boot();
  std::erase_if(answers_, [&](const auto& each) { return each.second.until <= now; });
  const auto [entry, is_new] =
      answers_.try_emplace(base::join(query.argv, "\n") + base::join(query.environment, "\n"));
  if (!is_new) return entry->second.output;
  process::Command command{.argv = query.argv, .environment = query.environment};
  if (!command.argv[0].starts_with('/')) command.argv[0] = process::find_program(command.argv[0]);
  command.environment.insert(command.environment.end(),
                             {"HOME=/root", "LC_ALL=C.UTF-8",
                              "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"});
  if (command.argv[0].empty()) return std::nullopt;
  auto outcome = process::run(
      command, {.timeout = std::chrono::seconds(20), .head_bytes = process::kParsedOutputMax});
  if (outcome && outcome->end == process::End::kExited)
    entry->second.output = std::move(outcome->out.head);
  entry->second.until = process::time_since_boot() + query.lifetime;
  return entry->second.output;
}

}  // namespace systole::observer
