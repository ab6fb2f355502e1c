#pragma once

#include <optional>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/core/record.h"

namespace systole::witness {

/// Decides which of two machines with the same name acts as that node at the witness. Each boot
/// writes its id to the record. A guard that then finds another id there has proof of a clone. This
/// is rule 15 in doc/internals/witness.md.
class Identity {
 public:
  struct Contact {
    Milliseconds now{};
    bool hears_peer = false;
    bool is_sole = false;
  };

  explicit Identity(Boot boot) : boot_(std::move(boot)) {}

  void meet_peer() { boot_.has_met_peer = true; }
  /// `entry` is that of this node, here and below.
  void read(const NodeEntry& entry, const Contact& contact);
  /// Changes the boots in an entry that is about to be written.
  void sign(NodeEntry& entry, const Contact& contact) const;

  /// This machine must neither use nor change the record, except through sign().
  bool is_displaced(const Contact& contact) const;
  /// This boot has just replaced another, which may still be alive. It must take no right yet.
  bool is_on_probation(const Contact& contact) const;
  bool has_clone(const Contact& contact) const;
  const Boot& boot() const { return boot_; }

 private:
  Boot boot_;
  std::optional<Milliseconds> clone_since_;  ///< since when the record names one
  Milliseconds reports_until_{};
  Milliseconds probation_until_{};
};

}  // namespace systole::witness
