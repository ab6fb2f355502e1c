#pragma once

#include <string>
#include <vector>

#include "lib/xml/document.h"

namespace systole::crmd::cibadmin {

/// The configurations that the parent process has read through earlier calls of cibadmin. They are
/// private files in memory, which the next call deletes after their process has ended.
class CallerReads {
 public:
  CallerReads();

  /// The `<configuration>` elements, the oldest first.
  std::vector<xml::Document> configurations() const;
  /// Only the last few stay. A failure is not reported, because a query must not depend on it.
  void add(xml::Element configuration);
  void clear();

 private:
  std::string prefix_;              ///< of the names of this caller's files
  std::vector<std::string> files_;  ///< the oldest first
};

}  // namespace systole::crmd::cibadmin
