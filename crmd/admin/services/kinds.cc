#include "crmd/admin/services/kind.h"

#include <algorithm>
#include <array>

#include "crmd/admin/machines/managed_units.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {

const Kind& address_kind();
const Kind& agent_kind();
const Kind& balancer_kind();
const Kind& check_kind();
const Kind& compose_kind();
const Kind& export_kind();
const Kind& mirror_kind();
const Kind& mount_kind();
const Kind& needs_kind();
const Kind& unit_kind();
const Kind& vm_kind();

std::span<const Kind* const> all_kinds() {
  static const std::array kKinds = {
      &mirror_kind(), &mount_kind(),   &address_kind(), &export_kind(),
      &unit_kind(),   &compose_kind(), &vm_kind(),      &balancer_kind(),
      &check_kind(),  &needs_kind(),   &agent_kind(),
  };
  return kKinds;
}

const Kind& kind_of(const ocf::AgentName& agent) {
  return **std::ranges::find_if(all_kinds(), [&](const Kind* each) { return each->runs(agent); });
}

base::Result<void> release_resources(machines::Machine& newcomer, xml::Element configuration,
                                     machines::Runner& runner) {
  for (const xml::Element each : change::elements_in(configuration)) {
    if (!each.is("primitive") || each.parent().is("bundle")) continue;
    const Member member = read_member(each);
    const auto steps = kind_of(member.agent).prepare_newcomer(newcomer, member);
    if (!steps) return steps.error();
    if (steps->empty()) continue;
    if (auto done = runner.run(*steps); !done) return done;
  }
  return machines::disable_units(newcomer, machines::managed_units(configuration), runner);
}

const Wish* first_wish(const Wishes& wishes, model::AgentRole role) {
  const auto found = std::ranges::find_if(
      wishes, [&](const Wish& each) { return model::traits_of(each.agent).is(role); });
  return found == wishes.end() ? nullptr : &*found;
}

base::Result<void> check_address_stays(const Completion& completion, const Member& user,
                                       const std::string& host) {
  const auto is_it = [&](const Member& each) {
    return each.is(model::AgentRole::kAddress) && each.identity() == host;
  };
  if (std::ranges::none_of(completion.before.members, is_it) ||
      std::ranges::any_of(completion.after.members, is_it))
    return {};
  return {base::Errc::kUsage,
          base::cat(user.id, " uses ", host, "; first change or remove that, see systole set")};
}

}  // namespace systole::crmd::services
