#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/step.h"
#include "crmd/survey/core/unit.h"

namespace systole::crmd::services {

/// A job as one node has it, or lacks it. The machine must outlive this and its steps.
class JobCopy {
 public:
  static base::Result<JobCopy> read(machines::Machine& node, const std::string& job);

  machines::Machine& node() const { return *node_; }
  bool exists() const;
  /// Whether cron or systemd would start it.
  bool is_in_use() const;
  bool has_scheduler() const;

  /// An error unless it can be the model for the other nodes.
  base::Result<void> check_usable() const;
  /// Whether this node has the package and the accounts that the job needs.
  bool can_get(const JobCopy& model) const;
  /// Why this node should not get the model's job, as a clause; empty if it may.
  std::string objection(const JobCopy& model) const;

  /// The steps that give this node the model's job behind a gate, and the folders that the job
  /// names outside of `mounts`. Empty if it has all that.
  machines::Steps adoption(const JobCopy& model, const std::vector<std::string>& mounts) const;
  /// The steps after which the job runs here without the cluster.
  machines::Steps release() const;
  /// The steps after which it does not run here at all.
  machines::Steps removal() const;

 private:
  struct File {
    machines::FileInfo info;
    std::string content;
  };

  JobCopy(machines::Machine& node, std::string job) : node_(&node), job_(std::move(job)) {}

  bool is_timer() const { return job_.ends_with(".timer"); }
  base::Result<void> add_file(const std::string& path);
  const File* find_file(const std::string& path) const;
  bool has_lines_beyond(const JobCopy& model) const;
  std::string commands() const;
  machines::Steps folder_steps(const JobCopy& model, const std::vector<std::string>& mounts) const;
  machines::Steps timer_steps(const JobCopy& model) const;

  machines::Machine* node_;
  std::string job_;
  /// The file of cron, or those files of a timer and its unit that no package has brought.
  std::vector<File> files_;
  observer::Unit timer_;
  observer::Unit unit_;  ///< the one that the timer starts
};

}  // namespace systole::crmd::services
