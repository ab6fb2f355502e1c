#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/services/file/yaml_tree.h"
#include "crmd/admin/services/words.h"
#include "lib/xml/element.h"

/// The services and the properties of a cluster as YAML, in the words of `service add`.
namespace systole::crmd::services {

inline constexpr std::string_view kSettingsKey = "settings";

/// A key at the top of the file that stands for a section of the configuration.
struct FileSection {
  std::string_view key;
  std::string_view tag;
};
inline constexpr std::array kFileSections = {FileSection{"constraints", "constraints"},
                                             FileSection{"resource-defaults", "rsc_defaults"},
                                             FileSection{"operation-defaults", "op_defaults"}};

/// What the options of `service add` do not state; see further_settings.h.
struct FurtherSettings {
  std::map<std::string, YamlNode> services{};  ///< the key `settings` of each
  std::vector<YamlNode> sections{};            ///< with the keys of kFileSections
  /// The ids of the constraints that name a resource which the file cannot express.
  std::vector<std::string> omitted_constraints{};
};

struct ServicesFile {
  struct Property {
    int line = 0;
    std::string name;
    std::string value;
  };
  struct Entry {
    int line = 0;
    std::string name;
    Words words{};
  };

  std::vector<Property> properties;
  std::vector<Entry> services;
  FurtherSettings further;
};

/// Tells it from XML and from crmsh's syntax, by its first statement.
bool is_services_file(std::string text);

/// Checks the structure and the keys, but not the values. An error names the line.
base::Result<ServicesFile> parse_services_file(const std::string& text);

/// The file for a configuration, without secrets. A comment names each resource that it cannot
/// express.
std::string services_file_text(xml::Element configuration, const FurtherSettings& further = {});

/// The JSON Schema of the file. It is made from the words of the kinds.
std::string services_file_schema();

}  // namespace systole::crmd::services
