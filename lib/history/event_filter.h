#pragma once

#include <set>
#include <string>

#include "lib/history/event.h"
#include "lib/history/source.h"

namespace systole::history {

/// Decides which events are about a resource and a node. An empty name matches all.
class EventFilter {
 public:
  /// A group, clone or bundle stands for its members too, as far as the newest state of `source`
  /// knows them.
  EventFilter(Source& source, const std::string& resource, std::string node);

  bool about_resource(const Event& event) const;
  bool about_node(const Event& event) const;
  bool operator()(const Event& event) const { return about_resource(event) && about_node(event); }

  /// An instance such as "web:1" matches through its resource.
  bool is_resource(std::string_view id) const;
  bool is_node(std::string_view name) const;

  /// "resource 'x'" or "node 'x'" if the newest state lacks it; otherwise empty.
  const std::string& unknown() const { return unknown_; }

 private:
  std::set<std::string, std::less<>> resources_;
  std::string node_;
  std::string node_step_;  ///< in the path of the node's entry, which has its id and not its name
  std::string unknown_;
};

}  // namespace systole::history
