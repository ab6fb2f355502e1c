#include "crmd/core/replication/node_state.h"

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "lib/base/strings.h"

namespace systole::crmd {

std::string node_id(NodeNumber node) {
  return std::to_string(node.value());
}

std::string node_state_path(std::string_view id) {
  return base::cat("/cib/status/node_state[@id='", id, "']");
}

std::string node_state_path(NodeNumber node) {
  return node_state_path(node_id(node));
}

xml::Element append_node_state(const Replica& replica, xml::Element status, NodeNumber node) {
  xml::Element entry = status.append("node_state");
  entry.set_attribute("id", node_id(node));
  entry.set_attribute("uname", node_name(replica, node));
  return entry;
}

xml::Element recorded_resources(const Replica& replica, std::string_view id) {
  xml::Element at = node_state(replica, id);
  if (at) at = at.first_child("lrm");
  return at ? at.first_child("lrm_resources") : xml::Element();
}

xml::Element recorded_resource(const Replica& replica, std::string_view id,
                               std::string_view resource) {
  const xml::Element resources = recorded_resources(replica, id);
  return resources ? resources.first_child("lrm_resource", resource) : xml::Element();
}

bool quotable(std::string_view text) {
  return text.find('\'') == std::string_view::npos;
}

}  // namespace systole::crmd
