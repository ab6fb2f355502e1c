#include "crmd/core/interlock/store.h"

#include <utility>

#include "crmd/core/wire/codec.h"
#include "lib/base/md5.h"

namespace systole::crmd::interlock {

template <typename Codec>
void fields(Codec& codec, Pin& v) {
  codec(v.sender, v.delay);
}
template <typename Codec>
void fields(Codec& codec, Service& v) {
  codec(v.agent.standard, v.agent.provider, v.agent.type, v.parameters);
}

/// The newer fields of a claim travel as an entry of `distinct` that begins with this version mark.
/// No id begins like that, and it sorts first.
constexpr std::string_view kClaimExtension = "\n1";

template <typename Codec>
void extension_fields(Codec& codec, Claim& v) {
  codec(v.others, v.awaits_probe, v.only_probed);
}
template <typename Codec>
void fields(Codec& codec, Claim& v) {
  codec(v.level, v.right, v.service, v.unsure, v.assumed, v.has_run, v.pins, v.proofs,
        v.void_proofs, v.departing, v.source, v.arrived, v.deleted);
  if constexpr (std::is_same_v<Codec, Decoder>) {
    codec(v.distinct);
    if (v.distinct.empty() || !v.distinct.begin()->starts_with(kClaimExtension)) return;
    const auto entry = v.distinct.extract(v.distinct.begin());
    Decoder extension(std::string_view(entry.value()).substr(kClaimExtension.size()));
    extension_fields(extension, v);
    if (!extension.ok()) codec.fail();
  } else {
    std::set<std::string> carrier = v.distinct;
    if (!v.others.empty() || v.awaits_probe || v.only_probed) {
      Encoder extension;
      extension_fields(extension, v);
      carrier.insert(std::string(kClaimExtension) + extension.take());
    }
    codec(carrier);
  }
}
template <typename Codec>
void fields(Codec& codec, Row& v) {
  codec(v.state, v.claims, v.has_copy, v.lags, v.tentative, v.confirmed, v.connected_by, v.machine,
        v.grants);
}
template <typename Codec>
void fields(Codec& codec, Copy& v) {
  codec(v.serial, v.rows);
}
template <typename Codec>
void fields(Codec& codec, Offer& v) {
  bool unused = false;  // Release 0.6 expects this field.
  codec(v.row, v.copy, v.confirmed, v.digest, unused);
}
template <typename Codec>
void fields(Codec& codec, Unsaved& v) {
  codec(v.place.machine, v.place.resource, v.right, v.missing);
}
template <typename Codec>
void fields(Codec& codec, Ledger& v) {
  codec(v.active, v.rows, v.nodes, v.quorate, v.era, v.serial, v.unsaved);
}

namespace {

constexpr std::uint32_t kFileFormat = 1;
constexpr std::size_t kMostAppended = 4000;

/// Field lists take mutable references, for the decoder. An encoder changes nothing.
template <typename... Values>
std::string to_bytes(const Values&... values) {
  Encoder encoder;
  encoder(const_cast<Values&>(values)...);
  return encoder.take();
}

template <typename... Values>
bool from_bytes(std::string_view bytes, Values&... values) {
  Decoder decoder(bytes);
  decoder(values...);
  return decoder.at_end();
}

/// In a record, the own row has no name, because the node may be renamed.
bool apply_record(std::string_view record, Row& own, std::optional<Copy>& copy) {
  Place place;
  std::optional<Claim> claim;
  std::uint64_t serial = 0;
  if (!from_bytes(record, place.machine, place.resource, claim, serial)) return false;
  Row* row = &own;
  if (!place.machine.empty()) {
    if (!copy || !copy->rows.contains(place.machine)) return false;
    row = &copy->rows.at(place.machine);
    copy->serial = serial;
  }
  row->claims.erase(place.resource);
  if (claim) row->claims.emplace(place.resource, *std::move(claim));
  return true;
}

}  // namespace

Ledger load_ledger(const std::vector<std::string>& records, const std::string& own_name,
                   const std::string& boot) {
  Ledger ledger;
  ledger.own.name = own_name;
  ledger.own.changed_rows = true;
  ledger.rows.try_emplace(own_name);
  if (records.empty()) return ledger;
  std::uint32_t format = 0;
  std::string written_in;
  bool was_lost = false;
  Row row;
  std::optional<Copy> copy;
  bool is_whole =
      from_bytes(records.front(), format, written_in, was_lost, row, copy) && format == kFileFormat;
  if (is_whole && written_in != boot) return ledger;
  for (std::size_t i = 1; i < records.size() && is_whole; ++i)
    is_whole = apply_record(records[i], row, copy);
  ledger.own.row_is_lost = was_lost || !is_whole;
  if (!is_whole) return ledger;
  ledger.rows[own_name].claims = std::move(row.claims);
  ledger.own.copy = std::move(copy);
  return ledger;
}

std::vector<effect::SaveClaims> take_changes(Ledger& ledger, const std::string& boot) {
  OwnPart& own = ledger.own;
  const std::set<Place> changed = std::exchange(own.changed, {});
  own.appended += changed.size();
  if (std::exchange(own.changed_rows, false) || own.appended > kMostAppended) {
    own.appended = 0;
    return {
        {true, to_bytes(kFileFormat, boot, own.row_is_lost, ledger.rows.at(own.name), own.copy)}};
  }
  std::vector<effect::SaveClaims> writes;
  writes.reserve(changed.size());
  for (const Place& place : changed) {
    const Claim* const found = find_claim(ledger, place);
    const std::optional<Claim> claim = found != nullptr ? std::optional(*found) : std::nullopt;
    const std::string machine = place.machine == own.name ? "" : place.machine;
    writes.push_back({false, to_bytes(machine, place.resource, claim, ledger.serial)});
  }
  return writes;
}

std::string encode_offer(const Offer& offer) {
  return to_bytes(offer);
}

Offer decode_offer(std::string_view bytes) {
  Offer offer;
  if (!from_bytes(bytes, offer)) return {};
  return offer;
}

std::string encode_row(const Row& row) {
  return to_bytes(row);
}

std::optional<Row> decode_row(std::string_view bytes) {
  Row row;
  if (!from_bytes(bytes, row)) return std::nullopt;
  return row;
}

std::string encode_shared_part(const Ledger& ledger) {
  return to_bytes(ledger);
}

bool decode_shared_part(std::string_view bytes, Ledger& ledger) {
  return from_bytes(bytes, ledger);
}

std::string digest_of(const Ledger& ledger) {
  base::Md5 md5;
  md5.update(encode_shared_part(ledger));
  return md5.finish();
}

}  // namespace systole::crmd::interlock
