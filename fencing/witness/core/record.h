#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/witness/core/right_names.h"
#include "lib/base/duration.h"

namespace systole::witness {

using base::Milliseconds;

/// What the witness stores. A mirror without an entry has two current copies.
struct Record {
  RightMap owners{};

  /// Empty for nobody.
  std::string_view owner_of(std::string_view right) const { return value_for(owners, right); }
  bool names_other(std::string_view right, std::string_view node) const;
  /// Does nothing unless the entry names `node`.
  void give_back(std::string_view right, std::string_view node);

  bool operator==(const Record&) const = default;
};

/// The value of the key in etcd, such as "systole-witness-2 current:db=node1,holder=node1".
std::string to_text(const Record& record);
/// Nothing for a damaged record or a later version. The holder of version 1 owns kAllRights.
std::optional<Record> parse_record(std::string_view text);

/// The shell gives a read or a write up after this time. Its write may still take effect later.
inline constexpr Milliseconds kCallTimeout{2000};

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
