// Corosync and the cluster's daemons on the fake machines. The scheduler is the real one.

#include <gtest/gtest.h>
#include <algorithm>
#include "crmd/admin/change/editing.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/tools/crm_simulate/transition_run.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"
#include "lib/ocf/unit_name.h"
#include "tests/unit/crmd/admin/machines/fake_witness.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using machines::JobResult;

constexpr const char* kStoredCib = "/var/lib/pacemaker/cib/cib.xml";
constexpr const char* kNewCib =
    R"(<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="none">
<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>)";

corosync_conf::Settings loaded_settings(const Host& host, const std::string& key = "conf") {
  return corosync_conf::parse(host.recall(key)).value_or({});
}

/// As Corosync, this refuses another address for a link. A split fails the test.
bool may_reload(const corosync_conf::Settings& before, const corosync_conf::Settings& after) {
  for (const corosync_conf::Node& node : after.nodes) {
    const auto old = std::ranges::find(before.nodes, node.id, &corosync_conf::Node::id);
    if (old == before.nodes.end()) continue;
    bool keeps_link = false;
    for (const auto& [link, address] : node.links) {
      if (!old->links.contains(link)) continue;
      if (old->links.at(link) != address) return false;
      keeps_link = true;
    }
    EXPECT_TRUE(keeps_link) << "the reload has cut off " << node.name;
  }
  return true;
}

JobResult reload_corosync(const Process& process) {
  const std::string conf = process.host.text(machines::kConfPath);
  const std::string key = process.host.text(machines::kKeyPath);
  if (!may_reload(loaded_settings(process.host), *corosync_conf::parse(conf))) {
    // As Corosync 3.1.9 does.
    return {0, "", "Could not reload configuration. Error CS_ERR_INVALID_PARAM\n"};
  }
  for (auto& [name, host] : process.world.hosts) {
    if (!host.runs("corosync")) continue;
    EXPECT_TRUE(host.text(machines::kConfPath) == conf && host.text(machines::kKeyPath) == key)
        << name << " has reloaded other files than its peers";
    host.memory["conf"] = conf;
    host.memory["key"] = key;
  }
  return printed();
}

JobResult fake_cfgtool(const Process& process) {
  if (!process.host.runs("corosync")) return exited(1);
  if (process.has("-R")) return reload_corosync(process);
  std::string text;
  for (const corosync_conf::Node& node : loaded_settings(process.host).nodes) {
    const Host& peer = process.world.hosts.at(node.name);
    if (&peer == &process.host || !peer.runs("corosync")) continue;
    for (const auto& [link, address] : node.links) {
      if (peer.addresses.contains(address)) text += cat("LINK: ", link, " udp enabled connected\n");
    }
  }
  return printed(text);
}

JobResult fake_cmapctl(const Process& process) {
  if (process.has("quorum.cancel_wait_for_all")) process.world.shared.erase("waits for all");
  const corosync_conf::Settings settings = loaded_settings(process.host);
  std::string text =
      cat("runtime.config.totem.token (u32) = ", settings.token.count(),
          "\nruntime.config.totem.consensus (u32) = ", settings.consensus.count(), "\n");
  for (const corosync_conf::Node& node : settings.nodes) {
    const std::string prefix = cat("nodelist.node.", node.id - 1);
    text += cat(prefix, ".nodeid (u32) = ", node.id, "\n");
    for (const auto& [link, address] : node.links)
      text += cat(prefix, ".ring", link, "_addr (str) = ", address, "\n");
  }
  return printed(text);
}

/// The votes of node1 when it is alone.
JobResult fake_quorumtool(const Process& process) {
  return printed(cat("Quorate: ", process.world.shared.contains("waits for all") ? "No" : "Yes",
                     "\nTotal votes: 1\nQuorum: 1\n1 1 192.0.2.11\n"));
}

JobResult fake_qdevice_tool(const Process& process) {
  const auto device = loaded_settings(process.host, "device conf").device;
  if (!device) return exited(1);
  return printed(
      cat("Sync HB interval:\t", device->sync_timeout.count(), "ms\nState:\tConnected\n"));
}

JobResult fake_certutil(const Process& process) {
  process.host.put("/etc/corosync/qdevice/net/nssdb/result" + process.argv.at(1), "done");
  return printed();
}

