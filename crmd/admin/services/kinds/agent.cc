// --agent: any resource agent.

#include <algorithm>

#include "crmd/admin/services/agent_text.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/optional_members.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kAgent{{"agent", 0, "AGENT[,NAME=VALUE]...", "Run a resource agent"}};
constexpr Word kOptionalAgent{
    {"optional-agent", 0, "AGENT[,NAME=VALUE]...",
     "Run an agent whose failures stop nothing\nelse, as for a provider's API"}};

base::Result<Wish> agent_wish(const std::string& text) {
  const auto parsed = parse_agent_text(text);
  if (!parsed) return parsed.error();
  const std::string& name = parsed->agent;
  const bool is_short = name.find(':') == std::string::npos;
  const auto agent = ocf::parse_agent_name(is_short ? "ocf:heartbeat:" + name : name);
  if (!agent || agent->standard == "stonith") {
    return {base::Errc::kUsage,
            base::cat("'", name, "' is not a resource agent, such as ocf:heartbeat:apache")};
  }
  Wish wish{agent->type, *agent, Rank::kOfAgent, parsed->parameters};
  if (!parsed->embedded_names.empty())
    wish.notes.emplace(kEmbeddedNames, base::join(parsed->embedded_names, " "));
  return wish;
}

class AnyAgentKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kAgent, kOptionalAgent}; }
  bool runs(const ocf::AgentName& /*agent*/) const override { return true; }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    words.add(is_optional(member) ? kOptionalAgent : kAgent,
              agent_text(ocf::to_string(member.agent), member.parameters));
  }

  base::Result<void> plan(const std::string& /*service*/, const Words& words,
                          Wishes& wishes) const override {
    for (const std::string& text : words.values(kAgent)) {
      auto wish = agent_wish(text);
      if (!wish) return wish.error();
      // Another kind adds parameters of its own to its agent.
      if (&kind_of(wish->agent) == this) wish->optional = {"*"};
      wishes.push_back(*std::move(wish));
    }
    for (const std::string& text : words.values(kOptionalAgent)) {
      auto wish = agent_wish(text);
      if (!wish) return wish.error();
      // After a failed stop, it can run on two nodes.
      if (&kind_of(wish->agent) != this || model::traits_of(wish->agent).shares_data)
        return {base::Errc::kUsage, base::cat(ocf::to_string(wish->agent), " cannot be optional")};
      wish->optional = {"*"};
      wish->rank = Rank::kOfOptionalAgent;
      wishes.push_back(*std::move(wish));
    }
    return {};
  }
};

}  // namespace

const Kind& agent_kind() {
  static const AnyAgentKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
