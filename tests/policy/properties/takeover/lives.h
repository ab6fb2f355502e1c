#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace systole::properties::takeover {

/// What has happened to one resource on one node: the record that a controller has written, and
/// what may really be the case. The truth follows from the OCF specification alone.
class Life {
 public:
  /// An operation has ended as its plan expected.
  Life succeed(std::string_view operation) const;
  /// A probe has returned `code`, which need not be a failure.
  Life probe(int code) const;
  /// "monitor" is the recurring one of the current role.
  Life fail(std::string_view operation, int code) const;
  Life time_out(std::string_view operation) const;
  /// The operation has begun and has no result.
  Life begin(std::string_view operation) const;
  /// The connection of a remote node broke during the operation, and was made again.
  Life lose(std::string_view operation) const;
  /// The record was erased while the resource was active on a remote node.
  Life doubt() const;

  /// The record was erased, or the node has not been probed since the controllers started.
  static Life unknown();
  /// The node is an end of a migration that has begun.
  Life migrating(std::string_view source, std::string_view target) const;
  /// The next operation is newer than those of `other`.
  Life following(const Life& other) const;

  const std::string& name() const { return name_; }
  bool may_run() const { return may_run_; }
  bool may_be_promoted() const { return may_be_promoted_; }
  bool is_pending() const { return is_pending_; }
  bool is_unknown() const { return may_run_ && entries_.empty() && !is_doubted_; }
  bool needs_remote_node() const { return needs_remote_node_; }
  /// The operations that have failed, as "demote_0". Probes and migrations are not counted.
  const std::set<std::string>& counted_failures() const { return counted_failures_; }
  /// The `lrm_resource` of `resource`; `agent` holds its class, provider and type.
  std::string record(std::string_view resource, std::string_view agent) const;

 private:
  struct Entry {
    std::string operation;
    int interval_ms = 0;
    int expected = 0;
    int code = 0;
    int status = 0;
    int call = 0;
  };

  Life after(std::string_view operation, std::string_view outcome) const;
  Entry entry_for(std::string_view operation) const;
  void write(Entry entry, bool is_failure);

  std::string name_;
  std::map<std::string, Entry> entries_;  ///< by the end of their ids
  std::set<std::string> counted_failures_;
  std::string migration_;  ///< the attributes that name its ends
  int calls_ = 0;
  bool may_run_ = false;
  bool may_be_promoted_ = false;
  bool is_pending_ = false;
  bool needs_remote_node_ = false;
  bool is_doubted_ = false;
};

/// All lives that end with at most two operations that did not succeed, and in which the resource
/// may still run.
std::vector<Life> all_lives(bool promotable);

struct Migration {
  Life source;
  Life target;
};

/// All states of a live migration and of the stops that follow it.
std::vector<Migration> all_migrations(std::string_view source, std::string_view target);

}  // namespace systole::properties::takeover
