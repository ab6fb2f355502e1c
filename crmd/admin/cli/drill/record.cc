#include "crmd/admin/cli/drill/record.h"

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "policy/view/build_view.h"

namespace systole::crmd::drill_command {
namespace {

constexpr std::string_view kStepPrefix = "drill-step-";
constexpr std::string_view kHomePrefix = "drill-home-";
constexpr std::string_view kPowerOff = "drill-power-off-ms";

/// The values that are plain text.
constexpr std::array<std::pair<std::string_view, std::string Record::*>, 5> kTexts = {{
    {model::kDrillResult, &Record::result},
    {model::kDrillSummary, &Record::summary},
    {"drill-driver", &Record::driver},
    {"drill-fencing", &Record::fencing},
    {"drill-pending", &Record::pending},
}};

}  // namespace

std::optional<Record> find_record(xml::Element configuration) {
  const xml::Element section =
      configuration ? configuration.first_child("crm_config") : configuration;
  const xml::Element set =
      section ? section.first_child(change::kProperties, model::kDrillSet) : section;
  if (!set) return std::nullopt;
  Record record;
  for (const xml::Element pair : set.children("nvpair")) {
    const std::string_view name = pair.attribute_or("name", "");
    const std::string_view value = pair.attribute_or("value", "");
    const std::int64_t number = base::parse_integer<std::uint32_t>(value).value_or(0);
    if (name == model::kDrillTime) record.time = number;
    if (name == kPowerOff) record.power_off = base::Milliseconds(number);
    if (name.starts_with(kStepPrefix)) record.steps.emplace_back(value);
    if (name.starts_with(kHomePrefix)) record.homes.emplace(name.substr(kHomePrefix.size()), value);
    for (const auto& [key, field] : kTexts) {
      if (name == key) record.*field = value;
    }
  }
  return record;
}

void write_record(xml::Element configuration, const Record& record) {
  const xml::Element section = configuration.first_child("crm_config");
  xml::Element set = section.first_child(change::kProperties, model::kDrillSet);
  if (!set)
    set = change::append_with_id(section, change::kProperties, std::string(model::kDrillSet));
  set.remove_children();
  const auto add = [&](std::string_view name, std::string_view value) {
    if (value.empty()) return;
    xml::Element pair = set.append("nvpair");
    pair.set_attribute("id", base::cat(set.id(), "-", name));
    pair.set_attribute("name", name);
    pair.set_attribute("value", value);
  };
  add(model::kDrillTime, base::cat(record.time));
  for (const auto& [name, field] : kTexts) add(name, record.*field);
  if (record.power_off.count() > 0) add(kPowerOff, base::cat(record.power_off.count()));
  for (const auto& [service, node] : record.homes) add(base::cat(kHomePrefix, service), node);
  for (std::size_t i = 0; i < record.steps.size(); ++i)
    add(base::cat(kStepPrefix, i + 1), record.steps[i]);
}

bool Scene::is_online(const std::string& node) const {
  const auto found = std::ranges::find(view.nodes, node, &policy::view::Node::name);
  return found != view.nodes.end() && found->state == policy::view::NodeState::kOnline;
}

bool Scene::has_unclean_node() const {
  return std::ranges::count(view.nodes, policy::view::NodeState::kUnclean,
                            &policy::view::Node::state) > 0;
}

base::Result<Scene> read_scene(const facts::Source& source) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element root = cib->document.root();
  const xml::Element configuration = root.first_child("configuration");
  const auto is_temporary = [](xml::Element each) {
    return each.id().starts_with(model::kTemporaryPrefix);
  };
  return Scene{
      facts::status_view(policy::plan(*cib->snapshot), root, cib->is_partial),
      find_record(configuration).value_or(Record()),
      configuration && std::ranges::any_of(change::elements_in(configuration), is_temporary)};
}

}  // namespace systole::crmd::drill_command
