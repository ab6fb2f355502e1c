// --agent: any resource agent.

#include <algorithm>

#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr Word kAgent{{"agent", 0, "AGENT[,NAME=VALUE]...", "Run a resource agent"}};

base::Result<Wish> agent_wish(const std::string& text) {
  const std::vector<std::string_view> parts = base::split(text, ",");
  const std::string name(parts.empty() ? "" : parts.front());
  const bool is_short = name.find(':') == std::string::npos;
  const auto agent = ocf::parse_agent_name(is_short ? "ocf:heartbeat:" + name : name);
  if (!agent || agent->standard == "stonith") {
    return {base::Errc::kUsage,
            base::cat("'", name, "' is not a resource agent, such as ocf:heartbeat:apache")};
  }
  Wish wish{agent->type, *agent, Rank::kOfAgent};
  std::string* value = nullptr;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    if (equals != std::string_view::npos) {
      value =
          &(wish.parameters[std::string(parts[i].substr(0, equals))] = parts[i].substr(equals + 1));
    } else if (value != nullptr) {
      // The split has dropped repeated commas, which belong to the value here.
      value->append(parts[i - 1].end(), parts[i].end());
    } else {
      return {base::Errc::kUsage,
              base::cat("write the parameters of ", name, " as ", name, ",NAME=VALUE")};
    }
  }
  return wish;
}

class AnyAgentKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kAgent}; }
  bool runs(const ocf::AgentName& /*agent*/) const override { return true; }

  void describe(const Service& /*service*/, const Member& member, Words& words) const override {
    std::string text = ocf::to_string(member.agent);
    for (const auto& [name, value] : member.parameters) text += base::cat(",", name, "=", value);
    words.add(kAgent, text);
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
    return {};
  }
};

}  // namespace

const Kind& agent_kind() {
  static const AnyAgentKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
