#pragma once

#include <memory>
#include <string>

#include "lib/model/graph.h"
#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Makes plans and the status wrong, so that only the interlock keeps a service from running twice.
class HostilePlanner {
 public:
  explicit HostilePlanner(Installation& installation)
      : at_(installation), random_(installation.world.extra()) {}

  void begin();
  /// The DC plans once more, because a corrupted plan may have left work undone.
  void end();
  bool is_active() const { return active_; }
  /// Drops orders, stops, demotions, probes and fencings, and adds starts, promotions and
  /// migrations.
  void corrupt(const Machine& coordinator, model::TransitionGraph& graph);

 private:
  void strike();
  void request_plans();
  void erase_record();
  void drop_actions(model::TransitionGraph& graph);
  void add_operations(const Machine& coordinator, model::TransitionGraph& graph);
  void add_action(const Machine& coordinator, const std::string& id, model::Text task, Host& host,
                  std::vector<model::NameValue> attributes, model::TransitionGraph& graph);

  Installation& at_;
  Random& random_;
  std::shared_ptr<model::TextPool> texts_ = std::make_shared<model::TextPool>();
  bool active_ = false;
  // In percent; each run draws its own.
  int dropping_ = 0;
  int adding_ = 0;
  int erasing_ = 0;
};

}  // namespace systole::simulation
