// --check: a request whose failure restarts the programs of the service.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/admin/machines/environment.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/unit_survey.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/unit_name.h"
#include "lib/text/masking.h"

namespace systole::crmd::services {
namespace {

void set_or_remove(xml::Element owner, std::string_view set_tag, std::string_view name,
                   std::string_view value) {
  if (value.empty()) return change::remove_value(owner, set_tag, name);
  change::set_value(owner, set_tag, name, value);
}

std::string host_of_check(const Member& check) {
  return health::parse_url(check.identity()).value_or({}).host;
}

/// Lets the agent send one request from the node. The result is empty unless the request has
/// failed.
base::Result<std::string> failure_of_request(machines::Machine& node, const Member& check) {
  const auto program = ocf::agent_path(check.agent);
  if (!program) return program.error();
  std::map<std::string, std::string> variables;
  for (const auto& [name, value] : check.parameters) variables["OCF_RESKEY_" + name] = value;
  const auto tried = node.attempt(machines::with_environment({{*program, "try"}}, variables));
  if (!tried) return tried.error();
  return tried->code == 1 ? text::mask_text(ocf::exit_reason(tried->err)) : "";
}

/// Whether the cluster runs everything that the check tests on this node, as it will after the
/// change.
bool is_served_by(const machines::Machine& node, const Candidate& check,
                  const change::Preview& preview) {
  for (const xml::Element sibling : check.primitive.parent().children("primitive")) {
    if (read_member(sibling).is(model::AgentRole::kCheck)) continue;
    const auto runs_here = [&](const policy::view::Resource& each) {
      return each.id == sibling.id() && std::ranges::count(each.nodes, node.name()) > 0;
    };
    if (std::ranges::none_of(preview.prediction.before.resources, runs_here) ||
        std::ranges::count(preview.changes, sibling.id(), &change::ObjectChange::id) > 0)
      return false;
  }
  return check.primitive.parent().is("group");
}

/// The same request to the node itself, which does not have the service's address yet.
Member sent_to_loopback(Member check) {
  const std::string host = host_of_check(check);
  std::string& url = check.parameters["url"];
  const std::string written =
      host.find(':') == std::string::npos ? host : base::cat("[", host, "]");
  const std::size_t at = url.find(written);
  if (machines::canonical_address(host) && at != std::string::npos)
    url.replace(at, written.size(), "localhost");
  check.parameters.erase("address");
  return check;
}

/// A wrong URL would leave the service unchecked.
void try_check(const Takeover& takeover, const Candidate& check) {
  std::set<std::string> failures;
  bool is_certain = false;
  bool has_passed = false;
  const std::string units = check.member.parameter("units");
  takeover.nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    machines::UnitSurvey survey(node, {});
    const auto is_active = [&](std::string_view unit) {
      return survey.show(std::string(unit)).is_active();
    };
    const bool serves = is_served_by(node, check, takeover.preview);
    if (!serves && (units.empty() || !std::ranges::all_of(base::split(units, " "), is_active)))
      return {};
    const auto failure =
        failure_of_request(node, serves ? check.member : sent_to_loopback(check.member));
    if (!failure) return failure.error();
    has_passed = has_passed || failure->empty();
    // A server may refuse only the loopback address, but a page that is missing stays so.
    is_certain = is_certain || serves || failure->find(" 404") != std::string::npos;
    failures.insert(base::cat(check.member.id, " fails on ", node.name(), " (", *failure,
                              "), so it would check nothing"));
    return {};
  });
  if (has_passed || failures.empty()) return;
  if (is_certain) {
    takeover.work.objections.insert(*failures.begin());
  } else {
    takeover.work.warnings.insert(*failures.begin() +
                                  ", unless the service's address makes the difference.");
  }
}

class CheckKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kCheck}; }
  std::string_view help() const override {
    return "--check sends a request every 5 seconds. Three failures in a row restart the last\n"
           "program, and the next failure all programs. A check that has never passed only "
           "reports.\n"
           "A host name in the URL stands for the service's first address. If the service or its "
           "units\n"
           "run already, the command tries the request first.\n";
  }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kCheck);
  }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    words.add(kCheck, member.identity());
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    // A director takes the URL for its real servers.
    if (first_wish(wishes, model::AgentRole::kDirector) != nullptr) return {};
    for (const std::string& url : words.values(kCheck)) {
      if (const auto target = health::parse_url(url); !target) return target.error();
      wishes.push_back({"check", own_agent("url"), Rank::kOfCheck, {{"url", url}}});
    }
    return {};
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
    const Member* director = completion.after.first(model::AgentRole::kDirector);
    if (member.is_new && director != nullptr && director->is_companion) {
      return {base::Errc::kUsage,
              base::cat("the director checks the real servers; for its settings, see systole set ",
                        director->id)};
    }
    return check_address_stays(completion, member, host_of_check(member));
  }

  void update(xml::Element /*configuration*/, xml::Element group) const override {
    std::string address;
    std::string program;
    std::vector<std::string> units;
    std::vector<xml::Element> checks;
    for (const xml::Element each : group.children("primitive")) {
      const Member member = read_member(each);
      if (member.agent.standard == "systemd") units.push_back(ocf::unit_name(member.agent.type));
      if (runs(member.agent)) {
        checks.push_back(each);
      } else if (member.is(model::AgentRole::kAddress)) {
        if (address.empty()) address = member.identity();
      } else if (program.empty() && !member.traits().is_mount_agent()) {
        program = member.id;
      }
    }
    for (const xml::Element check : checks) {
      // Release 0.6 has stored the first program here. The planner finds that by itself.
      if (change::value_of(check, change::kMeta, "container") != program)
        change::remove_value(check, change::kMeta, "container");
      set_or_remove(check, change::kInstance, "units", base::join(units, " "));
      // A name is not resolved, so that a fault of the DNS restarts nothing.
      const std::string host = host_of_check(read_member(check));
      const bool has_name = !machines::canonical_address(host) && host != "localhost";
      set_or_remove(check, change::kInstance, "address", has_name ? address : "");
    }
  }

  base::Result<void> take_over(const Takeover& takeover) const override {
    const xml::Element before = takeover.preview.cib.root().first_child("configuration");
    for (const Candidate& each : takeover.candidates) {
      const auto old = change::find_resource(before, each.member.id);
      if (!old || read_member(*old).identity() != each.member.identity()) try_check(takeover, each);
    }
    return {};
  }
};

}  // namespace

const Kind& check_kind() {
  static const CheckKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
