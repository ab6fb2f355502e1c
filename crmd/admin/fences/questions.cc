#include "crmd/admin/fences/questions.h"

#include "crmd/admin/change/application.h"
#include "lib/base/strings.h"

namespace systole::crmd::fences {

base::Result<void> ask_unless_yes(const cli::Call& call, const std::string& question) {
  if (call.has(change::kYes)) return {};
  if (!call.wants_text()) return {base::Errc::kUsage, "cannot ask without text output; use --yes"};
  return change::confirm(question);
}

base::Result<void> ask_with_mirrors(const cli::Call& call, const std::string& question,
                                    const std::vector<std::string>& absent,
                                    mirrors::LoneCopies& mirrors, machines::Runner& runner) {
  mirrors.survey(absent);
  for (;;) {
    mirrors.explain(runner);
    auto agreed = question.empty() ? base::Result<void>() : ask_unless_yes(call, question);
    if (agreed && mirrors.risks_writes() &&
        !ask_unless_yes(call, "Start the mirrored services too, although writes can be lost?")) {
      runner.say("These services stay down until their other copy returns.");
      mirrors.decline();
      return {};
    }
    if (!agreed || call.has(change::kYes) || mirrors.copies().empty()) return agreed;
    // A standby's right to take over may have expired while the question was open.
    const std::vector<mirrors::LoneCopy> explained = mirrors.copies();
    mirrors.survey(absent);
    if (mirrors.copies() == explained) return {};
  }
}

base::Result<void> start_mirrors(const cli::Call& call, const std::vector<std::string>& absent,
                                 mirrors::LoneCopies& mirrors, machines::Runner& runner) {
  if (const std::size_t before = mirrors.complete_copies(); before > 0) {
    mirrors::LoneCopies now(call);
    now.survey(absent);
    if (now.complete_copies() < before) {
      const auto agreed = ask_with_mirrors(call, "", absent, now, runner);
      return agreed ? now.start(runner) : agreed;
    }
  }
  return mirrors.start(runner);
}

bool still_answers(const policy::Node& node) {
  return node.pending || (node.online && !(node.is_remote_kind() && node.unclean));
}

std::string still_answers_clause(const std::string& node) {
  return base::cat(node, " is still a member of the cluster, so it is not off");
}

std::string power_question(const std::string& nodes) {
  return base::cat(
      "Confirming a node that still runs starts its services twice, which can corrupt data.\n",
      "Have you checked that the power of ", nodes, " is off?");
}

}  // namespace systole::crmd::fences
