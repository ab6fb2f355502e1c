#include "lib/client/fence_test_message.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::client {
namespace {

template <typename Enum, std::size_t kCount>
Enum enumerator_named(const std::array<std::string_view, kCount>& names, std::string_view name,
                      Enum fallback) {
  const auto found = std::find(names.begin(), names.end(), name);
  return found == names.end() ? fallback : static_cast<Enum>(found - names.begin());
}

std::string test_text(xml::Element element, std::string_view name) {
  return std::string(element.attribute_or(name, ""));
}

}  // namespace

void write_fence_test_targets(xml::Element parent, const std::vector<std::string>& targets) {
  for (const std::string& target : targets) parent.append("target").set_attribute("name", target);
}

std::vector<std::string> read_fence_test_targets(xml::Element parent) {
  std::vector<std::string> targets;
  for (const xml::Element target : parent.children("target")) {
    targets.push_back(test_text(target, "name"));
  }
  return targets;
}

void write_fence_paths(xml::Element parent, const std::vector<model::FencePath>& paths) {
  for (const model::FencePath& path : paths) {
    xml::Element element = parent.append("path");
    element.set_attribute("target", path.target);
    element.set_attribute("executor", path.executor);
    element.set_attribute("device", path.device);
    element.set_attribute("result", path.result_name());
    element.set_attribute("ms", base::cat(path.duration.count()));
    element.set_attribute("reason", path.reason);
  }
}

std::vector<model::FencePath> read_fence_paths(xml::Element parent) {
  using Path = model::FencePath;
  std::vector<Path> paths;
  for (const xml::Element element : parent.children("path")) {
    const auto ms = base::parse_integer<std::uint32_t>(element.attribute_or("ms", ""));
    paths.push_back({.target = test_text(element, "target"),
                     .executor = test_text(element, "executor"),
                     .device = test_text(element, "device"),
                     .result = enumerator_named(Path::kResultNames, test_text(element, "result"),
                                                Path::Result::kSkipped),
                     .duration = std::chrono::milliseconds(ms.value_or(0)),
                     .reason = test_text(element, "reason")});
  }
  return paths;
}

void write_fence_test(xml::Element parent, const model::FenceTest& test) {
  xml::Element root = parent.append(fencer_wire::kFenceTest);
  root.set_attribute("id", test.id);
  root.set_attribute("origin", test.origin);
  root.set_attribute("time", base::cat(test.time_ms));
  for (const model::FenceTestTarget& target : test.targets) {
    xml::Element element = root.append("target");
    element.set_attribute("name", target.name);
    element.set_attribute("verdict", target.verdict_name());
    write_fence_paths(element, target.paths);
  }
  for (const model::AbsentTester& absent : test.absent) {
    xml::Element element = root.append("absent");
    element.set_attribute("node", absent.node);
    element.set_attribute("reason", absent.reason_name());
  }
}

model::FenceTest read_fence_test(xml::Element parent) {
  using Target = model::FenceTestTarget;
  using Absent = model::AbsentTester;
  model::FenceTest test;
  const xml::Element root = parent.first_child(fencer_wire::kFenceTest);
  if (!root) return test;
  test.id = root.id();
  test.origin = test_text(root, "origin");
  test.time_ms = base::parse_integer<std::int64_t>(root.attribute_or("time", "")).value_or(0);
  for (const xml::Element element : root.children("target")) {
    test.targets.push_back({test_text(element, "name"),
                            enumerator_named(Target::kVerdictNames, test_text(element, "verdict"),
                                             Target::Verdict::kUnknown),
                            read_fence_paths(element)});
  }
  for (const xml::Element element : root.children("absent")) {
    test.absent.push_back({test_text(element, "node"),
                           enumerator_named(Absent::kReasonNames, test_text(element, "reason"),
                                            Absent::Reason::kNoAnswer)});
  }
  return test;
}

}  // namespace systole::client