JobResult fake_cibadmin(const Process& process) {
  if (!process.host.runs("pacemaker")) return exited(102);
  if (process.has("--create")) {
    const xml::Document cib = *xml::Document::parse(process.world.cib);
    const xml::Document added = *xml::Document::parse(process.argv.back());
    cib.root().first_child("configuration").append_copy(added.root());
    process.world.cib = cib.compact();
    return printed();
  }
  if (!process.host.runs("systole-guard")) return printed(process.world.cib);
  const xml::Document cib = *xml::Document::parse(process.world.cib);
  publish_guard_reports(process.world, cib.root());
  return printed(cib.compact());
}

JobResult fake_crm_node(const Process& process) {
  const xml::Document cib = *xml::Document::parse(process.world.cib);
  std::vector<xml::Element> entries = change::elements_in(cib.root());
  std::erase_if(
      entries, [&](xml::Element entry) { return entry.attribute("uname") != process.argv.back(); });
  for (xml::Element entry : entries) entry.remove();
  process.world.cib = cib.compact();
  return printed();
}

JobResult fake_crm_resource(const Process& process) {
  if (!process.has("--set-parameter=pcmk_host_list")) return printed();
  const xml::Document cib = *xml::Document::parse(process.world.cib);
  const auto value = [&](std::size_t index) {
    return process.argv.at(index).substr(process.argv[index].find('=') + 1);
  };
  change::set_value(*change::find_resource(cib.root().first_child("configuration"), value(1)),
                    change::kInstance, value(2), value(3));
  process.world.cib = cib.compact();
  return printed();
}

JobResult fake_crm_attribute(const Process& process) {
  process.host.memory["promotion score"] = *(std::ranges::find(process.argv, "--name") + 1);
  if (process.has("--delete")) process.host.memory.erase("promotion score");
  return printed();
}

void act_as_mirror_agent(World& world, Host& host, const model::GraphAction& action) {
  const Facts verbs = {
      {"start", "adjust"}, {"stop", "down"}, {"promote", "primary"}, {"demote", "secondary"}};
  const auto verb = verbs.find(std::string(action.operation));
  const std::string id(action.resource->id);
  if (verb != verbs.end())
    run_program({world, host, {"drbdadm", verb->second, id.substr(0, id.find('-'))}});
}

/// Returns the agent's exit code.
int act_as_agent(World& world, const model::GraphAction& action) {
  Host& host = world.hosts.at(std::string(action.node));
  const model::GraphResource& agent = *action.resource;
  const int expected = prediction::expected_result(action).rc;
  if (agent.type == "mirror" || agent.type == "drbd") act_as_mirror_agent(world, host, action);
  if (agent.standard != "systemd") return expected;
  const std::string unit = ocf::unit_name(std::string(agent.type));
  if (action.operation == "monitor" && host.active.contains(unit) &&
      !host.run_by_cluster.contains(unit))
    host.found_by_probe.insert(unit);
  if (action.operation == "start") host.active.insert(unit);
  if (action.operation == "stop") host.active.erase(unit);
  host.run_by_cluster.erase(unit);
  if (!host.active.contains(unit)) return expected;
  host.run_by_cluster.insert(unit);
  return 0;
}

/// A resource may have got another agent since its history began.
void note_agent(xml::Element cib, const model::GraphResource& resource) {
  for (xml::Element entry : change::elements_in(cib.first_child("status"))) {
    if (!entry.is("lrm_resource") || entry.id() != resource.id ||
        entry.attribute("type") == resource.type)
      continue;
    entry.set_attribute("provider", resource.provider);
    entry.set_attribute("type", resource.type);
  }
}

/// False if there was nothing to do.
bool run_transition(World& world, policy::tool::ClusterCopy& cluster) {
  const auto snapshot = facts::Source().read_snapshot(cluster.document().root(), false);
  const policy::Plan plan = policy::plan(*snapshot);
  bool has_acted = false;
  bool is_aborted = false;
  policy::tool::execute(plan.graph, [&](const model::GraphAction& action) {
    if (is_aborted || action.kind != model::GraphActionKind::kResource ||
        action.operation == "delete")
      return true;
    const int rc = act_as_agent(world, action);
    cluster.record(action,
                   {.entry = action.resource->id, .config_id = action.resource->id, .rc = rc});
    if (action.operation == "start") note_agent(cluster.document().root(), *action.resource);
    has_acted = true;
    is_aborted = rc != prediction::expected_result(action).rc;
    return true;
  });
  return has_acted;
}

