#pragma once

#include <set>

#include "crmd/admin/services/service.h"
#include "crmd/admin/services/words.h"

/// Translates between a Service and its Words. These functions use nothing but their arguments.
namespace systole::crmd::services {

struct Description {
  Words words;  ///< with masks in the place of secrets
  /// The ids of the members that the words describe. The others stay as they are in every change.
  std::set<std::string> described;
};

Description describe(const Service& service);

/// `present` with the members and relations that `words` state, as for the services file.
base::Result<Service> as_described(const Service& present, const Words& words);

/// The result of `service add`. Errors: kExists if `present` has other members.
base::Result<Service> as_added(const Service& present, const Words& words);

/// The result of `service change`. `removed` has ids, addresses, units and other values of words.
base::Result<Service> as_changed(const Service& present, const Words& added,
                                 const std::vector<std::string>& removed);

}  // namespace systole::crmd::services
