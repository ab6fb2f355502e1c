#include "crmd/admin/services/description.h"

#include <algorithm>

#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/admin/services/optional_members.h"
#include "crmd/admin/services/wishes.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"
#include "lib/text/masking.h"
#include "lib/xml/name.h"

namespace systole::crmd::services {
namespace {

using model::AgentRole;

/// Adds the words for a member if they lead back to it, and to the members that are described
/// already.
void try_to_describe(const Service& service, const Kind& kind, const Member& member,
                     Description& description) {
  Member masked = member;
  for (const auto& [name, value] : member.parameters)
    masked.parameters[name] = text::mask_value(name, value);
  Description trial{description.words, {}};
  kind.describe(service, masked, trial.words);
  for (const Member* match :
       match_wishes(plan_wishes(service.name, trial.words).value_or({}), service, Fit::kExact)) {
    if (match == nullptr) return;
    trial.described.insert(match->id);
  }
  if (trial.described.size() > description.described.size()) description = std::move(trial);
}

Relations relations_in(const Words& words) {
  return {words.has(kPrefer) ? std::optional(words.value(kPrefer)) : std::nullopt,
          words.values(kWith), words.values(kApartFrom), words.values(kAfter)};
}

/// `--with` replaces `--apart-from` for the same service, and the other way round.
Words merged(Words words, const Words& added) {
  for (const std::string& other : added.values(kWith)) words.remove(kApartFrom, other);
  for (const std::string& other : added.values(kApartFrom)) words.remove(kWith, other);
  for (const Word& word : all_words()) {
    for (const std::string& value : added.values(word)) {
      if (std::ranges::count(words.values(word), value) == 0) words.add(word, value);
    }
  }
  return words;
}

/// The attributes are not set on the group, so that a member that another tool adds still needs
/// fencing.
base::Result<void> set_stateless(Member& member, bool is_stateless) {
  if (is_stateless && member.traits().shares_data) {
    return {base::Errc::kUsage,
            base::cat(
                "--stateless does not allow ", member.is(AgentRole::kMount) ? "mounts" : member.id,
                ": the service can run twice during a split, which would corrupt the file system")};
  }
  // The last two are implied, unless the resource defaults have other values.
  const change::Parameters meta = {
      {"stateless", "true"}, {"requires", "nothing"}, {"multiple-active", "stop_unexpected"}};
  for (const auto& [name, value] : meta) {
    member.meta.erase(name);
    if (is_stateless) member.meta.emplace(name, value);
  }
  return {};
}

Rank rank_of(const Member& member) {
  if (member.is_companion) return Rank::kOfCompanion;
  if (is_optional(member)) return Rank::kOfOptionalAgent;
  if (member.traits().is_mount_agent()) return is_cover(member) ? Rank::kOfCover : Rank::kOfMount;
  if (member.is(AgentRole::kExport)) return Rank::kOfExport;
  if (member.is(AgentRole::kAddress)) return Rank::kOfAddress;
  return member.is(AgentRole::kCheck) ? Rank::kOfCheck : Rank::kOfProgram;
}

/// A member, and the position of its wish.
struct Slot {
  Member member;
  std::optional<std::size_t> wish{};
};

/// After the members of its rank, or else before the first one of a later rank.
void insert_by_rank(std::vector<Slot>& slots, Slot slot) {
  const Rank rank = rank_of(slot.member);
  auto place = slots.end();
  for (auto each = slots.begin(); each != slots.end(); ++each) {
    const Rank other = rank_of(each->member);
    if (other == rank || (other < rank && rank != Rank::kOfAddress)) place = slots.end();
    if (other > rank && place == slots.end()) place = each;
  }
  slots.insert(place, std::move(slot));
}

/// The values of one word start in the order in which they are listed. The order of addresses and
/// checks is not worth a restart.
void follow_order_of_words(std::vector<Slot>& slots, const Wishes& wishes) {
  const auto is_inverted = [&](const Slot& early, const Slot& late) {
    if (!early.wish || !late.wish || *early.wish < *late.wish) return false;
    const Rank rank = wishes[*early.wish].rank;
    if (rank != wishes[*late.wish].rank) return false;
    if (rank == Rank::kOfOptionalAgent) return true;
    return rank != Rank::kOfAddress && rank < Rank::kOfCheck &&
           (rank == Rank::kOfAgent || &kind_of(early.member.agent) == &kind_of(late.member.agent));
  };
  for (std::size_t i = 0; i < slots.size(); ++i) {
    for (std::size_t j = i + 1; j < slots.size(); ++j) {
      if (is_inverted(slots[i], slots[j])) std::swap(slots[i], slots[j]);
    }
  }
}

/// --agent and --optional-agent turn a member of the one sort into one of the other.
Service with_wished_options(Service service, const Words& words, Fit worst) {
  const Wishes wishes = plan_wishes(service.name, words).value_or({});
  const std::vector<const Member*> matches = match_wishes(wishes, service, worst);
  std::vector<Slot> slots;
  std::vector<Member> moved;
  for (const Member& member : service.members) {
    const std::size_t i = std::ranges::find(matches, &member) - matches.begin();
    const Rank other = is_optional(member) ? Rank::kOfAgent : Rank::kOfOptionalAgent;
    if (i < wishes.size() && wishes[i].rank == other) {
      set_optional(moved.emplace_back(member), !is_optional(member));
    } else {
      slots.push_back({member});
    }
  }
  for (Member& member : moved) insert_by_rank(slots, {std::move(member)});
  std::ranges::transform(slots, service.members.begin(), &Slot::member);
  return service;
}

/// A new program takes the place of a removed one of the same kind, because the later members may
/// need it.
void take_places_of_removed(const Service& before, Service& after) {
  std::vector<Member>& members = after.members;
  std::set<std::string> placed;
  for (auto old = before.members.begin(); old != before.members.end(); ++old) {
    if (rank_of(*old) != Rank::kOfProgram || after.existing(old->id) != nullptr) continue;
    const auto heir = std::ranges::find_if(members, [&](const Member& each) {
      return each.is_new && rank_of(each) == Rank::kOfProgram && !placed.contains(each.id) &&
             &kind_of(each.agent) == &kind_of(old->agent);
    });
    if (heir == members.end()) continue;
    placed.insert(heir->id);
    const auto place = std::find_if(members.begin(), heir, [&](const Member& each) {
      return !each.is_new && std::any_of(old, before.members.end(),
                                         [&](const Member& later) { return later.id == each.id; });
    });
    std::rotate(place, heir, heir + 1);
  }
}

/// Whether the words say everything about a service, or were added to its present words.
enum class Intent : std::uint8_t { kWhole, kAddition };

base::Result<std::vector<Slot>> arrange(const Service& present, const Wishes& wishes,
                                        Intent intent) {
  const std::set<std::string> described = describe(present).described;
  const std::vector<const Member*> matches = match_wishes(wishes, present, Fit::kAdaptable);
  std::vector<Slot> slots;
  for (const Member& member : present.members) {
    const std::size_t i = std::ranges::find(matches, &member) - matches.begin();
    if (i == matches.size()) {
      if (!described.contains(member.id)) slots.push_back({member});
      continue;
    }
    auto adapted = fulfil(present.name, wishes[i], &member);
    if (!adapted) return adapted.error();
    slots.push_back({*std::move(adapted), i});
  }
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    const auto fulfils = [&](const Member& each) {
      return fit_of(wishes[i], each) <= Fit::kFulfilled;
    };
    if (matches[i] != nullptr ||
        (intent == Intent::kAddition && std::ranges::any_of(present.members, fulfils)))
      continue;
    auto member = fulfil(present.name, wishes[i], nullptr);
    if (!member) return member.error();
    if (present.members.empty()) {
      slots.push_back({*std::move(member), i});
    } else {
      insert_by_rank(slots, {*std::move(member), i});
    }
  }
  if (intent == Intent::kWhole) follow_order_of_words(slots, wishes);
  return slots;
}

base::Result<Service> rebuilt(const Service& present, const Words& words, Intent intent) {
  const auto wishes = plan_wishes(present.name, words);
  auto slots = wishes ? arrange(present, *wishes, intent) : wishes.error();
  if (!slots) return slots.error();
  const auto jobs = jobs_in(words);
  if (!jobs) return jobs.error();
  Service service{present.name, Service::Form::kGroup, {}, relations_in(words), *jobs};
  if (present.form == Service::Form::kOther) {
    service.form = present.form;
    if (slots->empty() && !words.has(kStateless)) return service;
    return {base::Errc::kUsage, base::cat(present.name, " is not a group, so it has no members")};
  }
  const bool is_toggled = words.has(kStateless) != present.is_stateless();
  for (Slot& slot : *slots) {
    if (slot.member.is(AgentRole::kMirrorState) &&
        first_wish(*wishes, AgentRole::kMirror) == nullptr &&
        service.first(AgentRole::kMirror) == nullptr)
      continue;
    if (slot.member.is_new || is_toggled) {
      if (const auto done = set_stateless(slot.member, words.has(kStateless)); !done)
        return done.error();
    }
    service.members.push_back(std::move(slot.member));
  }
  const Rank last = present.form == Service::Form::kAbsent ? Rank::kOfProgram : Rank::kOfCheck;
  if (!service.members.empty() && rank_of(service.members.front()) <= last) return service;
  return {base::Errc::kUsage,
          present.form == Service::Form::kAbsent
              ? "give --address, --mount, --unit, --agent, --mirror or --balance"
              : base::cat(present.name, " would have no member; use systole service remove")};
}

bool is_called(const Member& member, const std::string& word) {
  const bool is_unit = member.agent.standard == "systemd" &&
                       ocf::unit_name(member.agent.type) == ocf::unit_name(word);
  const bool is_named_like_service =
      member.is(AgentRole::kMirror) || member.is(AgentRole::kMirrorState);
  return !word.empty() &&
         (member.id == word || is_unit || member.parameter("ip") == word ||
          member.parameter("url") == word || (member.identity() == word && !is_named_like_service));
}

/// As a new member, a timer would restart the members and the services that come after it.
Words with_timers_as_jobs(const Service& present, Words words) {
  for (const std::string& unit : words.values(kUnit)) {
    const auto is_it = [&](const Member& each) { return is_called(each, unit); };
    if (!unit.ends_with(".timer") || std::ranges::any_of(present.members, is_it)) continue;
    words.remove(kUnit, unit);
    words.add(kJob, unit);
  }
  return words;
}

/// For one of several hosts, clients or real servers.
bool remove_value_of_word(Words& words, const std::string& value) {
  return std::ranges::any_of(all_kinds(), [&](const Kind* kind) {
    return std::ranges::any_of(kind->words(),
                               [&](const Word& word) { return words.remove(word, value); });
  });
}

}  // namespace

