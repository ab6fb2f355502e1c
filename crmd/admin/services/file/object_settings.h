#pragma once

#include "crmd/admin/services/file/yaml_tree.h"
#include "lib/xml/element.h"

/// The settings of one resource, operation or section of defaults as a YAML map. Its keys are those
/// of a plan: "meta NAME", "parameter NAME", "utilization NAME", "op NAME INTERVAL [ROLE]", or the
/// name of an XML attribute. The key "xml" lists the other elements, such as sets with rules. A
/// null removes a setting.
namespace systole::crmd::services {

/// What `real` has in addition to `plain`, which may be null, or instead. Secrets are masked.
YamlNode settings_between(xml::Element plain, xml::Element real, std::string key);

/// Leaves all other settings alone. An error names the line.
base::Result<void> write_settings(xml::Element object, const YamlNode& settings);

/// An element on one line, without secrets.
std::string xml_line(xml::Element element);

/// Whether two elements differ at most in their own ids, which a renamed service changes.
bool have_same_meaning(xml::Element a, xml::Element b);

/// Puts the element that `node` has as XML into `parent`, in the place of the one with its id.
base::Result<void> write_xml_line(xml::Element parent, const YamlNode& node);

}  // namespace systole::crmd::services
