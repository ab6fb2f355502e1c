#include "tests/simulation/late_results.h"

#include <string>
#include <variant>

#include "crmd/core/wire/message.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

bool has_entry(xml::Element element, bool (*test)(xml::Element)) {
  if (element.is("lrm_rsc_op")) return test(element);
  for (const xml::Element child : element.children()) {
    if (has_entry(child, test)) return true;
  }
  return false;
}

bool has_probe(xml::Element element) {
  return has_entry(element, [](xml::Element entry) {
    return entry.attribute("operation") == "monitor" && entry.attribute("interval") == "0";
  });
}

}  // namespace

bool has_records(xml::Element cib) {
  const xml::Element status = cib.first_child("status");
  return status && has_entry(status, [](xml::Element) { return true; });
}

void note_late_result(Machine& machine, xml::Element cib, const crmd::event::Delivered& delivered) {
  Services& services = machine.services();
  if (delivered.sender != machine.number() || !cib.first_child("status")) return;
  const xml::Element state = state_of(cib, services.node_id());
  if (state && has_probe(state)) return;
  const base::Result<crmd::Message> message = crmd::decode(delivered.bytes);
  const auto* late = message ? std::get_if<crmd::message::Result>(&*message) : nullptr;
  if (late == nullptr || late->never_ran) return;
  const crmd::Operation& operation = late->result.operation;
  if (operation.node != services.host() || operation.task == "monitor" ||
      operation.task == "notify" || last_operation(cib, services.node_id(), operation.resource)) {
    return;
  }
  Instance& instance = services.at(operation.resource);
  if (instance.active) instance.recorded_late = machine.site().world.now();
}

void note_early_results(Machine& machine, xml::Element cib) {
  Services& services = machine.services();
  const xml::Element status = cib.first_child("status");
  if (!status || has_probe(status)) return;
  const xml::Element state = state_of(cib, services.node_id());
  const xml::Element history = state ? state.first_child("lrm") : state;
  const xml::Element records = history ? history.first_child("lrm_resources") : history;
  if (!records) return;
  for (const xml::Element record : records.children("lrm_resource")) {
    const std::string id(record.id());
    if (last_operation(cib, services.node_id(), id) && services.at(id).active) {
      services.at(id).recorded_late = machine.site().world.now();
    }
  }
}

void note_missing_records(Installation& at, xml::Element cib) {
  constexpr Microseconds kNotYet = Microseconds::max();
  for (Host* host : at.hosts) {
    Services& services = host->services();
    const xml::Element state = state_of(cib, services.node_id());
    if (!state || state.attribute("in_ccm") != "true") continue;
    for (const Blueprint::Resource& resource : at.blueprint.resources) {
      for (const std::string& primitive : resource.primitives) {
        Instance& instance = services.at(primitive);
        if (!instance.active) continue;
        if (last_operation(cib, services.node_id(), primitive)) {
          if (instance.recorded_late == kNotYet) instance.recorded_late = at.world.now();
        } else if (is_configured(cib, primitive)) {
          instance.recorded_late = kNotYet;
        }
      }
    }
  }
}

}  // namespace systole::simulation