void forget_removed_resources(xml::Element cib) {
  std::vector<xml::Element> entries = change::elements_in(cib.first_child("status"));
  std::erase_if(entries, [&](xml::Element entry) {
    return !entry.is("lrm_resource") ||
           change::find_resource(cib.first_child("configuration"), std::string(entry.id())).ok();
  });
  for (xml::Element entry : entries) entry.remove();
}

void update_membership(const World& world, policy::tool::ClusterCopy& cluster) {
  const xml::Element status = cluster.document().root().first_child("status");
  for (const auto& [name, host] : world.hosts) {
    if (!host.runs("pacemaker")) {
      if (status.first_child("node_state", name)) cluster.take_down(name);
      continue;
    }
    cluster.bring_up(name);
    xml::Element state = status.first_child("node_state", name);
    if (!host.memory.contains("promotion score") || state.first_child("transient_attributes"))
      continue;
    xml::Element attributes = state.append("transient_attributes");
    attributes.set_attribute("id", name);
    change::set_value(attributes, change::kInstance, host.recall("promotion score"), "10000");
  }
  cluster.set_quorum(world.shared.contains("waits for all") ? "0" : "1");
}

std::string without_uuids(std::string text) {
  constexpr std::size_t kSize = 36;
  for (std::size_t at = 0; at + kSize <= text.size(); ++at) {
    if (text[at + 8] == '-' && text[at + 13] == '-' && text[at + 18] == '-' && text[at + 23] == '-')
      text.replace(at, kSize, "UUID");
  }
  return text;
}

void add_host_state(const std::string& name, const Host& host, const std::string& key,
                    Facts& state) {
  const auto add = [&](const std::string& what, const std::string& value) {
    state[cat(name, " ", what)] =
        !key.empty() && value == key ? "the key of node1" : without_uuids(value);
  };
  for (const auto& [path, file] : host.files) {
    if (file.info.kind == machines::FileInfo::Kind::kFolder ||
        path.starts_with("/var/lib/systole/replaced/"))
      continue;
    add(cat(path, " with mode ", file.info.mode), path == kStoredCib ? "" : file.content);
  }
  for (const auto& [what, value] : host.memory) add(what, value);
  for (const std::string& unit : host.enabled) add("enables " + unit, "");
  // It does not matter where the cluster runs a unit, but how often.
  for (const std::string& unit : host.active)
    state[cat(host.run_by_cluster.contains(unit) ? "the cluster" : name, " runs ", unit)] += "+";
}

}  // namespace

Programs cluster_programs() {
  return {{"corosync-cfgtool", fake_cfgtool},
          {"corosync-cmapctl", fake_cmapctl},
          {"corosync-quorumtool", fake_quorumtool},
          {"corosync-qdevice-tool", fake_qdevice_tool},
          {"corosync-qdevice-net-certutil", fake_certutil},
          {"cibadmin", fake_cibadmin},
          {"crm_node", fake_crm_node},
          {"crm_resource", fake_crm_resource},
          {"crm_attribute", fake_crm_attribute}};
}

void settle(World& world) {
  std::vector<Host*> members;
  for (auto& [name, host] : world.hosts) {
    if (host.runs("pacemaker")) {
      members.push_back(&host);
    } else {
      for (const std::string& unit : std::exchange(host.run_by_cluster, {}))
        host.active.erase(unit);
    }
  }
  if (members.empty()) return world.cib.clear();
  if (world.cib.empty()) world.cib = members.front()->text(kStoredCib);
  policy::tool::ClusterCopy cluster(*xml::Document::parse(world.cib.empty() ? kNewCib : world.cib));
  update_membership(world, cluster);
  for (int round = 0; run_transition(world, cluster); ++round) ASSERT_LT(round, 10);
  forget_removed_resources(cluster.document().root());
  world.cib = cluster.document().compact();
  cluster.document().root().first_child("status").remove_children();
  for (Host* member : members) member->put(kStoredCib, cluster.document().compact());
}

Facts visible_state(const World& world) {
  Facts state = world.shared;
  for (const auto& [name, host] : world.hosts)
    add_host_state(name, host, world.hosts.at("node1").text(machines::kKeyPath), state);
  const auto cib = xml::Document::parse(world.cib);
  if (!cib) return state;
  for (const xml::Element element : change::elements_in(cib->root().first_child("configuration"))) {
    state[cat("CIB ", element.name(), " ", element.id())] =
        cat(element.attribute_or("value", ""), element.attribute_or("type", ""),
            element.attribute_or("timeout", ""));
  }
  return state;
}

}  // namespace systole::crmd::fake
