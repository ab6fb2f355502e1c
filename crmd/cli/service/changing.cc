// systole service change.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/cli/service/actions.h"
#include "crmd/cli/service/companions.h"
#include "crmd/cli/service/edit_review.h"
#include "crmd/cli/service/group.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

std::vector<Member> members_in(xml::Element parent) {
  std::vector<Member> members;
  for (const xml::Element each : parent.children("primitive")) members.push_back(member_of(each));
  return members;
}

/// A check or a director would go on using an address that the service no longer has.
base::Result<void> check_removed_addresses(xml::Element configuration, xml::Element group,
                                           std::vector<Member> before) {
  std::vector<Member> users = members_in(group);
  std::erase_if(before, [&](Member& old) {
    const std::string address = old.parameters["ip"];
    return address.empty() || std::ranges::any_of(users, [&](Member& each) {
             return each.parameters["ip"] == address;
           });
  });
  for (const xml::Element clone : find_companions(configuration, std::string(group.id()))) {
    users.push_back(member_of(clone.first_child("primitive")));
  }
  for (Member& user : users) {
    const std::string url =
        user.agent.type == "lvs" ? "tcp://" + user.parameters["service"] : user.parameters["url"];
    const std::string host = health::parse_url(url).value_or({}).host;
    for (Member& gone : before) {
      if (gone.parameters["ip"] != host) continue;
      return {base::Errc::kUsage,
              base::cat(user.id, " uses ", host, "; first change or remove that, see systole set")};
    }
  }
  return {};
}

base::Result<void> edit_members(xml::Element configuration, const std::string& name,
                                const std::vector<std::string>& removed,
                                const std::vector<Member>& added) {
  const auto group = plan_command::find_resource(configuration, name);
  if (!group) return group.error();
  if (!group->parent().is("resources")) {
    return {base::Errc::kUsage,
            base::cat(name, " is a part of ", group->parent().id(), "; change that")};
  }
  if (removed.empty() && added.empty()) return {};
  if (!group->is("group")) {
    return {base::Errc::kUsage, base::cat(name, " is not a group, so it has no members")};
  }
  const auto is_check = [](const Member& each) { return each.agent.type == "url"; };
  if (std::ranges::any_of(added, is_check) &&
      plan_command::has_id(configuration, name + "-directors")) {
    return {base::Errc::kUsage,
            base::cat("the director checks the real servers; for its settings, see systole set ",
                      name, "-director")};
  }
  std::vector<Member> before = members_in(*group);
  const auto done = change_members(configuration, *group, removed, added);
  return done ? check_removed_addresses(configuration, *group, std::move(before)) : done;
}

/// The members that this machine's systemd runs need the timeouts of their units.
base::Result<std::vector<Member>> plan_added(cli::Call& call, const facts::Source& source,
                                             const std::string& name) {
  ServiceOptions options = read_service_options(call);
  if (options.mounts.empty() && options.addresses.empty() && options.agents.empty() &&
      options.units.empty() && options.checks.empty()) {
    return std::vector<Member>();
  }
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  const auto group = plan_command::find_resource(configuration, name);
  if (!group) return group.error();
  options.stateless = is_stateless(*group);
  auto members = plan_members(name, options);
  if (!members) return members;
  if (auto read = read_metadata(*members); !read) return read.error();
  if (!source.is_local()) return members;
  nodes::Steps steps(call);
  const auto surveyed = NodeWork(call, steps).survey(configuration, *members);
  if (!surveyed) return surveyed.error();
  return members;
}

/// A deleted member stops at once, while the members after it go on.
void object_to_pulled_mounts(const plan_command::Preview& preview, const std::string& name,
                             apply_command::Review& found) {
  for (const policy::view::Resource& resource : preview.prediction.before.resources) {
    const std::string agent = base::to_lower(resource.agent.value_or(""));
    if (!agent.ends_with(":filesystem") || resource.nodes.empty() ||
        plan_command::has_id(preview.configuration.root(), resource.configured_id)) {
      continue;
    }
    found.objections.push_back(base::cat(
        resource.id, " would be unmounted while it is in use; first run: systole stop ", name));
  }
}

}  // namespace

base::Result<int> change_service(cli::Call& call, apply_command::Application& application,
                                 const std::string& name) {
  const auto added = plan_added(call, application.source(), name);
  if (!added) return added.error();
  const Relations relations = read_relations(call);
  if (added->empty() && !call.has(kRemove) && relations.empty()) {
    return {base::Errc::kUsage, "say what to change; see systole service --help"};
  }
  const auto edit = [&](xml::Element configuration) {
    const auto done = edit_members(configuration, name, call.values(kRemove), *added);
    return done ? put_relations(configuration, name, relations) : done;
  };
  EditReview nodes(call, application.source(), Reach::kAllNodes);
  const auto review = [&](plan_command::Preview& preview, apply_command::Review& found) {
    object_to_pulled_mounts(preview, name, found);
    return nodes.review(preview, found);
  };
  return application.complete(
      {.request = {.edit = edit}, .review = review, .prepare = [&](const plan_command::Preview&) {
         return nodes.prepare();
       }});
}

}  // namespace systole::crmd::service_command
