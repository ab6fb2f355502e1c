#pragma once

#include <string>
#include <vector>

#include "lib/model/fence_test.h"
#include "lib/xml/document.h"

/// The XML of a fence test, between a fencer and its clients and among fencers.
namespace systole::client {

namespace fencer_wire {
/// The request, the name of its input, and the name of the result in the reply.
inline constexpr const char* kFenceTest = "st_fence_test";
inline constexpr const char* kNotifyFenceTest = "st_notify_fence_test";
}  // namespace fencer_wire

void write_fence_test_targets(xml::Element parent, const std::vector<std::string>& targets);
std::vector<std::string> read_fence_test_targets(xml::Element parent);

/// A result that a later release has added is read as kSkipped.
void write_fence_paths(xml::Element parent, const std::vector<model::FencePath>& paths);
std::vector<model::FencePath> read_fence_paths(xml::Element parent);

/// Appends the test to `parent`, and reads it from there. The id is empty if there is none.
void write_fence_test(xml::Element parent, const model::FenceTest& test);
model::FenceTest read_fence_test(xml::Element parent);

}  // namespace systole::client
