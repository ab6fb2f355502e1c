#include "crmd/dashboard/metrics/corosync_series.h"

#include <corosync/cfg.h>
#include <corosync/corotypes.h>
#include <corosync/votequorum.h>

#include <bitset>
#include <chrono>
#include <vector>

#include "crmd/dashboard/metrics/exposition.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_error.h"
#include "lib/xml/clean_text.h"

namespace systole::crmd::dashboard {
namespace {

/// Corosync refuses queries while a membership forms. A scrape waits only for a quick one.
constexpr std::chrono::milliseconds kMembershipWait{500};

struct CorosyncNode {
  unsigned int id = 0;
  std::string name;
  bool member = false;
  unsigned int votes = 0;
  /// By link number, as seen from the local node. Both are empty for the local node itself.
  std::bitset<CFG_MAX_LINKS> links{};
  std::bitset<CFG_MAX_LINKS> connected{};
};

void append_votes(std::string& out, const votequorum_info& local,
                  const std::vector<CorosyncNode>& nodes) {
  Family members(out, "ha_cluster_corosync_member_votes", MetricType::kGauge,
                 "The votes that the member contributes to the quorum.");
  for (const CorosyncNode& node : nodes) {
    if (!node.member) continue;
    members.add({{"local", node.id == local.node_id ? "true" : "false"},
                 {"node", node.name},
                 {"node_id", std::to_string(node.id)}},
                node.votes);
  }
  if ((local.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0) {
    const bool votes = (local.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
    members.add({{"local", "false"}, {"node", "Qdevice"}, {"node_id", "0"}},
                votes ? local.qdevice_votes : 0);
  }
  Family(out, "ha_cluster_corosync_quorate", MetricType::kGauge,
         "Whether the partition of this node has quorum.")
      .add_flag({}, (local.flags & VOTEQUORUM_INFO_QUORATE) != 0);
  Family quorum(out, "ha_cluster_corosync_quorum_votes", MetricType::kGauge,
                "The vote counts of the quorum calculation.");
  quorum.add({{"type", "expected_votes"}}, local.node_expected_votes);
  quorum.add({{"type", "highest_expected"}}, local.highest_expected);
  quorum.add({{"type", "quorum"}}, local.quorum);
  quorum.add({{"type", "total_votes"}}, local.total_votes);
}

void append_links(std::string& out, const std::vector<CorosyncNode>& nodes) {
  Family links(out, "systole_corosync_link_up", MetricType::kGauge,
               "Whether the Corosync link from this node to the peer is connected.");
  std::bitset<CFG_MAX_LINKS> faulty;
  for (const CorosyncNode& node : nodes) {
    for (std::size_t link = 0; link < node.links.size(); ++link) {
      if (!node.links[link]) continue;
      links.add_flag({{"link", std::to_string(link)}, {"peer", node.name}}, node.connected[link]);
    }
    // A node that no link reaches is probably down, which is not a fault of the links.
    if (node.connected.any()) faulty |= node.links & ~node.connected;
  }
  Family(out, "ha_cluster_corosync_ring_errors", MetricType::kGauge,
         "The number of links that fail to reach a node which another link reaches.")
      .add({}, static_cast<double>(faulty.count()));
}

}  // namespace

class CorosyncSeries::Connection {
 public:
  Connection() = default;
  ~Connection() {
    if (cfg_ != 0) corosync_cfg_finalize(cfg_);
    if (votequorum_ != 0) votequorum_finalize(votequorum_);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  base::Result<void> open() {
    votequorum_handle_t votequorum = 0;
    cs_error_t code = votequorum_initialize(&votequorum, nullptr);
    if (code != CS_OK) return cluster::corosync_error("cannot connect to votequorum", code);
    votequorum_ = votequorum;
    corosync_cfg_handle_t cfg = 0;
    code = corosync_cfg_initialize(&cfg, nullptr);
    if (code != CS_OK) return cluster::corosync_error("cannot connect to Corosync", code);
    cfg_ = cfg;
    auto cmap = cluster::Cmap::open(std::chrono::milliseconds::zero());
    if (!cmap) return cmap.error();
    cmap_ = std::move(*cmap);
    return {};
  }

  base::Result<std::string> read() const {
    votequorum_info local{};
    // Node id 0 stands for the local node here.
    const cs_error_t code = read_votes(0, local);
    if (code != CS_OK) return cluster::corosync_error("cannot read the quorum", code);
    const auto configured = cmap_->nodes();
    if (!configured) return configured.error();
    std::vector<CorosyncNode> nodes;
    for (const cluster::ConfiguredNode& entry : *configured) {
      auto node = read_node(entry, local.node_id);
      if (!node) return node.error();
      nodes.push_back(std::move(*node));
    }
    std::string out;
    append_votes(out, local, nodes);
    append_links(out, nodes);
    const auto token = cmap_->number("runtime.config.totem.token");
    const auto consensus = token ? cmap_->number("runtime.config.totem.consensus") : token;
    if (!consensus) return consensus.error();
    Family(out, "systole_silence_limit_seconds", MetricType::kGauge,
           "How long a node may be silent before Corosync considers it lost.")
        .add({}, (static_cast<double>(token->value_or(0)) + consensus->value_or(0)) / 1000);
    return out;
  }

 private:
  cs_error_t read_votes(unsigned int id, votequorum_info& info) const {
    return cluster::retry_while_busy([&] { return votequorum_getinfo(votequorum_, id, &info); },
                                     kMembershipWait);
  }

  base::Result<CorosyncNode> read_node(const cluster::ConfiguredNode& entry,
                                       unsigned int local_id) const {
    const unsigned int id = entry.number.value();
    // corosync.conf may contain bytes that are not UTF-8, which would spoil the whole scrape.
    CorosyncNode node{
        .id = id, .name = entry.name.empty() ? std::to_string(id) : xml::clean_text(entry.name)};
    votequorum_info info{};
    cs_error_t code = read_votes(id, info);
    // votequorum does not know a node that has never joined.
    if (code != CS_OK && code != CS_ERR_NOT_EXIST) {
      return cluster::corosync_error("cannot read the votes of a node", code);
    }
    node.member = code == CS_OK && info.node_state == VOTEQUORUM_NODESTATE_MEMBER;
    node.votes = info.node_votes;
    if (id == local_id) return node;

    corosync_cfg_node_status_v1 status{};
    code = cluster::retry_while_busy(
        [&] { return corosync_cfg_node_status_get(cfg_, id, CFG_NODE_STATUS_V1, &status); },
        kMembershipWait);
    if (code != CS_OK) return cluster::corosync_error("cannot read the links of a node", code);
    for (std::size_t link = 0; link < node.links.size(); ++link) {
      node.links[link] = status.link_status[link].enabled != 0;
      node.connected[link] = status.link_status[link].connected != 0;
    }
    return node;
  }

  votequorum_handle_t votequorum_ = 0;
  corosync_cfg_handle_t cfg_ = 0;
  std::unique_ptr<cluster::Cmap> cmap_;
};

CorosyncSeries::CorosyncSeries() = default;
CorosyncSeries::~CorosyncSeries() = default;

base::Result<std::string> CorosyncSeries::read() {
  if (connection_) {
    if (auto text = connection_->read()) return text;
    // Corosync may have restarted since the last scrape.
    connection_.reset();
  }
  auto connection = std::make_unique<Connection>();
  if (const auto opened = connection->open(); !opened) return opened.error();
  connection_ = std::move(connection);
  return connection_->read();
}

}  // namespace systole::crmd::dashboard
