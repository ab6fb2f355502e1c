#include "crmd/admin/cli/check/fixes.h"

#include <algorithm>
#include <variant>

#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/properties.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

std::string pair_id(const Facts& facts, const model::AttributeSet& set, std::string_view name) {
  const auto found = facts.pair_ids.find({std::string(set.id), std::string(name)});
  return found == facts.pair_ids.end() ? "NVPAIR_ID" : found->second;
}

bool is_used(const model::Snapshot& snapshot, std::string_view id) {
  for (const model::ResourceConfig& resource : snapshot.resources) {
    for (const model::OperationConfig& op : resource.operations) {
      if (op.id == id) return true;
    }
  }
  return std::any_of(snapshot.constraints.begin(), snapshot.constraints.end(),
                     [id](const model::Constraint& constraint) {
                       return std::visit([](const auto& one) { return one.id; }, constraint) == id;
                     });
}

}  // namespace

std::string_view property_spelling(const Facts& facts, std::string_view name) {
  const auto setting = model::find_setting(
      model::property_named(name),
      [&](std::string_view spelling) { return facts.properties.find(spelling); });
  return setting ? setting->spelling : name;
}

std::string set_property(const Facts& facts, std::string_view name, std::string_view value) {
  return set_parameter("cluster", property_spelling(facts, name), value);
}

std::string set_parameter(std::string_view resource, std::string_view name,
                          std::string_view value) {
  return cat("systole set ", base::shell_quote(resource), " ", base::shell_quote(name), "=",
             base::shell_quote(value), " --yes --allow-interruption");
}

std::string xml_element(std::string_view name, const XmlAttributes& attributes,
                        std::string_view children) {
  std::string xml = cat("<", name);
  for (const auto& [key, value] : attributes) {
    xml += cat(" ", key, "=\"");
    for (const char c : value) {
      xml += c == '"' || c == '&' || c == '<' ? cat("&#", int{c}, ";") : std::string(1, c);
    }
    xml += '"';
  }
  return children.empty() ? xml + "/>" : cat(xml, ">", children, "</", name, ">");
}

std::string create_element(std::string_view section, std::string_view xml) {
  return cat("cibadmin --create --scope ", section, " --xml-text ", base::shell_quote(xml));
}

std::string modify_element(std::string_view xml) {
  return cat("cibadmin --modify --xml-text ", base::shell_quote(xml));
}

std::string delete_element(std::string_view name, std::string_view id) {
  return cat("cibadmin --delete --xml-text ",
             base::shell_quote(xml_element(name, {{"id", std::string(id)}})));
}

std::string rename_pair(const Facts& facts, const model::AttributeSet& set, std::string_view name,
                        std::string_view new_name) {
  return modify_element(
      xml_element("nvpair", {{"id", pair_id(facts, set, name)}, {"name", std::string(new_name)}}));
}

std::string delete_pair(const Facts& facts, const model::AttributeSet& set, std::string_view name) {
  return delete_element("nvpair", pair_id(facts, set, name));
}

std::string unused_id(const Facts& facts, const std::string& wanted) {
  std::string id = wanted;
  for (int number = 2; is_used(facts.snapshot(), id); ++number) id = cat(wanted, "-", number);
  return id;
}

}  // namespace systole::crmd::check_command
