#include "lib/history/database.h"

#include <sqlite3.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "lib/base/strings.h"
#include "lib/history/source.h"

namespace systole::history {
namespace {

using base::Errc;

constexpr int kBusyTimeoutMs = 2000;
constexpr std::int64_t kApplicationId = 0x53595348;  // "SYSH"

// Commits are not synced: that would compete with the CIB for the disk during a failover. The
// recorder calls settle() when the cluster is quiet, and a power cut never damages the file.
constexpr const char* kWriterSettings =
    "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
    "PRAGMA cache_size = -512; PRAGMA wal_autocheckpoint = 256; PRAGMA journal_size_limit = 0;";

Errc errc_of(int code) {
  switch (code & 0xff) {
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_CONSTRAINT:  // Our statements violate none unless an index is damaged.
    case SQLITE_ERROR:       // Likewise for a table that is missing.
      return kCorrupt;
    case SQLITE_FULL:
      return Errc::kNoSpace;
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return Errc::kBusy;
    case SQLITE_PERM:
    case SQLITE_READONLY:
      return Errc::kPermission;
    default:
      return Errc::kIo;
  }
}

/// SQLite ignores the write-ahead log of an immutable file, so a file that has one is read in the
/// usual way.
std::string uri_of(const std::string& file, Database::Mode mode) {
  std::string uri = file.starts_with('/') ? "file://" : "file:./";
  for (const char c : file) {
    const std::size_t special = std::string_view("%?#").find(c);
    uri += special == std::string_view::npos ? std::string(1, c)
                                             : std::array{"%25", "%3F", "%23"}[special];
  }
  if (mode != Database::Mode::kReadIdle) return uri;
  std::error_code error;
  const std::string log = std::filesystem::canonical(file, error).string() + "-wal";
  return error || access(log.c_str(), F_OK) == 0 ? uri : uri + "?immutable=1";
}

}  // namespace

Rows::~Rows() {
  if (statement_ != nullptr) sqlite3_reset(statement_);
}

bool Rows::next() {
  if (statement_ == nullptr || database_.error_) return false;
  const int code = sqlite3_step(statement_);
  if (code == SQLITE_ROW) return true;
  if (code != SQLITE_DONE) database_.note(code);
  // Another step would run the statement again.
  sqlite3_reset(std::exchange(statement_, nullptr));
  return false;
}

bool Rows::is_null(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

std::int64_t Rows::number(int column) const {
  return sqlite3_column_int64(statement_, column);
}

Time Rows::time(int column) const {
  return std::clamp(Time(Milliseconds(number(column))), kEarliest, kLatest);
}

std::string_view Rows::bytes(int column) const {
  const auto* data = static_cast<const char*>(sqlite3_column_blob(statement_, column));
  if (data == nullptr) return {};
  return {data, static_cast<std::size_t>(sqlite3_column_bytes(statement_, column))};
}

base::Result<std::unique_ptr<Database>> Database::open(const std::string& file, Mode mode) {
  return open(file, mode, schema_steps());
}

base::Result<std::unique_ptr<Database>> Database::open(const std::string& file, Mode mode,
                                                       std::span<const char* const> steps) {
  if (mode != Mode::kWrite && access(file.c_str(), R_OK) != 0) {
    const int number = errno;
    return {number == EACCES ? Errc::kPermission : Errc::kNoSuchFile,
            base::cat("cannot read ", file, ": ", std::strerror(number))};
  }
  sqlite3* handle = nullptr;
  const int flags =
      mode == Mode::kWrite ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE : SQLITE_OPEN_READONLY;
  const int code = sqlite3_open_v2(uri_of(file, mode).c_str(), &handle,
                                   flags | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, nullptr);
  std::unique_ptr<Database> database(new Database(handle, file));
  database->note(code);
  if (code == SQLITE_OK) {
    sqlite3_busy_timeout(handle, kBusyTimeoutMs);
    // Root reads a file that the unprivileged recorder has written.
    sqlite3_db_config(handle, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, nullptr);
    sqlite3_db_config(handle, SQLITE_DBCONFIG_ENABLE_VIEW, 0, nullptr);
  }
  if (auto ready = database->prepare_schema(mode, steps); !ready) return ready.error();
  return database;
}

base::Result<void> Database::prepare_schema(Mode mode, std::span<const char* const> steps) {
  const std::int64_t version = number("PRAGMA user_version").value_or(0);
  const std::int64_t application = number("PRAGMA application_id").value_or(0);
  const bool empty = number("SELECT count(*) FROM sqlite_schema") == 0;
  if (auto read = take_error(); !read) return read;
  const auto newest = static_cast<std::int64_t>(steps.size());
  if (empty && mode != Mode::kWrite) return {Errc::kNoSuchFile, base::cat(file_, " is empty")};
  if (version < 0 || (!empty && application != kApplicationId)) {
    return {kCorrupt, base::cat(file_, " is not a history database")};
  }
  if (version > newest || (version < newest && mode != Mode::kWrite)) {
    return {Errc::kVersion,
            base::cat(file_, " has schema version ", version, ", and this release uses version ",
                      newest, version > newest ? "" : "; the recorder migrates it when it starts")};
  }
  if (mode != Mode::kWrite) return {};
  script(kWriterSettings);
  if (version == newest) return take_error();
  return transaction([&] {
    for (const char* step : steps.subspan(static_cast<std::size_t>(version))) script(step);
    script(base::cat("PRAGMA application_id = ", kApplicationId, "; PRAGMA user_version = ", newest)
               .c_str());
  });
}

Database::~Database() {
  for (const auto& [sql, statement] : statements_) sqlite3_finalize(statement);
  sqlite3_close(handle_);
}

void Database::note(int code) {
  if (code == SQLITE_OK) return;
  fail({errc_of(code), base::cat(file_, ": ", sqlite3_errmsg(handle_))});
}

void Database::fail(base::Error error) {
  if (!error_) error_ = std::move(error);
}

void Database::script(const char* sql) {
  if (!error_) note(sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr));
}

Rows Database::query(const char* sql, std::initializer_list<Parameter> parameters) {
  if (error_) return {*this, nullptr};
  sqlite3_stmt*& statement = statements_[sql];
  if (statement == nullptr) note(sqlite3_prepare_v2(handle_, sql, -1, &statement, nullptr));
  if (error_) return {*this, nullptr};
  int index = 0;
  for (const Parameter& parameter : parameters) {
    if (const auto* bytes = std::get_if<std::string_view>(&parameter.value_)) {
      // NOLINTNEXTLINE(performance-no-int-to-ptr): SQLITE_TRANSIENT is such a cast.
      note(sqlite3_bind_blob64(statement, ++index, bytes->data(), bytes->size(), SQLITE_TRANSIENT));
    } else {
      note(sqlite3_bind_int64(statement, ++index, std::get<std::int64_t>(parameter.value_)));
    }
  }
  return {*this, statement};
}

std::int64_t Database::run(const char* sql, std::initializer_list<Parameter> parameters) {
  query(sql, parameters).next();
  return error_ ? 0 : sqlite3_changes64(handle_);
}

std::optional<std::int64_t> Database::number(const char* sql,
                                             std::initializer_list<Parameter> parameters) {
  Rows rows = query(sql, parameters);
  if (!rows.next() || rows.is_null(0)) return std::nullopt;
  return rows.number(0);
}

base::Result<void> Database::take_error() {
  if (!error_) return {};
  return *std::exchange(error_, std::nullopt);
}

base::Result<void> Database::finish() {
  run("COMMIT");
  // Some errors end the transaction by themselves; the rollback then fails without harm.
  if (error_) sqlite3_exec(handle_, "ROLLBACK", nullptr, nullptr, nullptr);
  return take_error();
}

base::Result<void> Database::check() {
  if (Rows rows = query("PRAGMA quick_check(1)"); rows.next() && rows.bytes(0) != "ok") {
    fail({kCorrupt, base::cat(file_, ": ", rows.bytes(0))});
  }
  return take_error();
}

base::Result<void> Database::settle() {
  script("PRAGMA incremental_vacuum; PRAGMA wal_checkpoint(PASSIVE);");
  // A prepared statement keeps a copy of its last parameters, which may be a whole CIB.
  for (const auto& [sql, statement] : std::exchange(statements_, {})) sqlite3_finalize(statement);
  sqlite3_db_release_memory(handle_);
  return take_error();
}

std::int64_t Database::used_bytes() {
  return (number("PRAGMA page_count").value_or(0) - number("PRAGMA freelist_count").value_or(0)) *
         number("PRAGMA page_size").value_or(0);
}

}  // namespace systole::history
