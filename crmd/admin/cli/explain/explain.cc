#include "crmd/facts/failed_fencings.h"
#include "crmd/facts/source.h"
#include "crmd/health/judge.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/cli/printable_line.h"
#include "policy/explain/explanation.h"
#include "policy/render/explain/explain_text.h"
#include "policy/render/explain/explain_tree.h"
#include "policy/status/node_named.h"
#include "policy/status/queries.h"

namespace systole::crmd::explain_command {
namespace {

using policy::NodeId;
using policy::Status;

constexpr cli::CommandOption kDetailed{"detailed", 'd', "",
                                       "Also show members and instances that are like the\n"
                                       "others, and scores of 0"};

constexpr std::string_view kHelp =
    "RSC is a resource of any kind, an instance (web:0), or a member of a group. NODE limits the\n"
    "answer to one node: why the resource is there, or why it is not.\n"
    "\n"
    "What the answer says:\n"
    "  Now, Planned, Place what the resource does, what the cluster will do with it and why, and\n"
    "                      how its node was chosen.\n"
    "  Scores              each node's score as the sum of its contributions, in the\n"
    "                      order in which they were added. INFINITY plus anything is INFINITY,\n"
    "                      -INFINITY wins over all. If a line cannot change an infinite total,\n"
    "                      it ends with '(the sum stays INFINITY)' or '(the sum stays "
    "-INFINITY)'.\n"
    "  For another node    what would have to change for it to be chosen, if all else stayed as "
    "it\n"
    "                      is. A node that several facts exclude needs all of them to change.\n"
    "\n"
    "The command plans as the cluster does, and changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Why is web where it is?\n"
    "    systole explain web\n"
    "  Why is it not on node2?\n"
    "    systole explain web node2\n"
    "  Why did the cluster decide so last night?\n"
    "    systole explain --at 03:12:05 web\n"
    "  For a program:\n"
    "    systole explain --output-as=json web\n"
    "\n"
    "Exit status: 0, 64 for incorrect usage, 102 when the cluster cannot be\n"
    "reached, 105 for a file, resource or node that does not exist, 2 or 78\n"
    "for a file that does not hold a valid CIB.";

/// What the arguments name.
struct Question {
  policy::RscId resource;
  std::optional<NodeId> node;
};

/// The first few top-level resources, as suggestions for a mistyped name.
std::string known_resources(const Status& status) {
  constexpr std::size_t kShown = 12;
  std::string out;
  for (std::size_t i = 0; i < status.top_level.size() && i < kShown; ++i) {
    out += base::cat(i == 0 ? "" : ", ", status.resource(status.top_level[i]).id);
  }
  if (status.top_level.size() > kShown) out += " ...";
  return out;
}

base::Result<Question> read_question(const std::vector<std::string>& arguments,
                                     const Status& status) {
  Question out;
  const std::string& name = arguments.front();
  const auto rsc = facts::find_explained_resource(status, name);
  if (!rsc) {
    return {base::Errc::kNotFound,
            base::cat("there is no resource '", name, "'; there are: ", known_resources(status))};
  }
  out.resource = *rsc;
  if (arguments.size() < 2) return out;
  const auto node = node_named(status, arguments[1]);
  if (!node) {
    std::string known;
    for (const NodeId id : status.node_order) {
      known += base::cat(known.empty() ? "" : ", ", status.node(id).name);
    }
    return {base::Errc::kNotFound,
            base::cat("there is no node '", arguments[1], "'; there are: ", known)};
  }
  out.node = node;
  return out;
}

/// The plan alone does not tell that the cluster waits for a person, or which command helps.
void print_waits(const facts::Source& source, const facts::Cib& cib, const policy::Plan& plan,
                 policy::RscId resource, cli::Output& output) {
  const auto view = facts::status_view(plan, cib.document.root(), cib.is_partial,
                                       [&] { return facts::read_failed_fencings(source); });
  for (const std::string& message :
       health::waiting_messages(view, plan.status->resource(resource).id)) {
    output.line();
    cli::print_line(output, message);
  }
}

base::Result<int> run(cli::Call& call) {
  if (call.arguments().empty())
    return {base::Errc::kUsage, "give a resource, and at most one node"};
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  const auto cib = source->read_cib();
  if (!cib) return cib.error();
  if (cib->is_partial) {
    // The fence devices may be hidden. Without a way to fence, every resource would seem unmanaged.
    model::AttributeSets& sets = cib->snapshot->cluster_properties;
    sets.insert(sets.begin(), {"cib-bootstrap-options", {}, {}, {{"have-watchdog", "true"}}});
  }
  const policy::Plan plan = policy::plan(*cib->snapshot, 1, policy::Reasons::kKept);
  const auto question = read_question(call.arguments(), *plan.status);
  if (!question) return question.error();
  const auto explanation = policy::explain::explain(plan, question->resource);
  const policy::ExplainView view{plan, explanation, question->node, call.has(kDetailed),
                                 cib->is_partial};
  if (call.output().is_structured()) {
    add_explanation(view, call.output().root().add("explanation"));
  } else {
    call.print(source->heading());
    print_explanation(view, call.output());
    print_waits(*source, *cib, plan, question->resource, call.output());
  }
  return 0;
}

}  // namespace

cli::Command command() {
  return {.name = "explain",
          .summary = "show why a resource is where it is, and why not elsewhere",
          .usage = "RSC [NODE]",
          .max_arguments = 2,
          .options = {kDetailed},
          .source_options = {facts::kLive, facts::kFile, facts::kPipe, facts::kDate, facts::kAt},
          .help = kHelp,
          .formats = "text (default), xml, json",
          .run = run};
}

}  // namespace systole::crmd::explain_command
