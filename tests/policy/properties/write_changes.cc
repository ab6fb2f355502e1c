#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <string>

#include "lib/base/strings.h"
#include "tests/policy/properties/cluster_generator.h"
#include "tests/policy/properties/everyday.h"

namespace systole::properties {

namespace {

/// Carries out plans until one is empty. Returns false if none is.
bool settle(TestCluster& cluster) {
  constexpr int kMostPlans = 6;
  for (int i = 0; i < kMostPlans; ++i) {
    const Planned planned = cluster.plan();
    const bool idle = std::ranges::all_of(planned.plan.graph.synapses, [](const auto& synapse) {
      return synapse.action.kind == model::GraphActionKind::kPseudo;
    });
    if (idle) return true;
    if (!cluster.carry_out(planned.plan)) return false;
  }
  return false;
}

bool save(const std::string& path, const std::string& text) {
  std::ofstream file(path);
  file << text << std::flush;
  return file.good();
}

/// Writes the case of `seed` to SEED-before.xml and SEED.xml, and prints the seed and the change.
bool write_case(std::uint64_t seed, const std::string& folder) {
  Dice dice(seed);
  while (true) {
    TestCluster cluster(generate_cluster(dice, Situation::kCold).cib);
    add_everyday_settings(dice, cluster);
    if (!settle(cluster)) continue;
    cluster.root().set_attribute("execution-date", base::cat(cluster.now() + 1));
    const std::string before = cluster.text();
    const std::string change = make_everyday_change(dice, cluster);
    if (change.empty()) continue;
    std::puts(base::cat(seed, " ", change).c_str());
    return save(base::cat(folder, "/", seed, "-before.xml"), before) &&
           save(base::cat(folder, "/", seed, ".xml"), cluster.text());
  }
}

}  // namespace

}  // namespace systole::properties

/// Writes the inputs of the differential test (differential.py): random clusters that have settled
/// and then had one everyday change. A seed gives the same case each time.
int main(int argc, char** argv) {
  using systole::base::parse_integer;
  const auto first = argc == 4 ? parse_integer<std::uint64_t>(argv[2]) : std::nullopt;
  const auto count = argc == 4 ? parse_integer<std::uint64_t>(argv[3]) : std::nullopt;
  if (!first || !count) {
    std::fputs("usage: policy_changes FOLDER FIRST_SEED COUNT\n", stderr);
    return 2;
  }
  for (std::uint64_t seed = *first; seed < *first + *count; ++seed) {
    if (systole::properties::write_case(seed, argv[1])) continue;
    std::fprintf(stderr, "policy_changes: cannot write to %s\n", argv[1]);
    return 1;
  }
  return 0;
}
