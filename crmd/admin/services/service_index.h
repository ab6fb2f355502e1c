#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "crmd/admin/services/service.h"
#include "lib/xml/document.h"

namespace systole::crmd::services {

/// Finds the parts of each service without searching the configuration. The functions that read and
/// write a service search all that they are given, so work on many services would take quadratic
/// time. The index therefore gives them an excerpt with one service.
///
/// While the index is in use, only edit() may change the configuration.
class ServiceIndex {
 public:
  using Edit = std::function<base::Result<void>(xml::Element configuration)>;

  explicit ServiceIndex(xml::Element configuration);

  bool has_resource(const std::string& id) const { return top_level_ids_.contains(id); }

  /// The same as read_service().
  base::Result<Service> read(const std::string& name) const;

  /// A `<cib>` with the properties, the nodes and the templates, the resources of the service, and
  /// the constraints that place or order these. It also has the resources `related`, and all
  /// constraints on which they depend.
  xml::Document excerpt(const std::string& name,
                        const std::vector<std::string>& related = {}) const;

  /// Runs `change` on an excerpt, and writes the service's own resources and constraints back. New
  /// ids must begin with the name of the service or with the id of one of its resources.
  base::Result<void> edit(const std::string& name, const std::vector<std::string>& related,
                          const Edit& change);

 private:
  using Elements = std::vector<xml::Element>;

  void add_to_index(xml::Element part);
  void remove_from_index(xml::Element part);
  Elements own_parts(const std::string& name) const;
  Elements other_parts(const std::vector<std::string>& related, const Elements& own) const;
  xml::Document copy_parts(const Elements& own, const Elements& others) const;
  void reserve_ids(const std::string& name, xml::Element cib) const;

  xml::Element configuration_;
  Elements templates_;
  std::map<std::string, xml::Element> top_levels_;              ///< by id
  std::map<std::string, std::string> top_level_ids_;            ///< by the id of any resource
  std::map<std::string, std::vector<std::string>> companions_;  ///< their ids, by service
  std::map<std::string, Elements> constraints_;  ///< by the resource that they place or order
  std::multiset<std::string> ids_;               ///< of the whole document
};

/// The resource that a constraint places or orders; empty if the constraint has sets or a pattern.
std::string dependent_of(xml::Element constraint);

}  // namespace systole::crmd::services
