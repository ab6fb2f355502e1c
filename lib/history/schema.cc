#include "lib/history/database.h"

namespace systole::history {
namespace {

// Times are milliseconds since 1970. Never edit a released step: append the next one.
constexpr const char* kSchemaSteps[] = {
    R"sql(
CREATE TABLE events (
  time INTEGER NOT NULL, id INTEGER NOT NULL, subset INTEGER NOT NULL, from_dc INTEGER NOT NULL,
  body BLOB NOT NULL, PRIMARY KEY (time, id)) WITHOUT ROWID;
CREATE UNIQUE INDEX events_by_id ON events (id);
CREATE INDEX configuration_events ON events (time, id) WHERE subset = 2;

-- The exclusive or of the fingerprints of each hour's events, which peers compare.
CREATE TABLE hours (hour INTEGER PRIMARY KEY, digest INTEGER NOT NULL);

-- When each stream of each node was recorded. The last two columns are for this node's streams.
CREATE TABLE streams (
  stream INTEGER PRIMARY KEY, node BLOB NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL,
  sequence INTEGER, live INTEGER NOT NULL DEFAULT 0);

-- Compressed CIBs (is_cib = 1), and the lists of patches between them.
CREATE TABLE states (
  stream INTEGER NOT NULL, sequence INTEGER NOT NULL, is_cib INTEGER NOT NULL,
  time INTEGER NOT NULL, body BLOB NOT NULL, UNIQUE (stream, sequence, is_cib));
CREATE INDEX cibs ON states (stream, time) WHERE is_cib = 1;

-- The periods of other nodes' streams whose states were copied.
CREATE TABLE copies (stream INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL);

-- Events and states before these times were deleted to keep the size limit.
CREATE TABLE floors (events INTEGER NOT NULL, states INTEGER NOT NULL);
INSERT INTO floors VALUES (0, 0);
)sql",
};

}  // namespace

std::span<const char* const> schema_steps() {
  return kSchemaSteps;
}

}  // namespace systole::history
