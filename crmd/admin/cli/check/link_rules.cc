#include "crmd/admin/cli/check/facts.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {

Findings find_unencrypted_mirrors(const Facts& facts) {
  Findings findings;
  for (const MirrorLink& link : facts.mirror_links) {
    // On a better link, the mirror may need no encryption.
    if (!link.lacks_encryption || !link.better_link.empty()) continue;
    findings.push_back(
        {.subject = link.mirror,
         .problem = base::cat("The mirror ", link.mirror,
                              " is not encrypted, and clients may share its network."),
         .consequence = "They can read all data that the service writes.",
         .fix = base::cat("Open UDP port ", link.port, ", and encrypt it while the service runs."),
         .commands = {"systole mirror link " + base::shell_quote(link.mirror)}});
  }
  return findings;
}

Findings find_mirrors_on_wrong_links(const Facts& facts) {
  Findings findings;
  for (const MirrorLink& link : facts.mirror_links) {
    if (link.better_link.empty()) continue;
    findings.push_back(
        {.subject = link.mirror,
         .problem = base::cat("The mirror ", link.mirror, " does not use the link between ",
                              link.better_link, ", which is further from the clients."),
         .consequence =
             "If the serving node loses the clients' network, the service can stay down.",
         .fix = base::cat("Open port ", link.port, " there, and move it while the service runs."),
         .commands = {"systole mirror link " + base::shell_quote(link.mirror)}});
  }
  return findings;
}

}  // namespace systole::crmd::check_command
