#include "crmd/core/replication/change.h"

#include <chrono>

#include "crmd/core/replication/usable_cib.h"
#include "lib/base/strings.h"
#include "lib/base/xml_escape.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/properties.h"
#include "lib/cib/sections.h"
#include "lib/model/properties.h"
#include "lib/model/scalars.h"
#include "lib/xml/child_index.h"
#include "lib/xml/write.h"
#include "lib/xml/xpath.h"

namespace systole::crmd {
namespace {

cib::LocalTime local_time(const Now& now) {
  using namespace std::chrono;
  const sys_seconds local(seconds(wall_seconds(now) + now.utc_offset));
  const sys_days day = floor<days>(local);
  const year_month_day date(day);
  const hh_mm_ss time(local - day);
  cib::LocalTime out;
  out.year = static_cast<int>(date.year());
  out.month = static_cast<int>(static_cast<unsigned>(date.month()));
  out.day = static_cast<int>(static_cast<unsigned>(date.day()));
  out.hour = static_cast<int>(time.hours().count());
  out.minute = static_cast<int>(time.minutes().count());
  out.second = static_cast<int>(time.seconds().count());
  return out;
}

std::string generation_tuple(xml::Element root) {
  std::string tuple = "<generation_tuple";
  for (const xml::Attribute attribute : root.attributes()) {
    tuple.append(" ").append(attribute.name).append("=\"");
    base::escape_xml(attribute.value, tuple, xml::WriteOptions().escapes);
    tuple.push_back('"');
  }
  return tuple.append("/>");
}

void notify(const ReplicaContext& state, const cib::Request& request, const cib::Outcome& outcome) {
  if (!outcome.patchset || request.options.has(cib::CallOption::kDryRun) ||
      request.options.has(cib::CallOption::kInhibitNotify)) {
    return;
  }
  effect::NotifyCib out;
  out.operation = cib::wire_name(request.operation);
  if (request.input) {
    out.object_type = request.input.name();
    out.object_id = request.input.id();
    out.input = xml::to_string(request.input);
  }
  if (!outcome.verdict) out.rc = -base::legacy_number(outcome.verdict.error().code);
  out.generation = generation_tuple(state.replica.document.root());
  out.patchset = outcome.patchset->compact();
  if (outcome.verdict) out.refreshed = outcome.changed_sections;
  state.out.push_back(std::move(out));
}

cib::Request own_request(cib::Operation operation) {
  cib::Request request;
  request.operation = operation;
  request.options = cib::CallOption::kQuorumOverride;
  request.origin.client = "crmd";
  return request;
}

}  // namespace

cib::Outcome apply_change(const ReplicaContext& state, const cib::Request& request, Cause cause) {
  cib::Outcome outcome;
  outcome.verdict = check_stays_usable(state.replica, request);
  if (!outcome.verdict) return outcome;
  xml::index_children(state.replica.document.xml());
  outcome = state.replica.document.apply(request);
  notify(state, request, outcome);
  if (!outcome.changed) return outcome;
  if (changed_stored(outcome)) state.report(report::ConfigurationChanged{outcome.before});
  if (outcome.configuration_changed || cause == Cause::kOutside) {
    state.report(report::PlanNeeded{Urgency::kHard});
  } else if (cause == Cause::kAttribute) {
    state.report(report::PlanNeeded{Urgency::kSoft});
  }
  return outcome;
}

bool changed_stored(const cib::Outcome& outcome) {
  return outcome.changed && (outcome.configuration_changed ||
                             outcome.before.admin_epoch != outcome.after.admin_epoch ||
                             outcome.before.epoch != outcome.after.epoch);
}

void modify_status(const ReplicaContext& state, const xml::Document& status, Cause cause) {
  cib::Request request = own_request(cib::Operation::kModify);
  request.target = "status";
  request.options = request.options | cib::CallOption::kCanCreate | cib::CallOption::kMixedUpdate;
  request.input = status.root();
  const cib::Outcome outcome = apply_change(state, request, cause);
  if (!outcome.verdict) {
    state.log(base::LogLevel::kError,
              base::cat("status could not be updated: ", outcome.verdict.error().message));
  }
}

void modify_configuration(const ReplicaContext& state, std::string_view section,
                          const xml::Document& input, const std::string& node, const Now& now) {
  CibRequest whose;
  whose.client = "crmd";
  whose.user = "hacluster";
  cib::Request request = own_request(cib::Operation::kModify);
  request.target = section;
  request.options = request.options | cib::CallOption::kCanCreate;
  request.input = input.root();
  request.origin = origin_of(node, whose, now);
  const cib::Outcome outcome = apply_change(state, request, Cause::kOutside);
  if (!outcome.verdict) {
    state.log(base::LogLevel::kError,
              base::cat(section, " could not be updated: ", outcome.verdict.error().message));
  }
}

void request_status_change(const Step& state, const xml::Document& status) {
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "status";
  change.request.options = (cib::CallOption::kQuorumOverride | cib::CallOption::kCanCreate).bits();
  change.request.input = status.compact();
  change.request.client = "crmd";
  state.multicast(change);
}

void delete_path(const ReplicaContext& state, const std::string& path, Cause cause) {
  if (!xml::at_path(state.replica.document.root(), path)) return;
  cib::Request request = own_request(cib::Operation::kDelete);
  request.target = path;
  request.options = request.options | cib::CallOption::kXpath;
  const cib::Outcome outcome = apply_change(state, request, cause);
  if (!outcome.verdict) {
    state.log(base::LogLevel::kError,
              base::cat("cannot delete ", path, ": ", outcome.verdict.error().message));
  }
}

void set_root_attribute(const ReplicaContext& state, std::string_view name,
                        std::string_view value) {
  if (state.replica.document.root().attribute(name) == value) return;
  const xml::Document input = xml::Document::create("cib");
  input.root().set_attribute(name, value);
  cib::Request request = own_request(cib::Operation::kModify);
  request.input = input.root();
  const cib::Outcome outcome = apply_change(state, request, Cause::kOutside);
  if (!outcome.verdict) {
    state.log(base::LogLevel::kError,
              base::cat("cannot set ", name, " of the CIB: ", outcome.verdict.error().message));
  }
}

cib::Origin origin_of(const std::string& node, const CibRequest& request, const Now& now) {
  return {node, request.client, request.user, cib::format_written(local_time(now)), request.groups};
}

std::string cluster_property(const Replica& replica, std::string_view name,
                             std::string_view fallback) {
  const xml::Element root = replica.document.root();
  const auto setting = cib::property_setting(root, model::property_named(name));
  return std::string(setting ? setting->value : fallback);
}

Milliseconds property_duration(const Replica& replica, std::string_view name) {
  const Milliseconds length(
      model::duration_value_ms(model::property_named(name), cluster_property(replica, name, "")));
  return std::min(length, kLongest);
}

bool property_is_true(const Replica& replica, std::string_view name) {
  return model::boolean_value(model::property_named(name), cluster_property(replica, name, ""));
}

xml::Element node_state(const Replica& replica, std::string_view id) {
  const xml::Element status = replica.document.root().first_child("status");
  return status ? status.first_child("node_state", id) : xml::Element();
}

bool fencing_enabled(const Replica& replica) {
  return property_is_true(replica, "stonith-enabled");
}

}  // namespace systole::crmd
