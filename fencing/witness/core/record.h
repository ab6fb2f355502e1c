#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/witness/core/right_names.h"
#include "lib/model/witness_times.h"

namespace systole::witness {

using base::Milliseconds;

/// What the record says about one node. Apart from the conversion, only that node changes it.
struct NodeEntry {
  /// Bounds each lease that the node has got from the witness, or has given itself as the owner of
  /// a right that it has given back.
  Milliseconds term{};
  bool relies = false;  ///< reads of the record confirm the node's lease
  std::string boot{};   ///< the boot of the machine that acts as this node
  std::string clone{};  ///< the boot of another machine with the same name

  bool operator==(const NodeEntry&) const = default;
};

/// What the witness stores. A mirror without an entry has two current copies.
struct Record {
  RightMap owners{};
  /// Empty in version 2, which release 0.6 can read. There, each node relies with the fixed term.
  std::map<std::string, NodeEntry, std::less<>> nodes{};
  std::string successor{};  ///< the id of the record that has replaced this one
  bool is_void = false;     ///< a guard has found that it was rolled back

  NodeEntry entry_of(std::string_view node) const;
  /// The longest term of the other nodes, and whether one of them relies on the witness.
  NodeEntry entry_of_others(std::string_view node) const;

  /// Empty for nobody.
  std::string_view owner_of(std::string_view right) const { return value_for(owners, right); }
  bool names_other(std::string_view right, std::string_view node) const;
  /// Does nothing unless the entry names `node`.
  void give_back(std::string_view right, std::string_view node);

  bool operator==(const Record&) const = default;
};

/// The value of the key in etcd, such as "systole-witness-2 current:db=node1,holder=node1". Version
/// 3 has words, such as "systole-witness-3 rights=holder=node1 terms=node1=2000,node2=2000".
std::string to_text(const Record& record);
/// Nothing for a damaged record or a later version. The holder of version 1 owns kAllRights.
std::optional<Record> parse_record(std::string_view text);

inline constexpr Milliseconds kShortestCallTimeout{2000};

/// One request to the witness.
struct RecordCall {
  enum class Kind : std::uint8_t {
    kRead,
    kWrite,  ///< only if the record still has `revision`
    kProbe,  ///< a read that fails if the witness could not write
  };
  Kind kind = Kind::kRead;
  Record record{};
  std::int64_t revision = 0;
  /// The shell gives the call up after this time. A write may still take effect later.
  Milliseconds timeout = kShortestCallTimeout;
};

/// Each call gets exactly one. Without trouble, it has the record as it was after the call.
struct RecordResult {
  std::string trouble{};  ///< one of model::witness_trouble
  /// With trouble: one of several members has accepted a new connection, so the network works.
  bool was_reached = false;
  bool was_written = false;
  Record record{};
  std::int64_t revision = 0;
};

}  // namespace systole::witness
