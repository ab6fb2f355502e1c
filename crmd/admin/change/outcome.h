#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "crmd/admin/change/own_actions.h"
#include "crmd/prediction/prediction.h"
#include "lib/xml/element.h"

namespace systole::crmd::change {

/// A resource operation that ended after the commit.
struct Operation {
  std::string resource;
  std::string node;
  std::string name;  ///< "start"
  bool failed = false;
  std::string exit_reason{};
  bool began_before_commit = false;

  std::string configured_id() const { return resource.substr(0, resource.find(':')); }
  /// "start of web on node1 failed: no such file"
  std::string text() const;
};

/// Finds the operations that appear in successive states of the CIB. The CIB keeps only the last
/// one for each resource and node, so a stop that a start follows at once can be missed.
class OperationLog {
 public:
  /// `cib` is the state at the commit.
  explicit OperationLog(xml::Element cib);

  /// Returns the operations that are new in `cib`, without successful monitors and probes.
  std::vector<Operation> update(xml::Element cib);

  const std::vector<Operation>& all() const { return operations_; }
  /// The operations that were in flight in the last state, by their transition keys.
  const std::map<std::string, Operation>& pending() const { return pending_; }

 private:
  void read(xml::Element entry, std::string_view resource, std::string_view node);

  std::set<std::string> seen_;
  std::map<std::string, Operation> pending_;
  std::map<std::string, Operation> pending_at_commit_;
  std::vector<Operation> operations_;
};

/// Sentences that say how the settled cluster `actual`, and the way there, differ from
/// `prediction`. Empty if the prediction was true. `edited` has the objects that the change
/// touches. The `unrelated` resources are not compared.
std::vector<std::string> find_differences(const prediction::Prediction& prediction,
                                          const policy::view::View& actual,
                                          const std::vector<Operation>& operations,
                                          const ResourceIds& edited = {},
                                          const ResourceIds& unrelated = {});

}  // namespace systole::crmd::change
