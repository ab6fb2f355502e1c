#pragma once

#include <map>
#include <string>

#include "lib/base/result.h"
#include "lib/cib/access.h"
#include "lib/history/event.h"

namespace systole::history {

/// Applies the CIB's access control to the history, for one user whom it restricts.
///
/// The rules of today decide. They cannot be evaluated for something that no longer exists, so
/// that is shown only to users who may read the whole CIB and have no rule that denies.
class AccessFilter {
 public:
  /// `cib` is the root of the current CIB and must outlive the filter.
  AccessFilter(cib::Subject subject, xml::Element cib);

  /// Whether the user may read any part of the CIB.
  bool allows_anything() const { return allows_anything_; }

  /// Whether no part of the configuration is hidden from the user.
  bool sees_all_configuration() const { return sees_all_configuration_; }

  /// Removes the parts of `event` that the user may not see. False if nothing of it may be shown.
  bool filter(Event& event) const;

  /// The part of a past CIB that the user may see; kPermission if there is none.
  base::Result<std::string> filter_state(xml::Element past) const;

 private:
  struct Visitor;

  void survey(xml::Element element, cib::Access inherited);
  bool sees_node(const std::string& name) const;
  bool sees_resource(const std::string& id) const;
  bool sees_hunk(const DiffHunk& hunk) const;

  cib::Subject subject_;
  xml::Element cib_;
  cib::Permissions permissions_;
  bool allows_anything_ = false;
  bool sees_everything_ = false;
  bool sees_all_configuration_ = false;
  std::map<std::string, bool, std::less<>> nodes_;      ///< by name: whether it is visible
  std::map<std::string, bool, std::less<>> resources_;  ///< by id
};

}  // namespace systole::history
