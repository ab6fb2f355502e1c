#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "policy/explain/explanation.h"

namespace systole::policy::explain {

/// One change that brings a resource nearer to a node.
struct Remedy {
  enum class Kind : std::uint8_t {
    kReadyNode,    ///< the node must leave its state
    kNameNode,     ///< a location constraint must name the node, because the cluster is opt-in
    kRemoveBan,    ///< `contribution` must go
    kRemoveRival,  ///< `contribution` gives another node INFINITY and must go
    kRaiseScore,   ///< by `amount`
  };
  Kind kind = Kind::kRaiseScore;
  RscId resource;  ///< the resource to change, which need not be the one that was asked about
  NodeId node;
  Contribution contribution = {};
  base::Score amount = {};
};

/// A resource that is elsewhere after the changes.
struct Displacement {
  std::string resource;
  std::string from;  ///< empty: nowhere
  std::string to;
};

/// What must change for a resource to be placed on a node.
struct Advice {
  enum class Check : std::uint8_t {
    kConfirmed,  ///< a plan with all steps places it there
    kRefuted,    ///< no changes were found that suffice, and there are no steps
    /// The last step is one that no plan can try, or the Adviser has used up its plans. The steps
    /// are needed, but more may be, and none of them names a score.
    kUnchecked,
  };
  struct Step {
    std::string resource;  ///< empty for a change of the node
    std::string text;
  };
  Check check = Check::kUnchecked;
  std::vector<Step> steps;
  /// The resource that decides the node, if this one must run with it.
  std::string leader;
  std::vector<Displacement> others;  ///< for kConfirmed
};

/// Finds advice by trial: it makes a change in a copy of the snapshot, plans, and goes on with
/// whatever then keeps the resource from the node.
class Adviser {
 public:
  /// Puts a remedy into words. The remedy belongs to that plan, which lives only during the call.
  using Wording = std::function<std::string(const Plan&, const Remedy&)>;

  /// `plan` must have kept its reasons, and must outlive the adviser. All calls of advise()
  /// together make a bounded number of plans: the larger the cluster, the fewer.
  Adviser(const Plan& plan, Wording wording);

  /// Nothing if the resource is there already, or if no change of scores can bring it there. For an
  /// instance of an anonymous clone, any instance on the node will do.
  std::optional<Advice> advise(const Explanation& explanation, const NodeVerdict& verdict);

 private:
  class Search;

  /// Confirmed advice, which also holds for the other resources that follow the same one.
  struct Known {
    Advice advice;
    std::vector<Displacement> moved;
  };

  const Plan& plan_;
  Wording wording_;
  std::size_t plans_left_;
  std::map<std::pair<RscId, NodeId>, Known> known_;
};

}  // namespace systole::policy::explain
