#pragma once

#include <map>
#include <vector>

#include "crmd/admin/cli/check/facts.h"

namespace systole::crmd::check_command {

/// What each configured resource needs before it starts, and on the same node.
class Dependencies {
 public:
  using Config = const model::ResourceConfig*;

  struct Need {
    Config resource = nullptr;
    bool promoted = false;  ///< its promotion, or its promoted instance
  };

  /// `facts` must outlive this.
  explicit Dependencies(const Facts& facts);

  /// What mandatory orders and groups put directly before `resource` or one of its parents.
  std::vector<Need> predecessors(Config resource) const { return inherited(orders_, resource); }

  /// Whether `resource` starts only after the promotion of `primitive`, directly or through others.
  bool starts_after_promotion(Config resource, Config primitive) const {
    return reaches(orders_, resource, primitive);
  }
  /// Whether `resource` runs only with the promoted instance of `primitive`, in the same sense.
  bool runs_with_promoted(Config resource, Config primitive) const {
    return reaches(colocations_, resource, primitive);
  }

  /// The outermost group, clone or bundle around `resource`, or the resource itself.
  Config outermost(Config resource) const;

 private:
  using Edges = std::map<Config, std::vector<Need>>;

  Config parent_of(Config resource) const;
  void add_groups();
  void add_order(const model::OrderConstraint& order);
  std::vector<Config> resolve(const std::vector<model::Text>& ids) const;
  std::vector<Need> inherited(const Edges& edges, Config resource) const;
  bool reaches(const Edges& edges, Config resource, Config primitive) const;

  const policy::Status& status_;
  Edges orders_;
  Edges colocations_;
};

}  // namespace systole::crmd::check_command
