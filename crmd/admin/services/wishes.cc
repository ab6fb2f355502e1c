#include "crmd/admin/services/wishes.h"

#include <algorithm>
#include <cctype>

#include "crmd/admin/services/optional_members.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"
#include "lib/text/masking.h"

namespace systole::crmd::services {
namespace {

bool is_same_agent(const Wish& wish, const Member& member) {
  if (member.is_companion != (wish.rank == Rank::kOfCompanion)) return false;
  // A mirror of release 0.4 has another agent.
  if (member.is_companion) return member.is(model::traits_of(wish.agent).role);
  if (wish.agent.standard == "systemd" && member.agent.standard == "systemd")
    return ocf::unit_name(wish.agent.type) == ocf::unit_name(member.agent.type);
  return wish.agent == member.agent;
}

/// A mask stands for the secret that the member has.
bool has_value(const Member& member, const std::string& name, const std::string& wanted) {
  const auto found = member.parameters.find(name);
  return found != member.parameters.end() &&
         (found->second == wanted || text::mask_value(name, found->second) == wanted);
}

/// A kind may complete a parameter of a new member, so that it differs from the words.
bool has_default(const Member& member, const Wish& wish, const std::string& name) {
  return wish.defaults.contains(name) && has_value(member, name, wish.defaults.at(name));
}

/// A secret stays, because the file is not meant to hold it.
bool is_unwanted(const Wish& wish, const std::string& name) {
  const auto covers = [&](const std::string& each) { return each == name || each == "*"; };
  return !wish.parameters.contains(name) && std::ranges::any_of(wish.optional, covers) &&
         !text::is_secret_name(name);
}

Member new_member(const std::string& service, const Wish& wish) {
  std::string label = wish.label;
  std::ranges::replace_if(
      label, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; }, '-');
  Member member{.id = base::cat(service, "-", label),
                .agent = wish.agent,
                .parameters = wish.defaults,
                .is_companion = wish.rank == Rank::kOfCompanion,
                .is_new = true};
  set_optional(member, wish.rank == Rank::kOfOptionalAgent);
  return member;
}

}  // namespace

base::Result<Wishes> plan_wishes(const std::string& service, const Words& words) {
  Wishes wishes;
  for (const Kind* kind : all_kinds()) {
    if (const auto planned = kind->plan(service, words, wishes); !planned) return planned.error();
  }
  std::ranges::stable_sort(wishes, {}, &Wish::rank);
  return wishes;
}

Fit fit_of(const Wish& wish, const Member& member) {
  if (!is_same_agent(wish, member)) return Fit::kNone;
  const auto is_had = [&](const auto& pair) {
    return has_value(member, pair.first, pair.second) || has_default(member, wish, pair.first);
  };
  if (std::ranges::all_of(wish.parameters, is_had)) {
    const auto is_extra = [&](const auto& pair) { return is_unwanted(wish, pair.first); };
    return member.is_opaque || std::ranges::any_of(member.parameters, is_extra) ? Fit::kFulfilled
                                                                                : Fit::kExact;
  }
  if (member.is_opaque) return Fit::kNone;
  const auto identity = wish.parameters.find(member.traits().identity);
  if (identity == wish.parameters.end()) return Fit::kAdaptable;
  if (is_had(*identity)) return Fit::kSameThing;
  // What was found out about one guest or project does not hold for another.
  return member.is(model::AgentRole::kProgram) ? Fit::kNone : Fit::kAdaptable;
}

std::vector<const Member*> match_wishes(const Wishes& wishes, const Service& service, Fit worst) {
  std::vector<const Member*> matches(wishes.size());
  for (const Fit fit : {Fit::kExact, Fit::kFulfilled, Fit::kSameThing, Fit::kAdaptable}) {
    for (std::size_t i = 0; i < wishes.size() && fit <= worst; ++i) {
      for (const Member& member : service.members) {
        if (matches[i] == nullptr && std::ranges::count(matches, &member) == 0 &&
            fit_of(wishes[i], member) == fit)
          matches[i] = &member;
      }
    }
  }
  return matches;
}

base::Result<Member> fulfil(const std::string& service, const Wish& wish, const Member* present) {
  Member member = present == nullptr ? new_member(service, wish) : *present;
  if (member.is_opaque) return member;
  if (present != nullptr)
    std::erase_if(member.parameters,
                  [&](const auto& pair) { return is_unwanted(wish, pair.first); });
  for (const auto& [name, value] : wish.parameters) {
    if (has_value(member, name, value) || has_default(member, wish, name)) continue;
    if (value.find(text::kMask) != std::string::npos) {
      return {base::Errc::kUsage,
              base::cat("the parameter ", name, " of ", member.id,
                        " has asterisks in the place of a secret that the cluster does not have; "
                        "give the real value to systole service or systole set")};
    }
    member.parameters[name] = value;
  }
  for (const auto& [name, value] : wish.notes) member.notes[name] = value;
  return member;
}

}  // namespace systole::crmd::services
