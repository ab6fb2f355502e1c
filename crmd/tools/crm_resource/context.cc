#include "crmd/tools/crm_resource/context.h"

#include <algorithm>

#include "crmd/tools/crm_resource/options.h"
#include "crmd/tools/failure_text.h"
#include "crmd/tools/schema_notice.h"
#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cli/local_time.h"
#include "policy/status/node_named.h"
#include "policy/status/queries.h"

namespace systole::crmd::crm_resource {

using base::Errc;
using base::Result;

Result<ClusterView> read_view(xml::Document document, bool is_live) {
  const base::Timestamp now = cli::local_now();
  Result<model::Snapshot> snapshot = cib_model::read_snapshot(
      document.root(), {.now = now.seconds, .utc_offset = now.utc_offset, .from_file = !is_live});
  if (!snapshot) return snapshot.error();
  auto kept = std::make_unique<model::Snapshot>(std::move(*snapshot));
  policy::Status status = policy::read_status(*kept);
  return ClusterView{
      .document = std::move(document), .snapshot = std::move(kept), .status = std::move(status)};
}

Result<void> Context::load() {
  source_ = client::cib_source_from_environment(kProgram.name);
  if (const std::optional<std::string> file = line.value(kXmlFile); file) source_.file = *file;
  if (Result<void> opened = reconnect(); !opened) return opened;
  Result<void> loaded = reload();
  if (loaded) print_schema_notice(view_->document);
  return loaded;
}

Result<void> Context::reconnect() {
  Result<std::unique_ptr<client::CibClient>> opened = connector_.open(source_);
  if (!opened) return cib_connection_error(source_, opened.error());
  cib_ = std::move(*opened);
  return {};
}

Result<void> Context::reload() {
  Result<xml::Document> document = cib_->query();
  if (!document) return document.error();
  Result<ClusterView> view = read_view(std::move(*document), cib_->is_live());
  if (!view) return view.error();
  view_ = std::move(*view);
  if (naming_) resources_ = resources_named(status(), id_, *naming_);
  if (node_) node_ = policy::node_named(status(), line.value(kNode).value_or(""));
  return {};
}

Result<void> Context::resolve(std::optional<Naming> naming) {
  if (const std::optional<std::string> name = line.value(kNode); name) {
    node_ = policy::node_named(status(), *name);
    if (!node_) return {Errc::kNotFound, base::cat("Node '", *name, "' not found")};
  }
  if (const std::optional<std::string> id = line.value(kResource); id) {
    id_ = *id;
    if (!naming) return {};
    naming_ = naming;
    resources_ = resources_named(status(), id_, *naming);
    if (resources_.empty()) {
      return {Errc::kNotFound, base::cat("Resource '", id_, "' not found")};
    }
  }
  return {};
}

std::string Context::node_name() const {
  return node_ ? std::string(status().node(*node_).name) : line.value(kNode).value_or("");
}

bool Context::quiet() const {
  return line.has(kQuiet);
}

bool Context::force() const {
  return line.has(kForce);
}

Result<void> Context::change(client::CibCall call) {
  if (force()) call.options = call.options | cib::CallOption::kQuorumOverride;
  return cib_->change(call);
}

std::string history_id(const policy::Resource& resource) {
  return std::string(resource.unique ? resource.id : resource.base_id);
}

std::vector<policy::RscId> resources_named(const policy::Status& status, std::string_view id,
                                           Naming naming) {
  const std::vector<policy::Resource>& all = status.resources;
  const auto found = std::find_if(all.begin(), all.end(), [&](const policy::Resource& resource) {
    if (resource.id == id || resource.alias == id) return true;
    return resource.base_id == id && (!resource.unique || naming == Naming::kConfigured);
  });
  if (found == all.end()) return {};
  if (found->id == id || found->alias != id) {
    return {policy::RscId(static_cast<std::uint32_t>(found - all.begin()))};
  }
  // Histories know all instances under this name.
  std::vector<policy::RscId> instances;
  for (std::uint32_t i = 0; i < all.size(); ++i) {
    if (all[i].base_id == found->base_id) instances.emplace_back(i);
  }
  return instances;
}

std::vector<Place> places_of(const policy::Status& status,
                             const std::vector<policy::RscId>& resources) {
  std::vector<Place> places;
  const auto add_places = [&](policy::RscId id) {
    const policy::Resource& resource = status.resource(id);
    std::vector<policy::NodeId> nodes = resource.active_on;
    bool promoted = false;
    policy::for_each_primitive(status, id, [&](policy::RscId part) {
      const policy::Resource& primitive = status.resource(part);
      promoted |= !resource.is_bundle() && primitive.role == policy::Role::kPromoted;
      // Until the stop has ended nobody may rely on it.
      const std::optional<policy::NodeId> stopping = primitive.pending_node;
      if (!stopping || primitive.pending_task != "stop") return;
      if (std::find(nodes.begin(), nodes.end(), *stopping) == nodes.end()) {
        nodes.push_back(*stopping);
      }
    });
    for (const policy::NodeId node : nodes) places.push_back({.node = node, .promoted = promoted});
  };
  for (const policy::RscId id : resources) {
    if (!status.resource(id).is_clone()) {
      add_places(id);
      continue;
    }
    for (const policy::RscId instance : status.resource(id).children) add_places(instance);
  }
  std::reverse(places.begin(), places.end());
  return places;
}

cli::ExitCode fail(cli::Output& output, cli::ExitCode code, std::string_view message) {
  std::vector<std::string> lines;
  if (!message.empty()) lines.push_back(base::cat(kProgram.name, ": ", message));
  // Wrong usage explains itself; every other failure is classified for those who read the output.
  if (code != cli::ExitCode::kUsage) {
    lines.push_back(base::cat("Error performing operation: ", cli::exit_text(code)));
  }
  if (!lines.empty()) output.error(base::join(lines, "\n"));
  return code;
}

cli::ExitCode fail(cli::Output& output, const base::Error& error) {
  return fail(output, failure_exit_code(error),
              error.message.empty() ? base::describe(error.code) : error.message);
}

}  // namespace systole::crmd::crm_resource
