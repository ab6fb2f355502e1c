#pragma once

#include <functional>
#include <optional>
#include <string>

#include "crmd/admin/change/application.h"
#include "crmd/admin/mirrors/departure.h"
#include "crmd/admin/services/edit_review.h"
#include "crmd/admin/services/service.h"

namespace systole::crmd::services {

/// Takes a service out of the cluster, and leaves its current data on one node. The functions are
/// called in the order in which they stand here.
class WayBack {
 public:
  WayBack(change::Application& application, Service service, machines::Machine& node);

  mirrors::Departure& departure() { return departure_; }

  /// Stops the programs, but keeps the file systems mounted on the node, or mounts them there. The
  /// status shows the service as down.
  change::ChangeRequest pausing() const;
  /// Errors: kBusy if the cluster has not done that.
  base::Result<void> copy_data(machines::Runner& runner);
  /// Lets the cluster run the programs again, after a failure of copy_data().
  void resume();
  base::Result<void> stop_service();
  base::Result<void> put_copies_in_place();
  /// `further` may edit the configuration in the same commit.
  base::Result<void> delete_service(const std::function<void(xml::Element)>& further = {});

 private:
  base::Result<void> commit(const change::ChangeRequest& request);

  change::Application& application_;
  Service service_;
  machines::Machine& node_;
  mirrors::Departure departure_;
};

/// `systole service remove --keep-on NODE`. Returns the exit code.
base::Result<int> make_plain_service(cli::Call& call, change::Application& application,
                                     const std::string& name, const std::string& node);

/// Objects to a change that deletes the mount of a mirror, because its directory would be empty.
void object_to_emptied_directories(change::Preview& preview);

}  // namespace systole::crmd::services
