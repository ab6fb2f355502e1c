#include "crmd/observer/cluster_view.h"

#include <algorithm>

#include "crmd/survey/request.h"
#include "fencing/shell/standing.h"
#include "lib/base/strings.h"
#include "lib/client/cib_client.h"
#include "lib/cluster/cmap.h"
#include "lib/xml/xpath.h"

namespace systole::observer {
namespace {

std::string list_last_calls(xml::Element node_state) {
  std::string calls;
  const auto entries = xml::xpath(node_state, ".//lrm_rsc_op[@operation!='monitor']");
  for (const xml::Element each : entries.value_or({}))
    calls += base::cat(each.attribute_or("call-id", ""), " ");
  return calls;
}

}  // namespace

base::Result<OwnNode> read_own_node() {
  const auto cmap = cluster::Cmap::open({}, std::chrono::seconds(2));
  const auto position = cmap ? (*cmap)->number("nodelist.local_node_pos") : cmap.error();
  const auto id = position ? (*cmap)->number("runtime.votequorum.this_node_id") : position;
  if (!id) return id.error();
  const std::string own = base::cat("nodelist.node.", position->value_or(0));
  std::vector<std::string> values;
  for (const std::string& key :
       std::vector<std::string>{own + ".name", own + ".ring0_addr", "totem.keyfile", "totem.key"}) {
    const auto value = (*cmap)->text(key);
    if (!value) return value.error();
    values.push_back(value->value_or(""));
  }
  const std::string secret =
      values[3].empty() ? read_text(values[2].empty() ? "/etc/corosync/authkey" : values[2])
                        : values[3];
  // The prefix keeps our digests from being valid signatures of Corosync's packets.
  return OwnNode{values[0], values[1], secret.empty() ? "" : "systole-observer " + secret,
                 id->value_or(0)};
}

base::Result<void> ClusterView::update() {
  const auto cib = client::open_cib({.client_name = "systole-observer"});
  const auto own = cib ? read_own_node() : cib.error();
  const auto state =
      own ? (*cib)->query_xpath(base::cat("/cib/status/node_state[@id='", own->id, "']"))
          : own.error();
  if (!state) return state.error();
  node_ = *own;
  node_.name = state->root().attribute_or("uname", "");
  const xml::Document excerpt = xml::Document::create("cib");
  excerpt.root().append("status").append_copy(state->root());
  active_.clear();
  for (const std::string_view id : fencing::read_active_resources(excerpt.root(), node_.name))
    active_.emplace(id);
  last_calls_ = list_last_calls(state->root());

  if (auto read = read_configuration(**cib); !read) return read;
  condition_ = configured_;
  add_present_condition(state->root(), services_, active_, std::time(nullptr), condition_);
  return {};
}

base::Result<void> ClusterView::read_configuration(client::CibClient& cib) {
  const auto head = cib.call({.options = cib::CallOption::kNoChildren});
  if (!head) return head.error();
  std::string version;
  for (const std::string_view name : {"admin_epoch", "epoch", "cib-last-written"})
    version += head->data ? base::cat(head->data->root().attribute_or(name, ""), " ") : "";
  if (!version.empty() && version == version_) return {};
  const auto configuration = cib.query("configuration");
  if (!configuration) return configuration.error();
  version_ = version;
  configured_ = read_configured_condition(configuration->root(), node_.name);
  facts_ = read_cluster_facts(configuration->root());
  services_ = read_services(configuration->root());
  std::erase_if(services_, [](const Service& each) { return each.is_cloned; });
  services_.resize(std::min(services_.size(), kMostServices));
  return {};
}

bool ClusterView::runs_here(const Service& service) const {
  const auto program = std::ranges::find_if(service.members, &Member::is_program);
  return active_.contains(program != service.members.end() ? program->id
                                                           : service.members.front().id);
}

}  // namespace systole::observer
