#include "crmd/observer/follow/stored_ledger.h"

#include <unistd.h>

#include <array>
#include <cstdio>

#include "lib/base/log.h"

namespace systole::observer::follow {
namespace {

/// Entry N turns the schema of version N into the next. The own versions have an empty node, and
/// only they have a number.
constexpr std::array<const char*, 1> kLedgerSchema = {
    "CREATE TABLE versions (key BLOB, node BLOB, version BLOB, number INTEGER, stamp BLOB,"
    "  volume BLOB, PRIMARY KEY (key, node)) WITHOUT ROWID;"
    "CREATE INDEX by_number ON versions (number) WHERE number IS NOT NULL;"
    "CREATE TABLE settings (name BLOB PRIMARY KEY, value BLOB) WITHOUT ROWID;"
    "CREATE TABLE replacements (run BLOB, key BLOB, old BLOB, source BLOB, is_deletion INTEGER);"};

Version stored_version(std::string_view row) {
  return parse_version_row(row).value_or({}).version;
}

}  // namespace

base::Result<std::unique_ptr<StoredLedger>> StoredLedger::open(const std::string& file) {
  const auto open_file = [&] {
    auto opened = history::Database::open(file, history::Database::Mode::kWrite, kLedgerSchema);
    const auto sound = opened ? (*opened)->check() : opened.error();
    return sound ? std::move(opened) : sound.error();
  };
  auto database = open_file();
  if (!database && database.error().code == history::kCorrupt) {
    // Without a ledger, the node counts as rebuilt: it reports differences, and spreads none.
    base::log(base::LogLevel::kWarning, database.error().message, "; beginning a new one");
    std::rename(file.c_str(), (file + ".damaged").c_str());
    unlink((file + "-wal").c_str());
    database = open_file();
  }
  if (!database) return database.error();
  std::unique_ptr<StoredLedger> ledger(new StoredLedger(*std::move(database)));
  ledger->last_number_ = static_cast<std::uint64_t>(
      ledger->database_->number("SELECT max(number) FROM versions WHERE number IS NOT NULL")
          .value_or(0));
  return ledger;
}

Ledger::Row StoredLedger::find(const std::string& key) {
  Row row;
  history::Rows rows = database_->query(
      "SELECT node, version, stamp, volume, number IS NULL FROM versions WHERE key = ?", {key});
  while (rows.next()) {
    Version version = stored_version(rows.bytes(1));
    if (rows.number(4) != 0) {
      row.peers.emplace(rows.bytes(0), std::move(version));
    } else {
      row.own = {std::move(version), std::string(rows.bytes(2)), std::string(rows.bytes(3))};
    }
  }
  return row;
}

void StoredLedger::put(const std::string& key, const Entry& entry, bool is_news) {
  if (!is_news) {
    database_->run("UPDATE versions SET stamp = ?, volume = ? WHERE key = ? AND node = x''",
                   {entry.stamp, entry.volume, key});
    return;
  }
  database_->run("INSERT OR REPLACE INTO versions VALUES (?, x'', ?, ?, ?, ?)",
                 {key, to_row(key, entry.version), ++last_number_, entry.stamp, entry.volume});
}

void StoredLedger::erase(const std::string& key) {
  database_->run("DELETE FROM versions WHERE key = ?", {key});
}

std::vector<Ledger::Numbered> StoredLedger::after_number(std::uint64_t number, std::size_t most) {
  std::vector<Numbered> all;
  history::Rows rows = database_->query(
      "SELECT number, version FROM versions WHERE number > ? ORDER BY number LIMIT ?",
      {number, std::uint64_t{most}});
  while (rows.next()) all.push_back({rows.bits(0), std::string(rows.bytes(1))});
  return all;
}

std::vector<std::string> StoredLedger::after_key(const std::string& key, std::size_t most) {
  std::vector<std::string> keys;
  history::Rows rows =
      database_->query("SELECT DISTINCT key FROM versions WHERE key > ? ORDER BY key LIMIT ?",
                       {key, std::uint64_t{most}});
  while (rows.next()) keys.emplace_back(rows.bytes(0));
  return keys;
}

void StoredLedger::put_peer(const std::string& node, const std::string& key,
                            const Version& version) {
  database_->run("INSERT OR REPLACE INTO versions (key, node, version) VALUES (?, ?, ?)",
                 {key, node, to_row(key, version)});
}

void StoredLedger::clear_peer(const std::string& node) {
  database_->run("DELETE FROM versions WHERE node = ?", {node});
}

std::string StoredLedger::setting(const std::string& name) {
  history::Rows rows = database_->query("SELECT value FROM settings WHERE name = ?", {name});
  return std::string(rows.next() ? rows.bytes(0) : "");
}

void StoredLedger::set(const std::string& name, const std::string& value) {
  database_->run("INSERT OR REPLACE INTO settings VALUES (?, ?)", {name, value});
}

void StoredLedger::add_replacement(const Replacement& replacement) {
  database_->run("INSERT INTO replacements VALUES (?, ?, ?, ?, ?)",
                 {replacement.run, replacement.key, to_row(replacement.key, replacement.old),
                  replacement.source, int{replacement.is_deletion}});
}

std::vector<Replacement> StoredLedger::replacements(const std::string& key,
                                                    const std::string& since, std::size_t most) {
  std::vector<Replacement> all;
  // The byte after '/' is '0'.
  const std::string first = key.empty() ? "" : key + "/";
  const std::string end = key.empty() ? "\xff" : key + "0";
  history::Rows rows = database_->query(
      "SELECT run, key, old, source, is_deletion FROM replacements"
      "  WHERE (key = ? OR (key > ? AND key < ?)) AND run >= ? ORDER BY rowid DESC LIMIT ?",
      {key, first, end, since, std::uint64_t{most}});
  while (rows.next()) {
    all.push_back({std::string(rows.bytes(0)), std::string(rows.bytes(1)),
                   stored_version(rows.bytes(2)), std::string(rows.bytes(3)), rows.number(4) != 0});
  }
  return all;
}

std::map<std::string, std::int64_t> StoredLedger::run_sizes() {
  std::map<std::string, std::int64_t> sizes;
  history::Rows rows = database_->query("SELECT run, old FROM replacements", {});
  while (rows.next()) sizes[std::string(rows.bytes(0))] += stored_version(rows.bytes(1)).size;
  return sizes;
}

void StoredLedger::erase_run(const std::string& run) {
  database_->run("DELETE FROM replacements WHERE run = ?", {run});
}

}  // namespace systole::observer::follow
