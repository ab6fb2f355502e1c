#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/change/editing.h"

/// The constraints of a service: its preferred node, and how it depends on other services.
namespace systole::crmd::services {

struct Relations {
  std::optional<std::string> prefer{};  ///< "none" removes the preference
  std::vector<std::string> with{};
  std::vector<std::string> apart_from{};
  std::vector<std::string> after{};
};

/// Only those that put_relations() has written, and that nobody has changed since.
Relations read_relations(xml::Element configuration, const std::string& service);

/// Removes those of `before` that `after` lacks.
void drop_relations(xml::Element configuration, const std::string& service, const Relations& before,
                    const Relations& after);

/// Removes the colocation and the order of `service` with `other`, whoever has written them.
base::Result<void> make_independent(xml::Element configuration, const std::string& service,
                                    const std::string& other);

/// Adds those that the service lacks.
/// Errors: kNotFound, and kUsage for a service that names itself or closes a loop.
base::Result<void> put_relations(xml::Element configuration, const std::string& service,
                                 const Relations& relations);

bool is_promotable(xml::Element resource);

/// These two keep a constraint that the two resources have already. If `other` is promotable, they
/// refer to its promoted instance.
void put_colocation(xml::Element configuration, xml::Element resource, xml::Element other,
                    std::string_view score);
void put_order(xml::Element configuration, xml::Element resource, xml::Element other);

/// What the constraints say about a top-level resource, such as "prefers node1".
std::vector<std::string> describe_relations(xml::Element configuration, xml::Element resource);

}  // namespace systole::crmd::services
