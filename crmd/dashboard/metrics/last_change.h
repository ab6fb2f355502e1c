#pragma once

#include <mutex>
#include <string>

#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::crmd::dashboard {

/// The series ha_cluster_pacemaker_config_last_change. A copy of the CIB that follows patches is
/// not enough for it, because a patch carries the cib-last-written of the change before it. Any
/// thread may call any function.
class LastChange {
 public:
  /// Takes the root of the newest copy.
  void follow(xml::Element cib);

  /// Asks the controller for the time, once for each configuration. It blocks. The time of the copy
  /// stays if no controller runs or if it has another configuration, as for a saved CIB.
  base::Result<void> confirm();

  std::string text() const;

 private:
  mutable std::mutex mutex_;
  std::string version_;    ///< of the copy's configuration
  std::string in_copy_;    ///< its cib-last-written
  std::string confirmed_;  ///< the controller's for that version; empty until it has answered
};

}  // namespace systole::crmd::dashboard
