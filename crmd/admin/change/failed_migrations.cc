#include "crmd/admin/change/failed_migrations.h"

#include "crmd/admin/change/crm_resource.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/subject.h"
#include "crmd/admin/change/temporary.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/client/claims_client.h"

namespace systole::crmd::change {
namespace {

struct FailedMigration {
  std::string guest;
  std::string source;
  std::string target;
};

std::string block_id(std::string_view guest) {
  return base::cat(kTemporaryPrefix, "migration-of-", guest);
}

/// The agents of others may not recognize a half-migrated guest in a probe.
std::vector<xml::Element> own_migrations(xml::Element configuration, const std::string& resource) {
  const auto found = find_resource(configuration, resource);
  if (!found) return {};
  std::vector<xml::Element> operations = elements_in(*found);
  std::erase_if(operations, [](xml::Element each) {
    if (!each.is("op") || each.attribute("name") != "migrate_to") return true;
    const xml::Element primitive = each.parent().parent();
    const auto may_migrate = value_of(primitive, kMeta, "allow-migrate");
    return !cib::traits_of(primitive).is_native ||
           !base::parse_bool(may_migrate.value_or("")).value_or(false);
  });
  return operations;
}

std::vector<FailedMigration> find_failed_migrations(xml::Element cib, const std::string& resource) {
  std::vector<FailedMigration> failed;
  for (const xml::Element operation : own_migrations(cib.first_child("configuration"), resource)) {
    const std::string guest(operation.parent().parent().id());
    if (!operation.first_child(kMeta, block_id(guest))) continue;
    for (const xml::Element entry : elements_in(cib.first_child("status"))) {
      if (entry.id() != guest + "_last_failure_0" || entry.attribute("operation") != "migrate_to")
        continue;
      failed.push_back({guest, std::string(entry.attribute_or("migrate_source", "")),
                        std::string(entry.attribute_or("migrate_target", ""))});
    }
  }
  return failed;
}

/// The target's claim would turn the next migration into a restart. It protects nothing once the
/// probes have found the guest only on the source, because that probe fails while libvirt's job
/// lasts. Otherwise, and after an error, the claim stays, and `move` tells the user about it.
void release_target(const facts::Source& source, const FailedMigration& migration) {
  const auto view = read_view(source);
  const auto runs_only_on_source = [&](const policy::view::Resource& each) {
    return each.id == migration.guest && each.state == policy::view::ResourceState::kRunning &&
           each.nodes == std::vector{migration.source};
  };
  const auto is_guest = [&](const auto& each) { return each.resource == migration.guest; };
  const auto is_probed_target = [&](const policy::view::Node& each) {
    return each.name == migration.target && each.state == policy::view::NodeState::kOnline;
  };
  if (view && std::ranges::any_of(view->resources, runs_only_on_source) &&
      std::ranges::any_of(view->nodes, is_probed_target) &&
      std::ranges::none_of(view->failures, is_guest) &&
      std::ranges::none_of(view->pending_operations, is_guest))
    static_cast<void>(client::release_claim(migration.guest, migration.target));
}

}  // namespace

void block_failed_migrations(xml::Element configuration, const std::string& resource,
                             base::Milliseconds timeout) {
  for (const xml::Element operation : own_migrations(configuration, resource)) {
    const std::string id = block_id(operation.parent().parent().id());
    const xml::Element set = append_with_id(operation, kMeta, id);
    xml::Element rule = append_with_id(set, "rule", id + "-rule");
    rule.set_attribute("score", "0");
    append_expiry(rule, timeout);
    xml::Element pair = append_with_id(set, "nvpair", id + "-on-fail");
    pair.set_attribute("name", "on-fail");
    pair.set_attribute("value", "block");
  }
}

base::Result<std::vector<std::string>> abandon_failed_migrations(const Application& application,
                                                                 const std::string& resource) {
  const facts::Source& source = application.source();
  const auto cluster = facts::connect(source.cib);
  const auto cib = cluster ? read_whole_cib(**cluster) : cluster.error();
  if (!cib) return cib.error();
  const std::vector<FailedMigration> failed = find_failed_migrations(cib->root(), resource);
  std::vector<std::string> guests;
  if (failed.empty() || !source.is_local()) return guests;

  // The constraint goes first, or the cluster would try the migration again.
  const auto keep_only_block = [&](xml::Element configuration) {
    remove_temporary(configuration, resource);
    block_failed_migrations(configuration, resource, application.timeout());
    return base::Result<void>();
  };
  const auto preview = make_preview({{.edit = keep_only_block}, source});
  const auto done = preview ? commit(*preview) : preview.error();
  if (!done) return done.error();
  for (const FailedMigration& each : failed) {
    bool has_settled = true;
    // The guest may have arrived despite the error. If the failure on the source were forgotten
    // before the target is probed, the cluster could start a second copy.
    for (const std::string& node : {each.target, each.source}) {
      const auto probed =
          run_crm_resource({"--refresh", "--force", "--resource", each.guest, "--node", node});
      if (!probed) return probed.error();
      const Wait wait{application.timeout(), ResourceIds{each.guest}};
      has_settled = wait_until_settled(source, done->cib.root(), wait).final_state && has_settled;
    }
    if (has_settled) release_target(source, each);
    guests.push_back(each.guest);
  }
  return guests;
}

}  // namespace systole::crmd::change
