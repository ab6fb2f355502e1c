#include "crmd/admin/cli/lvs/resources.h"

#include <algorithm>

#include "agents/native/lvs/table/drain_list.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"

namespace systole::crmd::lvs_command {
namespace {

using base::cat;

constexpr std::string_view kSetTag = "instance_attributes";
constexpr std::string_view kDrained = "drained";
constexpr int kMostAttempts = 50;

xml::Element template_of(xml::Element configuration, xml::Element primitive) {
  const auto id = primitive.attribute("template");
  return id ? xml::find(configuration, "template", *id) : xml::Element();
}

Resource read_resource(xml::Element configuration, xml::Element primitive) {
  std::vector<xml::Element> owners = {primitive};
  if (const xml::Element base = template_of(configuration, primitive)) owners.push_back(base);
  for (xml::Element parent = primitive.parent(); !parent.is("resources");
       parent = parent.parent()) {
    owners.push_back(parent);
  }
  cib::Values values;
  for (const xml::Element owner : owners) {
    for (const xml::Element set : cib::ranked_sets(configuration, owner, kSetTag)) {
      cib::collect_values(configuration, set, values);
    }
  }
  return {std::string(primitive.id()), {values.begin(), values.end()}};
}

void collect_resources(xml::Element configuration, xml::Element parent,
                       std::vector<Resource>& found) {
  for (const xml::Element child : parent.children()) {
    if (child.is("group") || child.is("clone") || child.is("master")) {
      collect_resources(configuration, child, found);
    }
    if (child.is("primitive") && cib::traits_of(child).is(model::AgentRole::kDirector)) {
      found.push_back(read_resource(configuration, child));
    }
  }
}

bool has_id(xml::Element element, std::string_view id) {
  if (element.id() == id) return true;
  for (const xml::Element child : element.children()) {
    if (has_id(child, id)) return true;
  }
  return false;
}

std::string unused_id(xml::Element configuration, const std::string& wanted) {
  std::string id = wanted;
  for (int suffix = 1; has_id(configuration, id); ++suffix) id = cat(wanted, "-", suffix);
  return id;
}

/// The primitive's first set that applies on every node and that no other resource shares.
xml::Element own_set(xml::Element configuration, xml::Element primitive) {
  for (const xml::Element set : cib::ranked_sets(configuration, primitive, kSetTag)) {
    if (set.parent() == primitive && !set.attribute("id-ref") && !set.first_child("rule"))
      return set;
  }
  return {};
}

xml::Element drained_pair(xml::Element configuration, xml::Element primitive) {
  for (const xml::Element set : cib::ranked_sets(configuration, primitive, kSetTag)) {
    if (set.parent() != primitive || set.first_child("rule")) continue;
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") == kDrained) return pair;
    }
  }
  return {};
}

/// Writes the parameter, but only if it is still as in `configuration`: the XPath includes the old
/// value. That value has been validated, and so has no quotes.
base::Result<void> write_drained(client::CibClient& cib, xml::Element configuration,
                                 const std::string& resource, const std::string& value) {
  const xml::Element primitive = xml::find(configuration, "primitive", resource);
  const std::string path = cat("/cib/configuration/resources//primitive[@id='", resource, "']");
  client::CibCall call{.options = cib::CallOption::kXpath | cib::CallOption::kSync};
  const xml::Document input = xml::Document::create(kSetTag);
  xml::Element pair = input.root().append("nvpair");
  call.input = pair;
  if (const xml::Element old = drained_pair(configuration, primitive)) {
    call.target = cat(path, "/", kSetTag, "/nvpair[@id='", old.id(), "'][string(@value)='",
                      old.attribute_or("value", ""), "']");
    call.operation = value.empty() ? cib::Operation::kDelete : cib::Operation::kModify;
    pair.set_attribute("value", value);
    return cib.change(call);
  }
  const xml::Element set = own_set(configuration, primitive);
  const std::string set_id =
      set ? std::string(set.id()) : unused_id(configuration, cat(resource, "-", kSetTag));
  input.root().set_attribute("id", set_id);
  pair.set_attribute("id", unused_id(configuration, cat(set_id, "-", kDrained)));
  pair.set_attribute("name", kDrained);
  pair.set_attribute("value", value);
  call.operation = cib::Operation::kCreate;
  call.target = cat(path, "[not(", kSetTag, "[not(rule)]/nvpair[@name='drained'])]");
  if (set) {
    call.target += cat("/", kSetTag, "[@id='", set_id, "']");
  } else {
    call.input = input.root();
  }
  return cib.change(call);
}

}  // namespace

std::vector<Resource> find_resources(xml::Element configuration) {
  std::vector<Resource> found;
  if (const xml::Element section = configuration.first_child("resources")) {
    collect_resources(configuration, section, found);
  }
  return found;
}

base::Result<lvs::Config> config_of(const Resource& resource) {
  auto config = lvs::read_config(resource.parameters);
  if (config) return config;
  return {config.error().code, cat("resource ", resource.id, ": ", config.error().message)};
}

base::Result<bool> update_drained(client::CibClient& cib, const std::string& resource,
                                  const ipvs::Endpoint& server, Direction direction) {
  // Each write is followed by a read, which shows whether the write has taken effect.
  for (int attempt = 0; attempt < kMostAttempts; ++attempt) {
    const auto document = cib.query("configuration");
    if (!document) return document.error();
    std::vector<Resource> resources = find_resources(document->root());
    const auto found = std::ranges::find(resources, resource, &Resource::id);
    if (found == resources.end()) {
      return {base::Errc::kNotFound, cat("resource ", resource, " has been deleted")};
    }
    const auto config = config_of(*found);
    if (!config) return config.error();
    const auto before = lvs::parse_drain_list(found->parameters[std::string(kDrained)]);
    const lvs::DrainList after = direction == Direction::kDrain
                                     ? lvs::with_drained(*before, server)
                                     : lvs::with_restored(*before, server, *config);
    if (after == *before) return attempt > 0;
    const xml::Element primitive = xml::find(document->root(), "primitive", resource);
    if (!before->empty() && !drained_pair(document->root(), primitive)) {
      return {base::Errc::kUnsafe,
              cat("resource ", resource,
                  " gets its parameter 'drained' from a rule, a template, a "
                  "parent or a shared set; edit it there, or move it to the resource")};
    }
    const auto written =
        write_drained(cib, document->root(), resource, lvs::format_drain_list(after));
    if (!written && written.error().code != base::Errc::kNotFound) return written.error();
  }
  return {base::Errc::kBusy,
          cat("cannot change the parameter 'drained' of resource ", resource,
              ", because it keeps changing or another attribute set overrides it")};
}

}  // namespace systole::crmd::lvs_command
