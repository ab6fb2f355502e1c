#include "lib/cib/fence_devices.h"

#include <set>
#include <string_view>

#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/xml/write.h"

namespace systole::cib {
namespace {

using TemplateIds = std::set<std::string_view>;

void append_devices(xml::Element parent, const TemplateIds& templates, std::string& out) {
  for (const xml::Element child : parent.children()) {
    if (child.is("group") || child.is("clone")) append_devices(child, templates, out);
    const std::string_view from = child.attribute_or("template", "");
    if (child.attribute("class") != "stonith" && !templates.contains(from)) continue;
    out += base::cat(child.id(), " ", child.attribute_or("type", ""), " ", from);
    for (const xml::Element set : child.children("instance_attributes")) xml::write(set, out, {});
  }
}

}  // namespace

std::string fence_devices_digest(xml::Element root) {
  const xml::Element configuration = root.first_child("configuration");
  const xml::Element resources =
      configuration ? configuration.first_child("resources") : configuration;
  std::string text;
  if (resources) {
    TemplateIds templates;
    for (const xml::Element each : resources.children("template")) {
      if (each.attribute("class") == "stonith") templates.insert(each.id());
    }
    append_devices(resources, templates, text);
  }
  return base::md5_hex(text);
}

}  // namespace systole::cib
