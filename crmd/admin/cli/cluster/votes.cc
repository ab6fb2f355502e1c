#include "crmd/admin/cli/cluster/votes.h"

#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {

base::Result<Votes> parse_votes(std::string_view text) {
  const auto number = [](std::string_view word) {
    return base::parse_integer<std::uint32_t>(word).value_or(0);
  };
  Votes votes;
  for (const std::string_view line : base::split(text, "\n")) {
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() < 2) continue;
    if (words[0] == "Quorate:") votes.quorate = words[1] == "Yes";
    if (words[0] == "Quorum:") votes.needed = number(words[1]);
    if (line.starts_with("Total votes:")) votes.present = number(words.back());
    // The row of the quorum device has the id 0.
    if (number(words[0]) != 0) votes.members.insert(number(words[0]));
  }
  if (votes.present > 0 && votes.needed > 0 && !votes.members.empty()) return votes;
  return {base::Errc::kProtocol,
          base::cat("corosync-quorumtool reports no votes: ", base::trim(text))};
}

base::Result<Votes> read_votes(machines::Machine& node) {
  // The exit status is not 0 without quorum. With -i the tool needs no name server.
  const auto status = node.attempt({{"corosync-quorumtool", "-s", "-i"}});
  if (!status) return status.error();
  return parse_votes(status->out + status->err);
}

}  // namespace systole::crmd::cluster_command
