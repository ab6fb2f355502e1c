#include "fencing/shell/metadata.h"

#include "lib/base/strings.h"
#include "lib/ocf/fence_parameters.h"
#include "lib/xml/document.h"

namespace systole::fencing {
namespace {

using base::cat;
using xml::Element;

void add(Element parameters, const ocf::ClusterOption& parameter) {
  Element element = parameters.append("parameter");
  element.set_attribute("name", parameter.name);
  Element longdesc = element.append("longdesc");
  longdesc.set_attribute("lang", "en");
  longdesc.set_text(parameter.detail);
  Element shortdesc = element.append("shortdesc");
  shortdesc.set_attribute("lang", "en");
  shortdesc.set_text(cat(parameter.advanced ? "Advanced use only: " : "", parameter.summary));
  Element content = element.append("content");
  content.set_attribute("type", parameter.type);
  content.set_attribute("default", parameter.default_value.value_or(""));
}

}  // namespace

std::string device_parameters_metadata() {
  xml::Document document = xml::Document::create("resource-agent");
  Element root = document.root();
  root.set_attribute("name", "pacemaker-fenced");
  root.set_attribute("version", "2.1.5");
  root.append("version").set_text("1.1");
  Element longdesc = root.append("longdesc");
  longdesc.set_attribute("lang", "en");
  longdesc.set_text(
      "Instance attributes that every resource of class \"stonith\" takes, used by "
      "the fencer");
  Element shortdesc = root.append("shortdesc");
  shortdesc.set_attribute("lang", "en");
  shortdesc.set_text("Instance attributes available for all \"stonith\"-class resources");
  Element parameters = root.append("parameters");
  for (const ocf::ClusterOption& parameter : ocf::fence_parameters()) add(parameters, parameter);
  return cat("<?xml version=\"1.0\"?>\n", document.indented());
}

}  // namespace systole::fencing
