#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "fencing/witness/core/observation.h"
#include "fencing/witness/side_thread.h"
#include "lib/cib/witness_scope.h"
#include "lib/client/cib_watcher.h"

namespace systole::witness {

/// What the guard needs of the CIB. The last facts stay in force while the controller is away.
struct CibFacts {
  bool has_manager = false;
  bool is_drained = false;
  bool is_stopping = false;
  std::int64_t running = 0;
  cib::WitnessScope scope{};  ///< its units have their full names
  Configuration configuration{};
  std::vector<std::string> peer_addresses{};  ///< Corosync's links

  bool operator==(const CibFacts&) const = default;
};

/// Follows the CIB on another thread, because a large one takes long to read.
class CibFollower {
 public:
  /// `changed` is called on `main`, and not before the CIB has been read.
  CibFollower(daemon::EventLoop& main, std::function<void(const CibFacts&)> changed)
      : main_(main), changed_(std::move(changed)) {}

  /// Begins to follow, or begins again with another name.
  void start(const std::string& node);

 private:
  void read(xml::Element cib, bool is_patched);
  void tell(const CibFacts& facts);

  daemon::EventLoop& main_;
  std::function<void(const CibFacts&)> changed_;
  SideThread thread_;
  // Only that thread uses these.
  std::unique_ptr<client::CibWatcher> watcher_;
  std::string node_;
  std::string version_;  ///< of the configuration
  CibFacts facts_;
};

}  // namespace systole::witness
