// Nothing is started or promoted beside an instance that may still run or be promoted.
//
// This tries every combination of a resource, a node, a configuration and a history of failures.
// Unlike policy_properties, it does not believe the planner's own reading of the history.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/document.h"
#include "policy/plan.h"
#include "tests/policy/properties/order.h"
#include "tests/policy/properties/takeover/settings.h"

namespace systole::properties::takeover {
namespace {

using model::GraphAction;

constexpr std::int64_t kNow = 1'700'000'000;

bool runs_agent(const GraphAction& action, std::string_view resource, std::string_view operation,
                std::string_view node) {
  return action.kind == model::GraphActionKind::kResource && action.operation == operation &&
         action.node == node && action.resource->id.substr(0, resource.size()) == resource;
}

bool fences(const GraphAction& action, std::string_view node) {
  return action.kind == model::GraphActionKind::kFence && action.node == node;
}

/// Whether "db" is sure not to run on `node` afterwards, or not to be promoted there.
bool ends_instance(const Setting& setting, const GraphAction& action, std::string_view node) {
  if (runs_agent(action, "db", "stop", node) || fences(action, node)) return true;
  if (runs_agent(action, "db", "demote", node) && setting.shape.is_promotable) return true;
  // The controller plans again if a probe finds the resource.
  if (runs_agent(action, "db", "monitor", node) && action.key.ends_with("_0")) return true;
  return node == "old" && setting.place.kind == Place::Kind::kGuest &&
         (runs_agent(action, "vm", "stop", "host") || fences(action, "host"));
}

/// The nodes whose instances must end before another node takes over.
std::vector<std::string_view> holders_of(const Setting& setting) {
  std::vector<std::string_view> nodes;
  const auto add = [&](std::string_view node, const Life& life) {
    if (setting.shape.is_promotable ? life.may_be_promoted() : life.may_run())
      nodes.push_back(node);
  };
  add("old", setting.past.on_old);
  add("new", setting.past.on_new);
  add("host", setting.past.on_host);
  return nodes;
}

enum class Verdict : std::uint8_t { kNoTakeover, kSafe, kUnsafe };

Verdict judge(const Setting& setting) {
  const xml::Document cib = xml::Document::parse(setting.cib()).value();
  const model::Snapshot snapshot = cib_model::read_snapshot(cib.root(), {.now = kNow}).value();
  const policy::Plan plan = policy::plan(snapshot);
  Order order(plan.graph);
  const auto id_of = [](const model::Synapse& it) { return policy::ActionId(it.action.id - 1); };
  const std::string_view takes_over = setting.shape.is_promotable ? "promote" : "start";
  Verdict verdict = Verdict::kNoTakeover;
  for (const model::Synapse& then : plan.graph.synapses) {
    if (!runs_agent(then.action, "db", takes_over, then.action.node) ||
        !order.is_reached(id_of(then)))
      continue;
    for (const std::string_view node : holders_of(setting)) {
      const auto ends_it_first = [&](const model::Synapse& first) {
        return ends_instance(setting, first.action, node) &&
               order.is_before(id_of(first), id_of(then));
      };
      if (node == then.action.node) continue;
      if (std::ranges::none_of(plan.graph.synapses, ends_it_first)) return Verdict::kUnsafe;
      verdict = Verdict::kSafe;
    }
  }
  return verdict;
}

template <typename Visit>
void for_each_setting(const Shape& shape, Visit visit) {
  for (const Past& past : all_pasts(shape)) {
    for (const Place& place : all_places()) {
      for (const Choice& choice : all_choices()) {
        for (const bool is_banned : {false, true}) {
          const Setting setting{past, shape, place, choice, is_banned};
          if (setting.is_possible()) visit(setting);
        }
      }
    }
  }
}

int run(std::string_view option, std::size_t value) {
  std::size_t number = 0;
  std::size_t tried = 0;
  std::size_t safe = 0;
  std::size_t unsafe = 0;
  for (const Shape& shape : all_shapes()) {
    for_each_setting(shape, [&](const Setting& setting) {
      ++number;
      if (option == "--show") {
        if (number == value) std::puts(setting.cib().c_str());
        return;
      }
      if (number % value != 0) return;
      ++tried;
      const Verdict verdict = judge(setting);
      if (verdict == Verdict::kSafe) ++safe;
      if (verdict != Verdict::kUnsafe) return;
      ++unsafe;
      std::printf("%zu: %s\n", number, setting.name().c_str());
    });
  }
  if (option == "--show") return value <= number ? 0 : 2;
  std::printf("%zu of %zu cases tried: %zu safe takeovers, %zu unsafe ones\n", tried, number, safe,
              unsafe);
  return safe > 0 && unsafe == 0 ? 0 : 1;
}

}  // namespace
}  // namespace systole::properties::takeover

int main(int argc, char** argv) {
  const std::string_view option = argc > 1 ? argv[1] : "--every";
  const auto value = systole::base::parse_integer<std::size_t>(argc > 2 ? argv[2] : "1");
  if ((argc != 1 && argc != 3) || (option != "--every" && option != "--show") || !value ||
      *value == 0) {
    std::fputs(
        "usage: policy_takeovers [--every N]   try each Nth case\n"
        "       policy_takeovers --show N      print the CIB of case N\n",
        stderr);
    return 2;
  }
  return systole::properties::takeover::run(option, *value);
}
