#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "lib/cib/storage_notices.h"

namespace systole::crmd {

/// The view's generation, and what is on the disks of the members.
struct Durability {
  enum class Phase : std::uint8_t {
    kNone,         ///< the view has no quorum, and no generation
    kPreparing,    ///< its members are to promise to use no lower one
    kEstablished,  ///< a majority of disks has promised it
  };
  Phase phase = Phase::kNone;
  /// The view's generation. In a view without one, the highest that a member has promised.
  std::uint64_t generation = 0;
  std::set<NodeNumber> promised;
  std::uint32_t needed = 1;  ///< how many nodes must promise a generation

  bool established() const { return phase == Phase::kEstablished; }
};

/// What the members have stored in this round; see redundancy.h.
struct Redundancy {
  struct Member {
    std::optional<std::uint64_t> changes;  ///< as in message::Stored
    DiskHealth health = DiskHealth::kWorking;
  };
  std::uint64_t first_change = 0;  ///< Disk::change when the round completed
  std::map<NodeNumber, Member> members;
};

/// What is on the disk of this node.
struct Disk {
  struct Content {
    Stamp stamp;
    Version version;
    std::uint64_t change = 0;
  };
  struct Write {
    PersistId id;
    Content content;
    bool overdue = false;
  };
  Content content;
  std::optional<Write> in_progress;
  bool outdated = false;  ///< there is something newer than what is being written
  std::uint64_t next_write = 1;
  std::uint64_t requests = 0;  ///< calls of persist() so far
  /// Numbers the configurations of this process: it grows with each change and each round.
  std::uint64_t change = 0;
  DiskHealth health = DiskHealth::kWorking;
  std::string error;  ///< why the disk is not working; empty while it is
};

/// See storage_notices.h.
struct Notices {
  std::vector<std::string> conflict_files;
  bool disk_reported = false;               ///< the last alert said that the disk does not work
  std::optional<cib::StorageNotices> sent;  ///< multicast, and not seen in the CIB yet
};

/// A client of this node that waits for its change.
struct PendingCall {
  std::uint64_t change = 0;  ///< a value of Disk::change; meaningful once applied
  bool applied = false;
  CibAnswer answer;
};

/// The way of the configuration to the disks.
struct Storage {
  Durability durability;
  Redundancy redundancy;
  Disk disk;
  Notices notices;
  std::map<std::uint64_t, PendingCall> calls;  ///< by CallToken
  /// How often a round has replaced this node's configuration by a different one.
  std::uint64_t replaced_configurations = 0;
};

struct StorageContext : ReplicaContext {
  const Agreement& agreement;
  Storage& storage;
};

void check_invariants(const Storage& storage);

}  // namespace systole::crmd