Description describe(const Service& service) {
  Description description;
  for (const Kind* kind : all_kinds()) {
    for (const Member& member : service.members) {
      if (kind->runs(member.agent) && !description.described.contains(member.id))
        try_to_describe(service, *kind, member, description);
    }
  }
  Words& words = description.words;
  for (const std::string& job : service.jobs) words.add(kJob, job);
  if (service.is_stateless()) words.add(kStateless, "");
  if (service.relations.prefer) words.add(kPrefer, *service.relations.prefer);
  for (const std::string& other : service.relations.with) words.add(kWith, other);
  for (const std::string& other : service.relations.apart_from) words.add(kApartFrom, other);
  for (const std::string& other : service.relations.after) words.add(kAfter, other);
  return description;
}

base::Result<Service> as_described(const Service& present, const Words& words) {
  if (xml::is_name(present.name))
    return rebuilt(with_wished_options(present, words, Fit::kAdaptable), words, Intent::kWhole);
  return {
      base::Errc::kUsage,
      base::cat(
          "'", present.name,
          "' cannot be a name; begin with a letter, and use letters, digits, '-', '_' and '.'")};
}

base::Result<Service> as_added(const Service& present, const Words& words) {
  auto fresh = as_described({present.name}, words);
  if (!fresh || present.form == Service::Form::kAbsent) return fresh;
  const Wishes wishes = plan_wishes(present.name, words).value_or({});
  const std::vector<const Member*> matches = match_wishes(wishes, present, Fit::kFulfilled);
  const std::size_t reporters = present.first(AgentRole::kMirrorState) == nullptr ? 0 : 1;
  if (std::count(matches.begin(), matches.end(), nullptr) > 0 ||
      !have_same_members(present, with_wished_options(present, words, Fit::kFulfilled)) ||
      wishes.size() + reporters != present.members.size() ||
      words.has(kStateless) != present.is_stateless()) {
    return {
        base::Errc::kExists,
        base::cat("the name ", present.name,
                  " is in use; to change a service, use systole service change or systole set")};
  }
  Service service = present;
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    for (const auto& [name, value] : wishes[i].notes)
      service.members[matches[i] - present.members.data()].notes[name] = value;
  }
  const Words all = merged(describe(present).words, words);
  service.relations = relations_in(all);
  service.jobs = jobs_in(all).value_or({});
  return service;
}

