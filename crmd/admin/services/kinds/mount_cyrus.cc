#include "crmd/admin/services/kinds/mount_cyrus.h"

#include <algorithm>

#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"
#include "lib/model/data_journal.h"

namespace systole::crmd::services {
namespace {

bool is_cyrus(const ocf::AgentName& agent) {
  return model::needs_data_journal(agent.type);
}

/// The mounts with this type in a group that runs Cyrus.
std::vector<xml::Element> mounts_of_cyrus(xml::Element group, std::string_view type) {
  std::vector<xml::Element> mounts;
  if (!group.is("group")) return mounts;
  bool has_cyrus = false;
  for (const xml::Element primitive : group.children("primitive")) {
    const Member member = read_member(primitive);
    has_cyrus = has_cyrus || is_cyrus(member.agent);
    if (member.traits().is_mount_agent() && !member.is_opaque && member.parameter("fstype") == type)
      mounts.push_back(primitive);
  }
  if (!has_cyrus) mounts.clear();
  return mounts;
}

}  // namespace

void expect_journal_for_cyrus(std::vector<Wish>& wishes) {
  if (std::ranges::none_of(wishes, is_cyrus, &Wish::agent)) return;
  for (Wish& wish : wishes) {
    const auto type = wish.parameters.find("fstype");
    if (type != wish.parameters.end() && type->second == "ext4" &&
        wish.parameters.contains("options"))
      wish.defaults["options"] = model::with_data_journal(wish.parameters.at("options"));
  }
}

void add_journal_for_cyrus(xml::Element group) {
  for (const xml::Element mount : mounts_of_cyrus(group, "ext4")) {
    change::set_value(mount, change::kInstance, "options",
                      model::with_data_journal(read_member(mount).parameter("options")));
  }
}

void object_to_cyrus_on_xfs(const Takeover& takeover) {
  for (const Candidate& each : takeover.candidates) {
    for (const xml::Element mount : mounts_of_cyrus(each.primitive.parent(), "xfs")) {
      takeover.work.objections.insert(base::cat(
          mount.id(),
          " is xfs, on which a power cut can make a mailbox of Cyrus unreadable; use ext4"));
    }
  }
}

}  // namespace systole::crmd::services
