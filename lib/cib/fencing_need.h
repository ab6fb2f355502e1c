#pragma once

#include <cstdint>

#include "lib/xml/element.h"

namespace systole::cib {

enum class FencingNeed : std::uint8_t {
  kNever,
  kDependsOnRule,  ///< only the planner evaluates rules, so each caller assumes its safe answer
  kAlways,
};

/// Whether the cluster fences a lost node before it starts the primitive elsewhere, if fencing is
/// enabled. This is the planner's answer for those who have no plan. The interlock has its own.
FencingNeed fencing_need(xml::Element configuration, xml::Element primitive);

}  // namespace systole::cib
