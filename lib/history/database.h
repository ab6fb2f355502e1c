#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "lib/base/result.h"
#include "lib/history/event.h"

struct sqlite3;
struct sqlite3_stmt;

namespace systole::history {

/// The code of errors that mean a damaged file.
inline constexpr base::Errc kCorrupt = base::Errc::kDigestMismatch;

/// A value for a '?' of a statement. Text and bytes are never part of the SQL itself.
class Parameter {
 public:
  Parameter(std::int64_t number) : value_(number) {}
  Parameter(int number) : value_(std::int64_t{number}) {}
  Parameter(std::uint64_t number) : value_(static_cast<std::int64_t>(number)) {}
  Parameter(Time time) : value_(static_cast<std::int64_t>(time.time_since_epoch().count())) {}
  Parameter(EventId id) : Parameter(id.value()) {}
  Parameter(const std::string& bytes) : value_(std::string_view(bytes)) {}

 private:
  friend class Database;
  std::variant<std::int64_t, std::string_view> value_;
};

/// The rows of a running statement. At most one Rows of the same SQL may exist at a time.
class Rows {
 public:
  Rows(const Rows&) = delete;
  Rows& operator=(const Rows&) = delete;
  ~Rows();

  /// Moves to the next row. False at the end and after an error, which the database remembers.
  bool next();
  bool is_null(int column) const;
  std::int64_t number(int column) const;
  std::uint64_t bits(int column) const { return static_cast<std::uint64_t>(number(column)); }
  /// Limited to the times that the history can hold.
  Time time(int column) const;
  /// Valid until next().
  std::string_view bytes(int column) const;

 private:
  friend class Database;
  Rows(class Database& database, sqlite3_stmt* statement)
      : database_(database), statement_(statement) {}

  class Database& database_;
  sqlite3_stmt* statement_;
};

/// A connection to a history database.
///
/// Statements do not return errors. The first error is remembered instead, and every later
/// statement of the transaction does nothing, so callers check once, in transaction().
class Database {
 public:
  enum class Mode : std::uint8_t {
    kRead,
    kWrite,
    /// For a file that nobody writes. It creates no other file, so the folder may be read-only.
    kReadIdle,
  };

  /// kWrite creates a missing file, and migrates an older schema by `steps`: entry N is the SQL
  /// that turns version N into N + 1. Errors: kNoSuchFile, kPermission, kNoSpace, kCorrupt, and
  /// kVersion for a newer schema, which is left untouched.
  static base::Result<std::unique_ptr<Database>> open(const std::string& file, Mode mode);
  static base::Result<std::unique_ptr<Database>> open(const std::string& file, Mode mode,
                                                      std::span<const char* const> steps);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  /// `sql` must be a literal: its address is the key of the prepared statement.
  Rows query(const char* sql, std::initializer_list<Parameter> parameters = {});
  /// Returns the number of rows that the statement changed.
  std::int64_t run(const char* sql, std::initializer_list<Parameter> parameters = {});
  /// The first column of the first row; nothing without a row, or for NULL.
  std::optional<std::int64_t> number(const char* sql,
                                     std::initializer_list<Parameter> parameters = {});

  /// Makes the transaction fail, unless it has failed already.
  void fail(base::Error error);

  /// Runs `body` in one transaction, which is rolled back after an error.
  template <typename Body>
  base::Result<void> transaction(const Body& body) {
    run("BEGIN");
    body();
    return finish();
  }

  /// Reads the whole file. kCorrupt if it is damaged.
  base::Result<void> check();
  /// Writes the log into the file, syncs it, and gives unused pages and memory back.
  base::Result<void> settle();
  /// The size of the file without its unused pages.
  std::int64_t used_bytes();

 private:
  friend class Rows;
  Database(sqlite3* handle, std::string file) : handle_(handle), file_(std::move(file)) {}

  void note(int code);
  void script(const char* sql);
  base::Result<void> finish();
  base::Result<void> take_error();
  base::Result<void> prepare_schema(Mode mode, std::span<const char* const> steps);

  sqlite3* handle_;
  std::string file_;
  std::map<const char*, sqlite3_stmt*> statements_;
  std::optional<base::Error> error_;
};

/// The steps that lead to the schema of this release; their number is its version.
std::span<const char* const> schema_steps();

}  // namespace systole::history
