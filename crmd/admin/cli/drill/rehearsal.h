#pragma once

#include <functional>
#include <string>

#include "crmd/admin/change/progress.h"
#include "crmd/admin/cli/drill/record.h"

namespace systole::crmd::drill_command {

/// Takes the steps of a drill, and records them. Any error of a step is a surprise, and its message
/// is a clause for the record's summary.
class Rehearsal {
 public:
  /// How the driver sees the machines without the cluster. A guard that drives has neither.
  struct Witness {
    std::function<bool(const std::string& node)> answers{};
    std::function<base::Result<void>(const std::string& node)> reconnect{};
  };

  Rehearsal(facts::Source source, base::Milliseconds timeout, Record record,
            std::function<void(const std::string&)> say)
      : source_(std::move(source)),
        timeout_(timeout),
        record_(std::move(record)),
        say_(std::move(say)) {}

  const Record& record() const { return record_; }

  base::Result<void> begin();
  /// Does nothing if the service runs there. Calls `on_arrival` while the service is held on
  /// `node`.
  base::Result<void> move(const std::string& service, const std::string& node,
                          const std::function<void()>& on_arrival = {});
  /// Drains the node, fences it, and waits until the cluster is healthy again.
  base::Result<void> fence(const std::string& node, const Witness& witness);
  /// Asks the guard on `heir` to fence this node and to finish the drill.
  base::Result<void> hand_over(const std::string& heir);
  base::Result<void> move_all_home();
  /// Adds a step to the record, and shows it.
  void note_step(const std::string& sentence);

  /// Records the result, unless another node has done so, and removes what the drill has added. A
  /// node stays unable to fence as long as another one is unclean.
  base::Result<void> conclude(std::string_view result, const std::string& summary);
  /// The same for a drill whose steps have ended with `outcome`.
  base::Result<void> conclude(const base::Result<void>& outcome);

 private:
  using Edit = std::function<base::Result<void>(xml::Element)>;

  base::Result<std::pair<change::Preview, change::Commit>> commit(const Edit& edit) const;
  /// Commits the edit together with the record, and waits for the cluster. With a `title`, it adds
  /// a step with the time that the change took.
  base::Result<void> change(const Edit& edit, const std::string& title = "");
  base::Result<void> await(base::Milliseconds patience,
                           const std::function<base::Result<void>(const Scene&)>& condition) const;
  base::Result<void> await_health() const;
  base::Result<void> verify_fencing(const std::string& node, const Witness& witness) const;

  facts::Source source_;
  base::Milliseconds timeout_;
  Record record_;
  std::function<void(const std::string&)> say_;
};

/// The summary for a node that went down while `target` was being fenced.
std::string wrong_victim_text(const std::string& target, const std::string& victim);

}  // namespace systole::crmd::drill_command
