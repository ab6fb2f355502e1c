#pragma once

#include <optional>
#include <string>

#include "crmd/admin/services/edit_review.h"
#include "crmd/admin/services/writing.h"

namespace systole::crmd::services {

/// What a new service means for the changes that follow between the nodes (decision 0088).
///
/// The first service of a cluster turns them on, and its node becomes the model for the others. A
/// cluster that has services already may come from an earlier release or from Pacemaker, and its
/// nodes may differ on purpose. It keeps its setting.
class Following {
 public:
  /// Is called for each difference, with the configuration before the change.
  void add(xml::Element configuration, const Difference& difference, EditReview& review);
  /// Is called after the other edits, which may have set the property too.
  void edit(xml::Element configuration);
  /// Undoes edit(), so that the next attempt counts as the first service again.
  void take_back(xml::Element configuration) const;
  /// Announces the alignment, and adds its steps after the commit.
  void add_steps(change::Plan& plan, EditReview& review) const;

 private:
  std::optional<std::string> model_;  ///< a node; empty for this one
  bool is_first_ = false;
  bool sets_property_ = false;
  bool changes_jobs_ = false;
};

}  // namespace systole::crmd::services
