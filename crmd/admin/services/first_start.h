#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/change/temporary.h"
#include "crmd/admin/services/following.h"
#include "crmd/admin/services/way_back.h"
#include "crmd/admin/services/writing.h"

namespace systole::crmd::services {

/// The node on which the programs of a service run before the cluster takes them over. If several
/// run them, it is this node. Empty if that is unknown.
std::string find_running_node(const Service& service, Nodes& nodes);

/// The first start of the new services of one change. Each starts on the node that ran it, because
/// only there it is known to work. If the only new service fails to start, the change is taken
/// back.
class FirstStarts {
 public:
  FirstStarts(const facts::Source& source, EditReview& review) : source_(source), review_(review) {}

  /// Is called for each difference, after its members are complete.
  void add(const Difference& difference);

  /// Adds the temporary constraints for the services that `written` has just created.
  base::Result<void> steer(xml::Element configuration,
                           const std::vector<Difference>& written) const;
  /// They are no part of the plan, whose id must not depend on their expiry.
  static void hide_constraints(change::Preview& preview);

  /// Adds the guardians of these constraints, and the way back.
  void add_steps(change::Plan& plan, change::Application& application);
  /// Is called when the change has been carried out.
  base::Result<void> finish(change::Application& application, const Following& following);

 private:
  void show_errors(change::Application& application) const;
  base::Result<void> take_back(change::Application& application, const Following& following);

  const facts::Source& source_;
  EditReview& review_;
  std::vector<Service> added_;
  bool changes_others_ = false;
  std::map<std::string, std::string> nodes_;           ///< by service
  std::map<std::string, change::Guardian> guardians_;  ///< by resource
  std::optional<WayBack> way_back_;                    ///< only if the change can be taken back
  bool has_failed_ = false;
};

}  // namespace systole::crmd::services
