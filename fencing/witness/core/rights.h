#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/core/messages.h"
#include "fencing/witness/core/record.h"

namespace systole::witness {

/// Makes sure that no two nodes own the same right. It has no clock, and does not know what a right
/// is for. These are rules 1 to 3 in doc/internals/witness.md; change
/// tests/simulation/models/witness_record.pml before you change this class.
class Rights {
 public:
  Rights(Tenures tenures, RightMap promised)
      : tenures_(std::move(tenures)), promised_(std::move(promised)) {}

  /// `settled` are the rights that protect nothing at the moment. A wish takes precedence.
  void follow(const RightSet& wanted, const RightSet& settled);
  /// Asks the peer for its promise, unless this node has done so, or is bound itself.
  void request(const std::string& right, const std::string& token);
  /// A person's decision. It ends if the record has a later revision that names the peer.
  void force(const std::string& right, std::int64_t revision);

  /// Returns whether this node has made a new promise.
  bool hear(const RightsMessage& peer);
  /// `node` is this node's name, here and below.
  void read(const RecordResult& result, const std::string& node);

  /// What to write instead of `record`, if anything. Of the wanted rights, it takes the free ones
  /// in `due`.
  std::optional<Record> next_record(const Record& record, const std::string& node,
                                    const RightSet& due) const;
  /// `saved` are the promises that are on the disk.
  RightsMessage message(const RightMap& saved) const;

  bool owns(std::string_view right) const;
  bool is_idle(std::string_view right) const;
  /// This node has promised the right to its peer.
  bool is_bound(std::string_view right) const;

  const Tenures& tenures() const { return tenures_; }
  const RightMap& promised() const { return promised_; }

  bool operator==(const Rights&) const = default;

 private:
  Tenure tenure_of(std::string_view right) const;
  void become(const std::string& right, Tenure tenure);
  void check_invariants() const;

  Tenures tenures_;
  RightMap promised_;  ///< with the tokens of the peer's requests
};

}  // namespace systole::witness
