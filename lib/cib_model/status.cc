#include "lib/cib_model/histories.h"
#include "lib/cib_model/reader.h"
#include "lib/model/scalars.h"

namespace systole::cib_model {

namespace {

model::NodeState read_node_state(Reader& reader, xml::Element element, Histories* histories) {
  model::NodeState out;
  out.id = reader.text(element, "id");
  out.name = reader.text(element, "uname");
  out.in_ccm = reader.text(element, "in_ccm");
  out.crmd = reader.text(element, "crmd");
  out.join = reader.text(element, "join");
  out.expected = reader.text(element, "expected");
  out.node_fenced = reader.text(element, "node_fenced");
  out.node_in_maintenance = reader.text(element, "node_in_maintenance");
  out.remote = model::is_true(element.attribute_or("remote_node", "false"));
  const xml::Element transient = element.first_child("transient_attributes");
  out.attributes = reader.attribute_sets(transient, "instance_attributes");
  out.utilization = reader.attribute_sets(transient, "utilization");
  const xml::Element lrm = element.first_child("lrm");
  const xml::Element resources = lrm ? lrm.first_child("lrm_resources") : xml::Element();
  if (!resources) return out;
  if (histories != nullptr) out.history = histories->take(resources);
  for (const xml::Element resource : resources.children("lrm_resource")) {
    const model::HistoryResource* last = out.history.empty() ? nullptr : &out.history.back();
    out.history.push_back(read_history(reader.pool(), resource, last));
  }
  return out;
}

/// An entry without an id is skipped: it could never be erased, so it would be repeated forever.
void read_owed_work(xml::Element list, std::vector<model::OwedAction>& out) {
  for (const xml::Element entry : list.children(model::kOwedActionElement)) {
    if (entry.id().empty()) continue;
    const auto text = [&](std::string_view name) {
      return std::string(entry.attribute_or(name, ""));
    };
    out.push_back({.id = text("id"),
                   .operation = text("operation"),
                   .resource = text("resource"),
                   .node = text("on_node"),
                   .cause_resource = text("cause-resource"),
                   .cause_operation = text("cause-operation")});
  }
}

}  // namespace

void read_status(Reader& reader, xml::Element status, Histories* histories,
                 model::Snapshot& snapshot) {
  for (const xml::Element element : status.children()) {
    if (element.is("node_state")) {
      snapshot.states.push_back(read_node_state(reader, element, histories));
    } else if (element.is("tickets")) {
      for (const xml::Element ticket : element.children("ticket_state")) {
        snapshot.tickets.push_back({reader.text(ticket, "id"),
                                    model::is_true(ticket.attribute_or("granted", "false")),
                                    model::is_true(ticket.attribute_or("standby", "false"))});
      }
    }
  }
  // The coordinator writes to the first such element only.
  if (const xml::Element owed = status ? status.first_child(model::kOwedWorkElement) : status) {
    read_owed_work(owed, snapshot.owed_work);
  }
}

}  // namespace systole::cib_model
