#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "crmd/core/controller.h"
#include "crmd/shell/problems/announcer.h"
#include "crmd/shell/worker.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// On the DC, announces the problems of the status in alerts and in the history. On every node, it
/// keeps the record of those announcements. The status is built in a thread of low priority, for
/// which no decision waits.
class ProblemWatch {
 public:
  struct Context {
    daemon::EventLoop& loop;
    const Controller& controller;
    NodeNumber self;
    std::string file;  ///< keeps the record while the whole cluster is stopped
    std::function<void(Event)> deliver;
    std::function<void(const ConfigurationAlert&)> alert;
    std::function<void(history::Notice)> record;
  };

  /// The objects that `context` refers to outlive this.
  explicit ProblemWatch(Context context);

  /// Reads the file. A failure is logged, and the node runs on.
  void start();

  /// Call it when the CIB has changed.
  void note_change(std::string_view patchset = {});

 private:
  void on_timer();
  /// Merges the nodes' attributes into the record, and returns the part that the others have.
  problems::Announcements absorb();
  void publish();
  void begin_review();
  void end_review(const policy::view::View* view, Milliseconds valid_for);
  void announce(const policy::view::View& view, const problems::News& news);
  bool is_dc() const;

  Context context_;
  problems::Announcer announcer_;
  problems::Announcements announced_;
  std::string saved_;
  bool may_save_ = true;  ///< false if the file is of a later release
  bool is_reviewing_ = false;
  int postponements_ = 0;
  Milliseconds last_change_{};
  Milliseconds pause_;  ///< between a change and its review
  daemon::Timer timer_;
  daemon::Timer deadline_;
  /// What the worker has posted to the loop does nothing once this is gone.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  Worker reviews_;
  Worker files_;  ///< a disk that hangs must not hold the alerts back
};

}  // namespace systole::crmd
