#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/history/source.h"
#include "lib/xml/element.h"

namespace systole::history {

/// The resources and nodes in the newest state of a history, which events name only by their ids.
/// The state is restored when it is first needed. Without one, nothing is known.
class Layout {
 public:
  using Members = std::map<std::string, std::vector<std::string>, std::less<>>;

  Layout() = default;
  /// `source` outlives this.
  explicit Layout(Source& source) : source_(&source) {}

  /// The primitives in a group, clone or bundle. Any other id stands for itself.
  std::vector<std::string> primitives_of(const std::string& id) const;
  /// The primitives of each group.
  const Members& groups() const { return contents().groups; }
  /// Whether there is a state, and it lacks this primitive or instance.
  bool lacks_resource(std::string_view id) const;
  /// Both are false if the configuration is unknown.
  bool has_resource(std::string_view id) const { return contents().known && !lacks_resource(id); }
  /// The id itself for an unknown node.
  std::string node_name(std::string_view id) const;

 private:
  struct Contents {
    bool known = false;
    Members containers;
    Members groups;
    std::set<std::string, std::less<>> primitives;  ///< with the connections of guest nodes
    std::vector<std::string> bundles;
    std::map<std::string, std::string, std::less<>> nodes;

    /// Returns the primitives in `element`.
    std::vector<std::string> add(xml::Element element);
  };

  const Contents& contents() const;

  Source* source_ = nullptr;
  mutable std::optional<Contents> contents_;
};

/// "web" for the instance "web:1".
inline std::string_view without_instance(std::string_view id) {
  return id.substr(0, id.rfind(':'));
}

}  // namespace systole::history
