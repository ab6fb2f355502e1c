#pragma once

#include "crmd/admin/fences/ask_fencer.h"
#include "crmd/admin/fences/node_fencer.h"
#include "crmd/facts/replaceable.h"

namespace systole::crmd::fences {

/// This node's fencer, as the commands that change machines use it.
class Fencer : public facts::Replaceable<Fencer> {
 public:
  virtual base::Result<model::FenceTest> test(const std::vector<std::string>& targets,
                                              std::chrono::seconds timeout) {
    return ask_fencer(targets, timeout);
  }
  virtual base::Result<void> confirm(const std::string& node) { return confirm_off(node); }
};

}  // namespace systole::crmd::fences
