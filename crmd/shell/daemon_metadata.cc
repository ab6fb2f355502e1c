#include "crmd/shell/daemon_metadata.h"

#include "lib/base/strings.h"
#include "lib/base/xml_escape.h"
#include "lib/model/properties.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kAdvancedPrefix = "*** Advanced Use Only *** ";

/// The type in the schema of OCF agents.
std::string_view ocf_type(model::PropertyType type) {
  using Type = model::PropertyType;
  switch (type) {
    case Type::kText:
      break;
    case Type::kChoice:
      return "select";
    case Type::kBoolean:
    case Type::kReplicatedBoolean:
      return "boolean";
    case Type::kDuration:
    case Type::kWatchdogTimeout:
      return "time";
    case Type::kLimit:
    case Type::kScore:
      return "integer";
    case Type::kPercentage:
      return "percentage";
  }
  return "string";
}

std::string content(const model::Property& option) {
  std::string out = base::cat("      <content type=\"", ocf_type(option.type), "\"");
  if (option.default_value) out += base::cat(" default=\"", *option.default_value, "\"");
  if (option.choices.empty()) return out + "/>\n";
  out += ">\n";
  for (const std::string_view choice : base::split(option.choices, " ")) {
    out += base::cat("        <option value=\"", choice, "\" />\n");
  }
  return out + "      </content>\n";
}

std::string parameter(const model::Property& option) {
  const std::string_view detail = option.detail.empty() ? option.summary : option.detail;
  const std::string summary =
      base::cat(option.advanced ? kAdvancedPrefix : std::string_view(), option.summary);
  std::string longer(detail);
  if (!option.choices.empty()) {
    longer += "  Allowed values:";
    std::string_view separator = " ";
    for (const std::string_view choice : base::split(option.choices, " ")) {
      longer += base::cat(separator, choice);
      separator = ", ";
    }
  }
  return base::cat("    <parameter name=\"", option.name, "\">\n      <longdesc lang=\"en\">",
                   base::escaped_xml(longer, base::XmlEscapes::kStandard),
                   "</longdesc>\n      <shortdesc lang=\"en\">",
                   base::escaped_xml(base::trim(summary), base::XmlEscapes::kStandard),
                   "</shortdesc>\n", content(option), "    </parameter>\n");
}

/// crmsh and pcs refuse a name that is not listed, so the newer spelling has an entry of its own.
std::string parameters(const model::Property& property) {
  if (property.newer_name.empty()) return parameter(property);
  const std::string detail =
      base::cat("Another name for ", property.name, ". If both are set, this one is used");
  model::Property newer = property;
  newer.name = property.newer_name;
  newer.detail = detail;
  return parameter(property) + parameter(newer);
}

}  // namespace

std::string render_metadata(const DaemonDescription& daemon) {
  std::string out =
      base::cat("<?xml version=\"1.0\"?>\n<resource-agent name=\"", daemon.program,
                "\" version=\"2.1.5\">\n  <version>1.1</version>\n  <longdesc lang=\"en\">",
                "Cluster options that concern ", daemon.subject, "</longdesc>\n",
                "  <shortdesc lang=\"en\">", daemon.title, "</shortdesc>\n  <parameters>\n");
  for (const model::Property& property : model::properties()) {
    if (daemon.lists && property.is_listed_by(*daemon.lists)) out += parameters(property);
  }
  return out + "  </parameters>\n</resource-agent>\n";
}

}  // namespace systole::crmd
