#include "crmd/admin/cli/cluster/link_state.h"

#include <algorithm>
#include "crmd/admin/machines/retry.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {

std::string address_key(std::uint32_t link) {
  return base::cat("ring", link, "_addr");
}

void erase_link(machines::ConfSection& conf, std::uint32_t link) {
  for (machines::ConfSection* node : conf.section("nodelist").sections("node"))
    node->erase(address_key(link));
  machines::ConfSection& totem = conf.section("totem");
  for (const machines::ConfSection* section : totem.sections("interface")) {
    if (section->value("linknumber") != base::cat(link) &&
        section->value("ringnumber") != base::cat(link))
      continue;
    totem.erase_section(section);
    break;
  }
}

base::Result<void> expect_connected(const std::vector<machines::Machine*>& all,
                                    std::uint32_t link) {
  for (machines::Machine* node : all) {
    const auto shown = node->run({{"corosync-cfgtool", "-n"}});
    if (!shown) return shown.error();
    const auto is_up = [&](std::string_view line) {
      return base::trim(line).starts_with(base::cat("LINK: ", link, " ")) &&
             line.find(" connected") != line.npos;
    };
    if (std::ranges::count_if(base::split(*shown, "\n"), is_up) + 1 >= std::ssize(all)) continue;
    return {base::Errc::kUnreachable,
            base::cat(node->name(), " does not reach all nodes over link ", link,
                      "; see corosync-cfgtool -n there")};
  }
  return {};
}

base::Result<void> await_link(const std::vector<machines::Machine*>& all, std::uint32_t link) {
  return machines::retry(std::chrono::minutes(1), [&] { return expect_connected(all, link); });
}

}  // namespace systole::crmd::cluster_command
