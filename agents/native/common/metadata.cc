#include "agents/native/common/metadata.h"

#include "agents/native/common/agent.h"
#include "lib/base/strings.h"
#include "lib/base/xml_escape.h"

namespace systole::native {
namespace {

/// For ocf-tester. The parser of release 1 refuses a DTD inside the document.
constexpr std::string_view kDocumentType =
    "<!DOCTYPE resource-agent SYSTEM \"/usr/share/systole/schemas/ocf-1.1.dtd\">\n";

/// ` name="value"`, or nothing for an empty value.
std::string xml_attribute(std::string_view name, std::string_view value) {
  if (value.empty()) return "";
  return base::cat(" ", name, "=\"", base::escaped_xml(value, base::XmlEscapes::kMarkup), "\"");
}

std::string descriptions(std::string_view indent, std::string_view summary, std::string_view text) {
  const auto escaped = [](std::string_view raw) {
    return base::escaped_xml(raw, base::XmlEscapes::kContent);
  };
  return base::cat(indent, "<longdesc lang=\"en\">", escaped(text.empty() ? summary : text),
                   "</longdesc>\n", indent, "<shortdesc lang=\"en\">", escaped(summary),
                   "</shortdesc>\n");
}

std::string_view type_name(Type type) {
  switch (type) {
    case Type::kInteger:
      return "integer";
    case Type::kBoolean:
      return "boolean";
    case Type::kSelect:
      return "select";
    case Type::kString:
    case Type::kDuration:  // The standard has no type for durations.
      break;
  }
  return "string";
}

std::string parameter_element(const Parameter& parameter) {
  std::string xml = base::cat("    <parameter", xml_attribute("name", parameter.name),
                              xml_attribute("unique-group", parameter.unique_group),
                              xml_attribute("required", parameter.required ? "1" : ""),
                              xml_attribute("reloadable", parameter.reloadable ? "1" : ""), ">\n",
                              descriptions("      ", parameter.summary, parameter.description),
                              "      <content", xml_attribute("type", type_name(parameter.type)),
                              xml_attribute("default", parameter.default_value));
  if (parameter.type != Type::kSelect) return xml + "/>\n    </parameter>\n";
  xml += ">\n";
  for (const std::string_view choice : base::split(parameter.choices, " ")) {
    xml += base::cat("        <option", xml_attribute("value", choice), "/>\n");
  }
  return xml + "      </content>\n    </parameter>\n";
}

}  // namespace

std::string metadata_of(const Agent& agent) {
  std::string xml =
      base::cat("<?xml version=\"1.0\"?>\n", kDocumentType, "<resource-agent",
                xml_attribute("name", agent.name), " version=\"1.0\">\n  <version>1.1</version>\n",
                descriptions("  ", agent.summary, agent.description), "  <parameters>\n");
  for (const Parameter& parameter : agent.parameters) xml += parameter_element(parameter);
  xml += "  </parameters>\n  <actions>\n";
  for (const Action& action : agent.actions) {
    xml += base::cat(
        "    <action", xml_attribute("name", action.name), xml_attribute("timeout", action.timeout),
        xml_attribute("interval", action.interval), xml_attribute("depth", action.depth),
        xml_attribute("role", action.role), "/>\n");
  }
  return xml + "    <action name=\"meta-data\" timeout=\"5s\"/>\n  </actions>\n</resource-agent>\n";
}

}  // namespace systole::native
