#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "lib/daemon/event_loop.h"
#include "lib/model/command_owner.h"

namespace systole::crmd {

/// Deletes two kinds of leftovers from the configuration (decision 0076):
///
/// - A temporary constraint whose command has ended. The command's node sees that by its socket.
///   If that node has left the cluster, the DC deletes the constraint.
/// - The meta attribute `container` of a health check, if it names no resource any more. Release
///   0.6 has stored it, and crmsh refuses every change while it is wrong.
///
/// It polls only while the configuration has something that may become a leftover.
class LeftoverWatch {
 public:
  struct Context {
    daemon::EventLoop& loop;
    const Controller& controller;
    NodeNumber self;
    std::function<void(Event)> deliver;
  };

  /// The objects that `context` refers to outlive this.
  explicit LeftoverWatch(Context context) : context_(std::move(context)) {}

  /// Call it when the CIB has changed.
  void note_change();

 private:
  void review_later();
  void review();
  bool has_ended(const model::CommandOwner& owner) const;
  bool is_coordinator() const { return context_.controller.coordinator() == context_.self; }

  Context context_;
  std::string configuration_version_;
  std::set<std::string> suspects_;  ///< the XPaths of the leftovers at the last review
  daemon::Timer review_;
};

}  // namespace systole::crmd
