#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "lib/cib/store/store.h"
#include "tests/simulation/file_system.h"
#include "tests/simulation/world.h"

namespace systole::simulation {

/// The controller's storage: cib::Store and the stamp file on a simulated file system, called in
/// the order in which crmd::Persistence calls them. A write takes time, and a process that ends
/// meanwhile leaves it after any of its system calls.
class Disk {
 public:
  using Deliver = std::function<void(crmd::Event)>;

  Disk(World& world, Deliver deliver) : world_(world), deliver_(std::move(deliver)) {}

  /// What a controller that starts finds.
  std::optional<crmd::event::StoredCib> load();
  void persist(crmd::effect::Persist request);
  void keep_conflict(std::string text);
  void list_conflicts(bool at_start);

  void end_process();
  void lose_power() { files_.lose_power(world_); }
  /// The machine must be off.
  void wipe();

  bool busy() const { return writing_; }
  /// The text of cib.xml.
  std::string_view configuration() const;
  std::string_view conflict(const std::string& path) const { return files_.content(path); }
  std::vector<std::string> conflict_paths() const;

 private:
  void begin_write();
  void finish_write();
  base::Result<void> write_all();
  base::Result<void> write_configuration(const crmd::effect::Persist& request);

  World& world_;
  Deliver deliver_;
  FileSystem files_;
  std::uint64_t life_ = 0;
  // The rest is in the memory of the controller.
  bool writing_ = false;
  std::vector<crmd::effect::Persist> waiting_;
  std::vector<crmd::effect::Persist> current_;
  std::deque<std::string> unsaved_conflicts_;
  std::string text_;       ///< of the last request that was written
  std::string signature_;  ///< of the CIB on disk; empty: unknown
  cib::FileContent saved_;
  crmd::Stamp stamp_;
  bool from_backup_ = false;
};

}  // namespace systole::simulation
