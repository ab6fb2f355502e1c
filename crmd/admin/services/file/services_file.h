#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/services/words.h"
#include "lib/xml/element.h"

/// The services and the properties of a cluster as YAML, in the words of `service add`.
namespace systole::crmd::services {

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
};

/// Tells it from XML and from crmsh's syntax, by its first statement.
bool is_services_file(std::string text);

/// Checks the structure and the keys, but not the values. An error names the line.
base::Result<ServicesFile> parse_services_file(const std::string& text);

/// The file for a configuration, without secrets. A comment names each resource that it cannot
/// express.
std::string services_file_text(xml::Element configuration);

/// The JSON Schema of the file. It is made from the words of the kinds.
std::string services_file_schema();

}  // namespace systole::crmd::services
