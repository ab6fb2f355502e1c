#include "crmd/admin/cli/settings/resource_settings.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/ocf/metadata_source.h"
#include "lib/ocf/secrets.h"

namespace systole::crmd::settings {
namespace {

using change::kInstance;
using change::kMeta;

bool contains(const facts::Names& names, std::string_view name) {
  return std::ranges::count(names, name) > 0;
}

std::vector<xml::Element> primitives_in(xml::Element resource) {
  std::vector<xml::Element> found = change::elements_in(resource);
  std::erase_if(found, [](xml::Element element) { return !element.is("primitive"); });
  return found;
}

std::string ids_text(const std::vector<xml::Element>& elements) {
  std::vector<std::string> ids(elements.size());
  std::ranges::transform(elements, ids.begin(),
                         [](xml::Element each) { return std::string(each.id()); });
  return base::join(ids, ", ");
}

xml::Element append_operation(xml::Element primitive, const std::string& name) {
  xml::Element operations = primitive.first_child("operations");
  if (!operations) operations = primitive.append("operations");
  xml::Element operation =
      change::append_with_id(operations, "op", base::cat(primitive.id(), "-", name));
  operation.set_attribute("name", name);
  operation.set_attribute("interval", name == "monitor" ? "10s" : "0s");
  return operation;
}

/// The name is OPERATION.timeout or monitor.interval.
base::Result<void> assign_operation(xml::Element primitive, const change::Assignment& wanted) {
  const std::size_t dot = wanted.name.rfind('.');
  const std::string name = wanted.name.substr(0, dot);
  const std::string attribute = wanted.name.substr(dot + 1);
  std::vector<xml::Element> operations = change::elements_in(primitive);
  std::erase_if(operations, [&](xml::Element each) {
    return !each.is("op") || each.attribute("name") != name;
  });
  if (attribute == "interval" && (!wanted.value || operations.size() > 1)) {
    return {base::Errc::kUsage,
            base::cat("each monitor of ", primitive.id(),
                      " needs an interval of its own; use systole config edit")};
  }
  const auto value = wanted.value ? change::duration_value(wanted) : std::string();
  if (!value) return value.error();
  if (wanted.value && base::parse_duration(*value).value_or({}).count() == 0) {
    return {base::Errc::kUsage, base::cat(wanted.name, " must be longer than 0")};
  }
  // service add has taken this timeout from the unit.
  const bool is_unit_stop = name == "stop" && primitive.attribute("class") == "systemd";
  if (is_unit_stop && wanted.value && !wanted.is_forced && !operations.empty()) {
    const std::string_view old = operations.front().attribute_or("timeout", "0");
    if (base::parse_duration(*value).value_or({}) < base::parse_duration(old).value_or({})) {
      return {
          base::Errc::kUnsafe,
          base::cat(primitive.id(), " has ", old,
                    " to stop, and a slower stop fences the node; to shorten that, add --force")};
    }
  }
  if (operations.empty() && wanted.value) operations.push_back(append_operation(primitive, name));
  for (xml::Element operation : operations) {
    change::remove_value(operation, kMeta, attribute);
    change::remove_value(operation, kInstance, attribute);
    if (wanted.value) {
      operation.set_attribute(attribute, *value);
    } else {
      operation.remove_attribute(attribute);
    }
  }
  return {};
}

/// A health check that asks the old address would restart the service for ever.
void follow_address(xml::Element primitive, std::string_view old, std::string_view address) {
  if (old.empty() || !primitive.parent().is("group")) return;
  for (const xml::Element check : primitive.parent().children("primitive")) {
    if (!cib::traits_of(check).is(model::AgentRole::kCheck)) continue;
    if (change::value_of(check, kInstance, "address") == old) {
      change::set_value(check, kInstance, "address", address);
    }
    std::string url(change::value_of(check, kInstance, "url").value_or(""));
    const std::size_t at = url.find(old);
    if (at == std::string::npos || base::is_digit(url[at + old.size()])) continue;
    change::set_value(check, kInstance, "url", url.replace(at, old.size(), address));
  }
}

}  // namespace

const ocf::Metadata& ResourceSettings::metadata_of(xml::Element primitive) {
  const ocf::AgentName agent = change::agent_of(primitive);
  const auto [entry, is_new] = metadata_.try_emplace(ocf::to_string(agent));
  if (is_new) {
    const auto text = ocf::read_metadata_text(agent, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"});
    entry->second = ocf::parse_metadata(text.value_or("")).value_or({});
  }
  return entry->second;
}

facts::Names ResourceSettings::parameters_of(xml::Element primitive) {
  facts::Names names = facts::cluster_parameters(primitive.attribute("class") == "stonith");
  std::ranges::transform(metadata_of(primitive).parameters, std::back_inserter(names),
                         &ocf::ParameterMetadata::name);
  return names;
}

facts::Names ResourceSettings::operation_settings_of(xml::Element primitive) {
  facts::Names names = {"monitor.interval", "monitor.timeout", "start.timeout", "stop.timeout"};
  for (const std::string_view name :
       {"promote", "demote", "notify", "reload", "migrate_to", "migrate_from"}) {
    if (metadata_of(primitive).action(name) != nullptr)
      names.push_back(base::cat(name, ".timeout"));
  }
  return names;
}

facts::Names ResourceSettings::names_for(xml::Element resource) {
  facts::Names names = facts::resource_meta_names();
  for (const xml::Element primitive : primitives_in(resource)) {
    std::ranges::copy(parameters_of(primitive), std::back_inserter(names));
    std::ranges::copy(operation_settings_of(primitive), std::back_inserter(names));
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

base::Result<void> ResourceSettings::assign_parameter(const std::vector<xml::Element>& owners,
                                                      const change::Assignment& wanted) {
  if (owners.size() > 1) {
    return {base::Errc::kUsage, base::cat("several members have the parameter ", wanted.name,
                                          "; name one of ", ids_text(owners))};
  }
  const xml::Element primitive = owners.front();
  const std::string old(change::value_of(primitive, kInstance, wanted.name).value_or(""));
  if (old == ocf::kSecretPlaceholder && !wanted.is_forced) {
    return {base::Errc::kUsage,
            base::cat("the nodes keep ", wanted.name,
                      " as a secret; repeat systole fence add, or use cibsecret")};
  }
  if (const ocf::ParameterMetadata* parameter = metadata_of(primitive).parameter(wanted.name)) {
    if (auto valid = change::check_against(*parameter, wanted); !valid) return valid;
  }
  if (wanted.name == "ip" && wanted.value) follow_address(primitive, old, *wanted.value);
  return change::assign(primitive, kInstance, wanted);
}

base::Result<void> ResourceSettings::assign_to(xml::Element resource,
                                               const change::Assignment& wanted) {
  const bool is_meta = contains(facts::resource_meta_names(), wanted.name) ||
                       change::value_of(resource, kMeta, wanted.name).has_value();
  std::vector<xml::Element> owners;
  bool is_operation = false;
  for (const xml::Element primitive : primitives_in(resource)) {
    if (contains(operation_settings_of(primitive), wanted.name)) {
      is_operation = true;
      if (auto done = assign_operation(primitive, wanted); !done) return done;
    }
    const bool is_set = change::value_of(primitive, kInstance, wanted.name).has_value();
    const bool is_parameter =
        contains(parameters_of(primitive), wanted.name) || (is_set && (!is_meta || !wanted.value));
    if (is_parameter && (primitive == resource || !is_meta)) owners.push_back(primitive);
  }
  if (is_operation) return {};
  if (!owners.empty()) return assign_parameter(owners, wanted);
  if (is_meta) return change::assign(resource, kMeta, wanted);
  if (!wanted.is_forced) return change::unknown_name(resource.id(), wanted, names_for(resource));
  return change::assign(resource, resource.is("primitive") ? kInstance : kMeta, wanted);
}

}  // namespace systole::crmd::settings