base::Result<Service> as_changed(const Service& present, const Words& added,
                                 const std::vector<std::string>& removed) {
  if (present.form == Service::Form::kAbsent)
    return {base::Errc::kNotFound,
            base::cat("the configuration has no resource '", present.name, "'")};
  Service rest = present;
  std::vector<std::string> values;
  for (const std::string& word : removed) {
    const auto found = std::ranges::find_if(
        rest.members, [&](const Member& each) { return is_called(each, word); });
    if (found != rest.members.end()) {
      rest.members.erase(found);
    } else if (std::erase(rest.jobs, job_called(word)) == 0) {
      values.push_back(word);
    }
  }
  rest = with_wished_options(std::move(rest), added, Fit::kFulfilled);
  Words words = describe(rest).words;
  words.remove(kStateless, "");
  if (rest.members.empty() || rest.members.front().is_companion ? present.is_stateless()
                                                                : rest.is_stateless())
    words.add(kStateless, "");
  for (const std::string& value : values) {
    if (remove_value_of_word(words, value)) continue;
    return {base::Errc::kNotFound,
            base::cat(present.name, " has no member '", value, "'; see systole service show")};
  }
  auto changed = rebuilt(rest, merged(std::move(words), with_timers_as_jobs(present, added)),
                         Intent::kAddition);
  if (changed) take_places_of_removed(present, *changed);
  return changed;
}

}  // namespace systole::crmd::services
