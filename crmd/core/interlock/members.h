#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "crmd/core/interlock/ledger.h"

/// Which machines are known to run nothing but what they claim (rules 10 to 16).
namespace systole::crmd::interlock {

/// What a member brings to a round of agreement.
struct Offer {
  std::optional<Row> row;  ///< absent if it was lost
  std::optional<Copy> copy;
  std::set<std::string> confirmed;  ///< the nodes that a person has declared down
  /// Equal on members that have had one ledger, and have seen nobody join since. Otherwise empty.
  std::string digest;
};

/// What the membership knows.
struct Roll {
  std::set<std::string> nodes;   ///< as in Ledger
  std::set<std::string> silent;  ///< in the ring without a controller
  bool quorate = false;
};

/// Rule 13. The file must be saved before the offer is sent. Until the round ends, the ledger may
/// only be given goodbyes.
Offer make_offer(Ledger& ledger, const std::set<std::string>& members);

/// Ends a round. `trusted` is used if nobody has a copy. The call of
/// follow_roll() must come next.
void merge_offers(Ledger& ledger, const std::map<std::string, Offer>& offers, const Rows& trusted,
                  const std::string& round);

void follow_roll(Ledger& ledger, const Roll& roll);

/// The configuration has changed. Within a round, assign Ledger::rules instead.
void follow_rules(Ledger& ledger, Rules rules);

/// The stamp of a fencing that a person has confirmed.
inline constexpr std::string_view kConfirmed = "confirmed";

/// Rule 11: a fencing counts if this text is the same before its launch and at its result.
std::string fencing_stamp(const Ledger& ledger, const std::string& target);
bool is_void_fencing(const Ledger& ledger, const std::string& target, const std::string& stamp);
void note_fencing(Ledger& ledger, const std::string& target, const std::string& stamp);

/// Rule 14: this node leaves. Returns the row to send, unless it is the last member.
std::optional<Row> say_goodbye(Ledger& ledger, bool may_keep_copy);
void note_goodbye(Ledger& ledger, const std::string& member, Row row);

}  // namespace systole::crmd::interlock
