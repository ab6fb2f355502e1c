#include "crmd/survey/node/memory_store.h"

#include <unistd.h>

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {

Memory& MemoryStore::of(const std::string& service) {
  const auto [found, is_new] = entries_.try_emplace(service);
  Entry& entry = found->second;
  if (!is_new) return entry.memory;
  const std::string path = base::cat(folder_, "/", service);
  if (auto memory = parse_memory(read_text(path))) {
    entry.memory = *std::move(memory);
  } else {
    entry.is_foreign = true;
    base::log(base::LogLevel::kWarning, "Cannot read ", path, ": ", memory.error().message,
              ", ignoring");
  }
  entry.saved = std::hash<std::string>()(to_text(entry.memory));
  return entry.memory;
}

void MemoryStore::save() {
  for (auto& [service, entry] : entries_) {
    const std::string text = to_text(entry.memory);
    const std::size_t hash = std::hash<std::string>()(text);
    if (entry.is_foreign || hash == entry.saved) continue;
    mkdir(std::string(folder_of(folder_)).c_str(), 0700);
    mkdir(folder_.c_str(), 0700);
    // The next call tries again, and the status reports a full or read-only disk.
    if (process::replace_file(base::cat(folder_, "/", service), text, {.mode = 0600}))
      entry.saved = hash;
  }
}

void MemoryStore::keep_only(const std::vector<Service>& services) {
  const auto is_gone = [&](std::string_view name) {
    return std::ranges::count(services, name, &Service::name) == 0;
  };
  std::erase_if(entries_, [&](const auto& each) { return is_gone(each.first); });
  for (const std::string& path : list_folder(folder_, kMostFiles)) {
    if (is_gone(name_of(path)) && parse_memory(read_text(path))) unlink(path.c_str());
  }
}

}  // namespace systole::observer
