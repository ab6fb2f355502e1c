#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "fencing/witness/core/record.h"

namespace systole::witness {

/// What this node knows of one record. It makes one call at a time.
class RecordView {
 public:
  /// A record below `revision` counts as rolled back.
  RecordView(std::string id, Milliseconds now, std::int64_t revision)
      : id_(std::move(id)), answered_at_(now), revision_(revision) {}

  /// The settings name another record. The result of a call that is under way is ignored.
  void start_over(std::string id, Milliseconds now);

  /// The times of the calls follow this node's term.
  void set_term(Milliseconds term) { term_ = term; }

  /// The acknowledgement of a write that is under way will be ignored.
  void abandon_write() { ignores_pending_ |= pending_ == RecordCall::Kind::kWrite; }

  /// `wanted` is the record to write. A probe can delay the next read, so it needs `may_probe`.
  std::optional<RecordCall> next_call(Milliseconds now, const std::optional<Record>& wanted,
                                      bool may_probe);

  struct Answer {
    Milliseconds called_at{};
    /// This node has seen each revision since its previous answer.
    bool follows_previous = false;
  };
  /// Nothing unless the result is a valid record.
  std::optional<Answer> finish(Milliseconds now, const RecordResult& result);

  /// The witness is silent, and the cause may be this node's own network.
  bool is_cut_off(Milliseconds now) const;
  std::string trouble(Milliseconds now) const;
  const std::string& id() const { return id_; }
  /// As last read; before that, it names nobody.
  const Record& record() const { return record_; }
  std::int64_t revision() const { return revision_; }
  /// The id of the record that has replaced this one; empty if none has.
  const std::string& successor() const { return successor_; }

 private:
  bool is_silent(Milliseconds now) const;
  std::string fault_in(const RecordResult& result);

  std::string id_;
  Milliseconds term_ = model::kFixedTerm;
  std::optional<RecordCall::Kind> pending_;
  bool ignores_pending_ = false;
  Milliseconds called_at_{};
  Milliseconds next_read_{};
  int writes_since_read_ = 0;
  Milliseconds next_probe_{};
  Milliseconds answered_at_;
  bool has_answered_ = false;
  bool is_current_ = false;   ///< the last call has returned the record
  bool was_reached_ = false;  ///< the last call has returned the record or reached a member
  int failed_writes_ = 0;
  std::string read_trouble_;
  Record record_;
  std::int64_t revision_;
  std::string successor_;
  bool is_rolled_back_ = false;
  std::optional<std::int64_t> revision_to_void_;
};

}  // namespace systole::witness
