#include "lib/cib/earlier_grammar.h"

#include <string_view>

#include "lib/cib/upgrade/tree.h"
#include "lib/xml/xpath.h"

namespace systole::cib {
namespace {

constexpr std::string_view kSchema4 = "pacemaker-4.0";

bool fits_schema(const xml::Document& cib, const Schemas& schemas, std::string_view name) {
  const auto violations = schemas.validate_as(cib, name);
  return violations && violations->empty();
}

}  // namespace

bool names_schema_4(xml::Element root) {
  return root.attribute("validate-with") == kSchema4;
}

// That grammar allowed only what pacemaker-3.9 allows too. It refused all references and the moon
// in a duration, and it accepted the four settings below.
bool fits_earlier_grammar(const xml::Document& cib, const Schemas& schemas) {
  if (!names_schema_4(cib.root()) || !fits_schema(cib, schemas, "pacemaker-3.9")) return false;
  const auto refused =
      xml::xpath(cib.root(), "/cib/configuration//*[@id-ref or self::duration[@moon]]");
  if (!refused || !refused->empty()) return false;
  const xml::Document copy = cib.clone();
  for (xml::Element pair : all_named(copy.root(), "nvpair")) {
    const auto name = pair.attribute("name");
    if (name == "restart-type" || name == "can_fail" || name == "role_after_failure" ||
        name == "stonith-action") {
      pair.set_attribute("name", "accepted");
    }
  }
  return fits_schema(copy, schemas, kSchema4);
}

}  // namespace systole::cib
