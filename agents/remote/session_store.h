#pragma once

#include <string>

#include "lib/base/result.h"

namespace systole::remoted {

/// Empties the state folder if it was written before the last boot, or creates it. The /run of a
/// container survives its restart, while the services that the journal knows do not. `boot` is the
/// identity of this boot.
base::Result<void> prepare_state_folder(const std::string& folder, const std::string& boot);

/// The name of the one session that a controller may resume, in a file beside the journal.
///
/// A controller that resumes relies on the journal: it does not restart its monitors or ask for
/// lost results. The name must therefore be forgotten whenever the journal is incomplete.
class SessionStore {
 public:
  /// A missing file, or one of an unknown format, means that there is no session.
  explicit SessionStore(const std::string& folder);

  /// Empty if there is none.
  const std::string& name() const { return name_; }

  /// Replaces the session by a new one. If that cannot be saved, there is none.
  void begin();
  void forget();

 private:
  std::string path_;
  std::string name_;
};

}  // namespace systole::remoted
