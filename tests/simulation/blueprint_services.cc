#include "tests/simulation/blueprint_services.h"

#include "lib/base/strings.h"
#include "tests/simulation/blueprint_xml.h"

namespace systole::simulation {
namespace {

void add_members(Random& random, Blueprint::Resource& group) {
  group.kind = Blueprint::Kind::kGroup;
  if (group.primitives.front() == group.id) group.primitives = {group.id + "a"};
  group.has_address = random.chance(70);
  group.has_check = random.chance(50);
  if (group.has_address) group.primitives.insert(group.primitives.begin(), group.id + "ip");
  if (group.has_check) group.primitives.push_back(group.id + "check");
}

}  // namespace

void add_service_traits(Random& random, Blueprint& blueprint) {
  using base::cat;
  // These dimensions have made their plans for the members that there are.
  if (blueprint.has(Dimension::kResourceChanges) || blueprint.has(Dimension::kUtilization)) return;
  std::vector<std::string> earlier;
  for (Blueprint::Resource& resource : blueprint.resources) {
    if (resource.is_clone() || resource.migrates || resource.runs_guest) continue;
    if (random.chance(60)) add_members(random, resource);
    resource.stateless = random.chance(20);
    if (random.chance(40)) {
      const std::string node = cat("node", 1 + random.next() % blueprint.nodes);
      resource.wishes +=
          location_xml(resource.id + "-prefers", resource, node, random.chance(50) ? "50" : "3000");
    }
    if (!earlier.empty() && random.chance(25)) {
      const std::string other = random.one_of(earlier);
      resource.wishes +=
          cat("<rsc_colocation id=\"", resource.id, "-wish\" rsc=\"", resource.id, "\" with-rsc=\"",
              other, "\" score=\"", random.chance(70) ? "-" : "", "5000\"/>");
    }
    earlier.push_back(resource.id);
  }
}

}  // namespace systole::simulation
