// systole service change.

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/cli/service/actions.h"
#include "crmd/services/companions.h"
#include "crmd/services/edit_review.h"
#include "crmd/services/group.h"
#include "lib/base/strings.h"

namespace systole::crmd::service_command {
namespace {

std::vector<services::Member> members_in(xml::Element parent) {
  std::vector<services::Member> members;
  for (const xml::Element each : parent.children("primitive"))
    members.push_back(services::member_of(each));
  return members;
}

/// A check or a director would go on using an address that the service no longer has.
base::Result<void> check_removed_addresses(xml::Element configuration, xml::Element group,
                                           std::vector<services::Member> before) {
  std::vector<services::Member> users = members_in(group);
  std::erase_if(before, [&](services::Member& old) {
    const std::string address = old.parameters["ip"];
    return address.empty() || std::ranges::any_of(users, [&](services::Member& each) {
             return each.parameters["ip"] == address;
           });
  });
  for (const xml::Element clone :
       services::find_companions(configuration, std::string(group.id()))) {
    users.push_back(services::member_of(clone.first_child("primitive")));
  }
  for (services::Member& user : users) {
    const std::string url =
        user.agent.type == "lvs" ? "tcp://" + user.parameters["service"] : user.parameters["url"];
    const std::string host = health::parse_url(url).value_or({}).host;
    for (services::Member& gone : before) {
      if (gone.parameters["ip"] != host) continue;
      return {base::Errc::kUsage,
              base::cat(user.id, " uses ", host, "; first change or remove that, see systole set")};
    }
  }
  return {};
}

base::Result<void> edit_members(xml::Element configuration, const std::string& name,
                                const std::vector<std::string>& removed,
                                const std::vector<services::Member>& added) {
  const auto group = change::find_resource(configuration, name);
  if (!group) return group.error();
  if (!group->parent().is("resources")) {
    return {base::Errc::kUsage,
            base::cat(name, " is a part of ", group->parent().id(), "; change that")};
  }
  if (removed.empty() && added.empty()) return {};
  if (!group->is("group")) {
    return {base::Errc::kUsage, base::cat(name, " is not a group, so it has no members")};
  }
  const auto is_check = [](const services::Member& each) { return each.agent.type == "url"; };
  if (std::ranges::any_of(added, is_check) && change::has_id(configuration, name + "-directors")) {
    return {base::Errc::kUsage,
            base::cat("the director checks the real servers; for its settings, see systole set ",
                      name, "-director")};
  }
  std::vector<services::Member> before = members_in(*group);
  const auto done = services::change_members(configuration, *group, removed, added);
  return done ? check_removed_addresses(configuration, *group, std::move(before)) : done;
}

/// The members that this machine's systemd runs need the timeouts of their units.
base::Result<std::vector<services::Member>> plan_added(cli::Call& call, const facts::Source& source,
                                                       const std::string& name) {
  services::ServiceOptions options = read_service_options(call);
  if (options.mounts.empty() && options.addresses.empty() && options.agents.empty() &&
      options.units.empty() && options.checks.empty()) {
    return std::vector<services::Member>();
  }
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  const auto group = change::find_resource(configuration, name);
  if (!group) return group.error();
  options.stateless = services::is_stateless(*group);
  auto members = services::plan_members(name, options);
  if (!members) return members;
  if (auto read = services::read_metadata(*members); !read) return read.error();
  if (!source.is_local()) return members;
  machines::Runner runner(call);
  const auto surveyed = services::NodeWork(call, runner).survey(configuration, *members);
  if (!surveyed) return surveyed.error();
  return members;
}

/// A deleted member stops at once, while the members after it go on.
void object_to_pulled_mounts(const change::Preview& preview, const std::string& name,
                             change::Review& found) {
  for (const policy::view::Resource& resource : preview.prediction.before.resources) {
    const std::string agent = base::to_lower(resource.agent.value_or(""));
    if (!agent.ends_with(":filesystem") || resource.nodes.empty() ||
        change::has_id(preview.configuration.root(), resource.configured_id)) {
      continue;
    }
    found.objections.push_back(base::cat(
        resource.id, " would be unmounted while it is in use; first run: systole stop ", name));
  }
}

}  // namespace

base::Result<int> change_service(cli::Call& call, change::Application& application,
                                 const std::string& name) {
  const auto added = plan_added(call, application.source(), name);
  if (!added) return added.error();
  const services::Relations relations = read_relations(call);
  if (added->empty() && !call.has(kRemove) && relations.empty()) {
    return {base::Errc::kUsage, "say what to change; see systole service --help"};
  }
  const auto edit = [&](xml::Element configuration) {
    const auto done = edit_members(configuration, name, call.values(kRemove), *added);
    return done ? services::put_relations(configuration, name, relations) : done;
  };
  services::EditReview nodes(call, application.source(), services::Reach::kAllNodes);
  const auto review = [&](change::Preview& preview, change::Review& found) {
    object_to_pulled_mounts(preview, name, found);
    return nodes.review(preview, found);
  };
  return application.complete({.request = {.edit = edit},
                               .review = review,
                               .prepare = [&](const change::Preview&) { return nodes.prepare(); }});
}

}  // namespace systole::crmd::service_command
