#pragma once

#include <optional>
#include <string>

namespace systole::ocf {

/// An option that the cluster itself reads, described like a parameter of an agent (OCF 1.1):
/// a property, a meta attribute or a parameter of all fence devices.
struct ClusterOption {
  std::string name;
  std::string type;
  std::optional<std::string> default_value{};
  std::string summary{};
  std::string detail{};    ///< empty if the summary says it all
  std::string choices{};   ///< for the type "select"; separated by blanks
  bool advanced = false;   ///< clients hide it from beginners
  bool generated = false;  ///< the cluster sets it, not the user
  bool deprecated = false;
};

}  // namespace systole::ocf
