#pragma once

#include <memory>
#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/model/mirror_report.h"

namespace systole::mirror {

/// Pings the peer's address with small and with full-sized packets, in a thread that ends with the
/// process.
class LinkProbe {
 public:
  LinkProbe(const std::string& mirror, const std::string& peer);

  /// The tests are repeated for as long as they are wanted.
  void set_wanted(bool is_wanted);
  /// The result of a test that has ended since the last call.
  LinkTest take_result();
  /// Adds the peer's address and port to a report of a link fault.
  void complete(model::MirrorReport& report) const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace systole::mirror
