#pragma once

#include <map>
#include <string>
#include <vector>

#include "crmd/survey/core/memory.h"
#include "crmd/survey/core/service.h"

namespace systole::observer {

/// Keeps each service's Memory in a file. The observer works on if the disk does not.
class MemoryStore {
 public:
  explicit MemoryStore(std::string folder = "/var/lib/systole/observer")
      : folder_(std::move(folder)) {}

  /// Reads the file at the first call.
  Memory& of(const std::string& service);
  /// Writes the memories that have changed. A file of a later release stays as it is.
  void save();
  /// Deletes the memories of all other services.
  void keep_only(const std::vector<Service>& services);

 private:
  struct Entry {
    Memory memory;
    std::size_t saved = 0;  ///< the hash of the file's text
    bool is_foreign = false;
  };

  std::string folder_;
  std::map<std::string, Entry> entries_;
};

}  // namespace systole::observer
