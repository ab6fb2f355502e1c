#pragma once

#include <string>

namespace systole::history {

/// Where the history's files and sockets are. Only tests use other places.
struct Paths {
  std::string folder = "/var/lib/pacemaker/history";
  std::string run = "/run/crm";

  std::string database() const { return folder + "/history.db"; }
  /// The recorder holds a lock on this file while it runs.
  std::string recorder_lock() const { return run + "/systole-recorder.lock"; }
  /// It holds a lock on this one while it can write the database.
  std::string recording_lock() const { return run + "/systole-recording.lock"; }
  /// The controller listens here for the recorder.
  std::string feed_socket() const { return run + "/systole-feed"; }
  /// The recorder listens here for queries and subscriptions.
  std::string query_socket() const { return run + "/systole-history"; }
};

}  // namespace systole::history
