#include "crmd/services/edit_review.h"

#include <algorithm>

#include "crmd/services/group.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// The members before it may provide what it needs.
bool comes_after_mount(xml::Element primitive) {
  if (!primitive.parent().is("group")) return false;
  for (const xml::Element sibling : primitive.parent().children("primitive")) {
    if (sibling == primitive) break;
    if (base::to_lower(sibling.attribute_or("type", "")) == "filesystem") return true;
  }
  return false;
}

/// Only then can the nodes validate a primitive by itself.
bool stands_alone(xml::Element primitive) {
  const xml::Element outer =
      primitive.parent().is("group") ? primitive.parent().parent() : primitive.parent();
  const bool is_on_mirror = change::value_of(primitive, change::kInstance, "device")
                                .value_or("")
                                .starts_with("/dev/drbd");
  return (outer.is("resources") || primitive.attribute("provider") == "systole") &&
         !comes_after_mount(primitive) && !is_on_mirror;
}

/// The primitives that are new, or have another agent or other parameters.
std::vector<Member> changed_members(xml::Element before, xml::Element after,
                                    change::Review& found) {
  std::vector<Member> old;
  for (const xml::Element element : change::elements_in(before)) {
    if (element.is("primitive")) old.push_back(member_of(element));
  }
  std::vector<Member> changed;
  for (const xml::Element element : change::elements_in(after)) {
    if (!element.is("primitive") || element.parent().is("bundle")) continue;
    Member member = member_of(element);
    const auto is_same = [&](const Member& other) {
      return other.id == member.id && other.agent == member.agent &&
             other.parameters == member.parameters;
    };
    const bool is_no_program = member.agent.type.empty() || member.agent.type == "remote" ||
                               member.agent.standard == "stonith";
    if (is_no_program || std::ranges::any_of(old, is_same)) continue;
    member.is_managed = std::ranges::count(old, member.agent, &Member::agent) > 0;
    member.can_be_validated = stands_alone(element);
    if (const auto free = check_unclaimed(after, member, element); !free) {
      found.objections.push_back(free.error().message);
    }
    changed.push_back(std::move(member));
  }
  return changed;
}

}  // namespace

base::Result<void> EditReview::review(change::Preview& preview, change::Review& found) {
  const xml::Element after = preview.configuration.root();
  std::vector<Member> members =
      changed_members(preview.cib.root().first_child("configuration"), after, found);
  if (!members.empty() && source_.is_local()) {
    base::Result<void> done = work_.survey(after, members);
    if (done) done = work_.review(members, preview, found);
    if (!done) return done;
  }
  return change::object_to_outages(preview, source_, found);
}

base::Result<void> EditReview::prepare() {
  const base::Result<void> done = work_.take_over_units();
  if (!done) return runner_.explain(done.error());
  runner_.note_change();
  return {};
}

}  // namespace systole::crmd::services
