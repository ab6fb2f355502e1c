#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/interlock/ledger.h"
#include "crmd/core/interlock/members.h"
#include "crmd/core/wire/effect.h"

/// The ledger as bytes, for messages and for the file that outlasts the controller.
///
/// Format 1 of the file: the first record has the format's number, the boot, the own row and the
/// copy. Each further record replaces one claim.
namespace systole::crmd::interlock {

/// No records mean that nothing was started in this boot. Records that cannot be read mean that
/// the own row is lost.
Ledger load_ledger(const std::vector<std::string>& records, const std::string& own_name,
                   const std::string& boot);

/// What has to be written before anything else happens.
std::vector<effect::SaveClaims> take_changes(Ledger& ledger, const std::string& boot);

std::string encode_offer(const Offer& offer);
/// Garbled bytes give the offer of a member that has lost everything.
Offer decode_offer(std::string_view bytes);
std::string encode_row(const Row& row);
std::optional<Row> decode_row(std::string_view bytes);

/// The part that all members share, without the rules.
std::string encode_shared_part(const Ledger& ledger);
bool decode_shared_part(std::string_view bytes, Ledger& ledger);
std::string digest_of(const Ledger& ledger);

}  // namespace systole::crmd::interlock
