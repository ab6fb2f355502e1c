#pragma once

#include <vector>

#include "crmd/admin/services/edit_review.h"
#include "crmd/admin/services/first_start.h"
#include "crmd/admin/services/following.h"
#include "crmd/admin/services/metadata_cache.h"
#include "crmd/admin/services/writing.h"

namespace systole::crmd::services {

/// Brings services from their present values to the wanted ones, for the commands and for the file.
class ServiceChange {
 public:
  using Edit = std::function<base::Result<void>(xml::Element)>;

  ServiceChange(cli::Call& call, const facts::Source& source)
      : source_(source),
        review_(call, source, Reach::kAllNodes),
        first_starts_(source, review_),
        is_asked_(!call.has(change::kYes)) {}

  /// Reads the agents' metadata and asks the nodes, but changes nothing. `configuration` is the one
  /// from which Difference::before was read.
  base::Result<void> add(xml::Element configuration, Difference difference);
  /// An edit that is made before the services are written.
  void begin_with(Edit edit) { first_edit_ = std::move(edit); }
  /// An edit that is made after the services are written.
  void end_with(Edit edit) { last_edit_ = std::move(edit); }

  /// The plan refers to this object. Its steps are complete only in apply().
  base::Result<change::Plan> plan();
  /// Shows the plan, asks, does the work and commits. Returns the exit code.
  base::Result<int> apply(change::Application& application);

  EditReview& review() { return review_; }

 private:
  base::Result<void> review_services(change::Preview& preview);

  const facts::Source& source_;
  EditReview review_;
  FirstStarts first_starts_;
  Following following_;
  MetadataCache metadata_;
  bool is_asked_;  ///< a person confirms the plan
  std::vector<Difference> differences_;
  std::vector<std::string> early_stops_;  ///< see stopping.h
  Edit first_edit_;
  Edit last_edit_;
};

/// Removes the start conditions of the units that have ceased to be resources since the
/// configuration `before`. It may fail, because each controller also lifts them.
void remove_unused_conditions(const facts::Source& source, xml::Element before, EditReview& review);

}  // namespace systole::crmd::services
