#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/xml/element.h"

namespace systole::text {

/// The secrets of a configuration. Agents quote them in messages without a name or an option, so
/// only their values can identify them there.
class KnownSecrets {
 public:
  /// Notes the part of this setting that mask_strictly() hides.
  void add(std::string_view name, std::string_view value);
  /// The same for every nvpair below `root`.
  void add_all(xml::Element root);

  std::string mask(std::string text) const;

 private:
  std::vector<std::string> secrets_;  ///< longest first, because one may contain another
};

}  // namespace systole::text
