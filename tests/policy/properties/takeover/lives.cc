#include "tests/policy/properties/takeover/lives.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/model/stream_position.h"

namespace systole::properties::takeover {
namespace {

constexpr int kNotInstalled = 5;
constexpr int kNotRunning = 7;
constexpr int kPromoted = 8;
constexpr int kFailedPromoted = 9;
constexpr int kTimedOut = 2;
constexpr int kPendingCode = 193;
/// The digests of no parameters, and of the default timeout alone.
constexpr std::string_view kDigest = "f2317cad3d54cec5d7d7aa7d0bf35cf8";
constexpr std::string_view kMonitorDigest = "4811cef7f7f94e3a35a70be7916cb2fd";
constexpr int kFirstTime = 1'600'000'000;

/// Adds each way in which `operation` can end without success.
void add_failures(const Life& life, std::string_view operation, std::vector<Life>& lives) {
  for (const int code : {1, kNotInstalled, 6}) lives.push_back(life.fail(operation, code));
  lives.push_back(life.time_out(operation));
  if (operation == "monitor") {
    if (life.may_be_promoted()) lives.push_back(life.fail(operation, kFailedPromoted));
    return;
  }
  lives.push_back(life.begin(operation));
  lives.push_back(life.lose(operation));
}

/// Adds the failures of the next operation, and those of the recovery from each.
void add_endings(const Life& life, std::vector<Life>& lives) {
  const std::string_view lowers = life.may_be_promoted() ? "demote" : "stop";
  lives.push_back(life);
  lives.push_back(life.doubt());
  add_failures(life, "monitor", lives);
  add_failures(life, lowers, lives);
  add_failures(life.fail("monitor", 1), lowers, lives);
  if (life.may_be_promoted()) add_failures(life.fail("demote", 1), "stop", lives);
}

/// The life as it is, and with each outcome of `operation`.
std::vector<Life> with_outcomes(const Life& life, std::string_view operation) {
  if (life.is_pending()) return {life};
  return {life, life.succeed(operation), life.fail(operation, 1), life.begin(operation)};
}

}  // namespace

Life Life::unknown() {
  Life life = Life().after("no record", "");
  life.may_be_promoted_ = true;
  return life;
}

Life Life::following(const Life& other) const {
  Life next = *this;
  next.calls_ = std::max(calls_, other.calls_);
  return next;
}

Life Life::migrating(std::string_view source, std::string_view target) const {
  Life next = *this;
  next.may_run_ = true;
  next.migration_ = base::cat(" migrate_source='", source, "' migrate_target='", target, "'");
  return next;
}

Life Life::after(std::string_view operation, std::string_view outcome) const {
  Life next = *this;
  next.name_ += base::cat(name_.empty() ? "" : ", ", operation, outcome);
  next.may_run_ = may_run_ || operation != "stop";
  next.may_be_promoted_ = may_be_promoted_ || operation == "promote";
  return next;
}

Life::Entry Life::entry_for(std::string_view operation) const {
  Entry entry{.operation = std::string(operation)};
  if (operation == "monitor") {
    entry.interval_ms = may_be_promoted_ ? 9000 : 10000;
    entry.expected = may_be_promoted_ ? kPromoted : 0;
  }
  entry.code = entry.expected;
  return entry;
}

void Life::write(Entry entry, bool is_failure) {
  entry.call = ++calls_;
  if (is_failure) entries_["last_failure_0"] = entry;
  if (is_failure && entry.expected != kNotRunning && !entry.operation.starts_with("migrate")) {
    counted_failures_.insert(base::cat(entry.operation, "_", entry.interval_ms));
  }
  const bool has_own_id = entry.interval_ms > 0 || entry.operation.starts_with("migrate");
  const std::string id = has_own_id ? base::cat(entry.operation, "_", entry.interval_ms) : "last_0";
  entries_[id] = std::move(entry);
}

Life Life::succeed(std::string_view operation) const {
  Life next = after(operation, "");
  next.write(entry_for(operation), false);
  if (operation == "demote") next.may_be_promoted_ = false;
  if (operation == "stop" || operation == "migrate_to") next.may_run_ = false;
  return next;
}

Life Life::probe(int code) const {
  Life next = after("probe", base::cat(" returns ", code));
  next.write({.operation = "monitor", .expected = kNotRunning, .code = code}, code != kNotRunning);
  next.may_run_ = code != kNotRunning;
  next.may_be_promoted_ = code != kNotRunning && code != 0;
  return next;
}

Life Life::fail(std::string_view operation, int code) const {
  Life next = after(operation, base::cat(" fails with ", code));
  Entry entry = entry_for(operation);
  entry.code = code;
  next.write(std::move(entry), true);
  return next;
}

Life Life::time_out(std::string_view operation) const {
  Life next = after(operation, " times out");
  Entry entry = entry_for(operation);
  entry.code = 1;
  entry.status = kTimedOut;
  next.write(std::move(entry), true);
  return next;
}

Life Life::begin(std::string_view operation) const {
  Life next = after(operation, " is pending");
  next.write({.operation = std::string(operation), .code = kPendingCode, .status = -1}, false);
  next.is_pending_ = true;
  return next;
}

Life Life::lose(std::string_view operation) const {
  Life next = after(operation, " is lost");
  const Entry entry{.operation = "asyncmon", .code = 1};
  next.entries_["last_0"] = next.entries_["last_failure_0"] = entry;
  next.needs_remote_node_ = true;
  return next;
}

Life Life::doubt() const {
  Life next = after("refresh", "");
  next.entries_.clear();
  next.is_doubted_ = next.needs_remote_node_ = true;
  return next;
}

std::string Life::record(std::string_view resource, std::string_view agent) const {
  if (is_unknown()) return {};
  std::string text = base::cat("<lrm_resource id='", resource, "' ", agent,
                               is_doubted_ ? " was-active='true'>" : ">");
  for (const auto& [id, entry] : entries_) {
    const std::string key =
        base::cat(entry.call, ":1:", entry.expected, ":0a1b2c3d-0000-4000-8000-00000000abcd");
    // The lost result of an operation has no number, and is newer than everything else.
    const int time = kFirstTime + (entry.call == 0 ? calls_ + 1 : entry.call);
    text += base::cat(
        "<lrm_rsc_op id='", resource, "_", id, "' operation_key='", resource, "_", entry.operation,
        "_", entry.interval_ms, "' operation='", entry.operation, "' transition-key='", key,
        "' transition-magic='", entry.status, ":", entry.code, ";", key, "' call-id='",
        entry.status < 0 ? -1 : entry.call, "' rc-code='", entry.code, "' op-status='",
        entry.status, "' interval='", entry.interval_ms, "' stream-position='",
        model::format_stream_position(static_cast<std::uint64_t>(time), key), "' last-rc-change='",
        time, "' op-digest='", entry.interval_ms > 0 ? kMonitorDigest : kDigest, "'",
        entry.operation.starts_with("migrate") ? migration_ : "", "/>");
  }
  return text + "</lrm_resource>";
}

std::vector<Life> all_lives(bool promotable) {
  std::vector<Life> lives{Life::unknown()};
  const Life absent = Life().probe(kNotRunning);
  add_failures(absent, "start", lives);
  add_failures(absent.fail("start", 1), "stop", lives);
  for (const Life& probed : {Life().probe(0), Life().probe(1)}) {
    lives.push_back(probed);
    add_failures(probed, "stop", lives);
  }
  const Life started = absent.succeed("start");
  add_endings(started, lives);
  add_endings(started.succeed("monitor"), lives);
  if (!promotable) return lives;
  add_failures(started.succeed("monitor"), "promote", lives);
  add_failures(started.fail("promote", 1), "demote", lives);
  for (const int code : {kPromoted, kFailedPromoted}) {
    lives.push_back(Life().probe(code));
    add_failures(Life().probe(code), "demote", lives);
  }
  const Life promoted = started.succeed("promote");
  add_endings(promoted, lives);
  add_endings(promoted.succeed("monitor"), lives);
  return lives;
}

std::vector<Migration> all_migrations(std::string_view source, std::string_view target) {
  const Life absent = Life().probe(kNotRunning);
  const Life leaving = absent.succeed("start").succeed("monitor").migrating(source, target);
  std::vector<Migration> begun;
  for (const Life& left : {leaving.fail("migrate_to", 1), leaving.begin("migrate_to")}) {
    begun.push_back({left, absent.migrating(source, target).following(left)});
  }
  const Life left = leaving.succeed("migrate_to");
  for (Life& arrived :
       with_outcomes(absent.migrating(source, target).following(left), "migrate_from")) {
    begun.push_back({left, std::move(arrived)});
  }
  std::vector<Migration> migrations;
  for (const Migration& migration : begun) {
    for (const Life& at_source :
         with_outcomes(migration.source.following(migration.target), "stop")) {
      // The agent of a migrate_to without a result may bring the service after any stop there.
      if (migration.source.is_pending()) {
        migrations.push_back({at_source, migration.target});
        continue;
      }
      for (Life& at_target : with_outcomes(migration.target.following(at_source), "stop")) {
        migrations.push_back({at_source, std::move(at_target)});
      }
    }
  }
  return migrations;
}

}  // namespace systole::properties::takeover
