#include "crmd/observer/follow/core/recorder.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/fnv.h"
#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

using enum Version::Flag;

constexpr std::size_t kKeysInOneStep = 256;
/// A node that has missed more changes of a key still finds its version, because that is spared.
constexpr std::size_t kMostAncestors = 24;
/// Longer than the day between two runs of a configuration manager.
constexpr UnixTime kUnrestMemory = UnixTime{36} * 3600;
constexpr UnixTime kDeletionMemory = UnixTime{180} * 24 * 3600;

/// The changes that wait for each other: all settings and accounts, or one application.
std::string area_of(const std::string& key) {
  if (!key.starts_with('/') || lies_in(key, "/etc")) return "/etc";
  std::size_t end = 0;
  for (int parts = lies_in_any(key, "/usr /var") ? 3 : 2; parts > 0 && end != std::string::npos;
       --parts)
    end = key.find('/', end + 1);
  return key.substr(0, end);
}

/// Puts `other` and its ancestors before those of `version`.
void add_ancestors(Version& version, const Version& other, const Ledger::Row& row) {
  std::vector<std::uint64_t> all = {other.id};
  all.append_range(other.ancestors);
  all.append_range(std::exchange(version.ancestors, {}));
  for (const std::uint64_t id : all) {
    const auto has_it = [&](const auto& peer) { return peer.second.id == id; };
    if (id == 0 || id == version.id || std::ranges::contains(version.ancestors, id)) continue;
    if (version.ancestors.size() < kMostAncestors || std::ranges::any_of(row.peers, has_it))
      version.ancestors.push_back(id);
  }
}

/// A restore keeps the times of the files. An edit or a deployment gives them later ones.
bool is_older(const Entry& seen, const Entry& before) {
  if (before.version.id == 0 || seen.version.state == before.version.state) return false;
  const State::Kind kind = seen.version.state.kind;
  return (!before.volume.empty() && seen.volume != before.volume) ||
         ((kind == State::Kind::kFile || kind == State::Kind::kLink) &&
          seen.version.modified < before.version.modified);
}

}  // namespace

Recorder::Recorder(Context context)
    : context_(std::move(context)),
      scanned_(parse_scope(context_.ledger.setting("scanned"))),
      settings_(context_.ledger.setting("settings")) {}

void Recorder::scan(Scope scope) {
  is_scanning_ = is_scanning_ || is_overfull() || scope != scanned_;
  scope_ = std::move(scope);
  visited_ = 0;
  visits_[""] = true;
  sweeps_[""] = "";
}

bool Recorder::covers(const std::string& key) const {
  return scope_.covers(key) && !context_.lists.is_identity(key) && !is_kept_by_jobs(key);
}

void Recorder::notice(const std::string& key, bool is_deep) {
  if (is_overfull() || !is_valid_key(key) || !covers(key)) return;
  visits_[key] |= is_deep;
  if (is_deep) sweeps_[key + "/"] = key + "/";
}

void Recorder::visit(Now now) {
  // The last key first, so that the queue holds only one line of folders.
  for (std::size_t step = 0; step < kKeysInOneStep && !visits_.empty(); ++step) {
    const auto node = visits_.extract(std::prev(visits_.end()));
    if (!node.key().empty()) touch(node.key(), now);
    if (!node.mapped()) continue;
    for (const std::string& each : context_.tree.list(node.key())) {
      if (!is_valid_key(each) || !covers(each)) continue;
      visits_[each] = true;
      // Only a whole scan knows the number of keys.
      if (sweeps_.contains("")) ++visited_;
    }
  }
  if (!is_overfull()) return;
  is_scanning_ = true;
  visits_.clear();
  sweeps_.clear();
  found_.clear();
}

void Recorder::sweep(Now now) {
  const auto sweep = sweeps_.begin();
  const std::vector<std::string> keys = context_.ledger.after_key(sweep->second, kKeysInOneStep);
  for (const std::string& key : keys) {
    if (!key.starts_with(sweep->first)) return void(sweeps_.erase(sweep));
    sweep->second = key;
    const Version own = context_.ledger.find(key).own.version;
    if (own.id == 0) continue;
    // A folder that returns from a mirror must not look as if its files had been deleted.
    if (!covers(key) || (!own.state.exists() && now.wall - own.made > kDeletionMemory)) {
      context_.ledger.erase(key);
      stop_waiting(key);
    } else {
      touch(key, now);
    }
  }
  if (keys.size() < kKeysInOneStep) sweeps_.erase(sweep);
}

void Recorder::touch(const std::string& key, Now now) {
  const std::optional<std::string> stamp = context_.tree.stamp(key);
  const Ledger::Row row = context_.ledger.find(key);
  const Version& own = row.own.version;
  if (!stamp || *stamp == row.own.stamp) return stop_waiting(key);
  // The watch that has named the writer does not see every write, so data remain data.
  const bool was_data = own.has(kData) && own.state.exists();
  if (was_data || (!stamp->empty() && context_.tree.is_data(key))) {
    stop_waiting(key);
    if (was_data && !stamp->empty()) return;
    const State state{stamp->empty() ? State::Kind::kAbsent : State::Kind::kFile};
    return put(key,
               {successor(row, {.state = state, .flags = kData}, now), *stamp, row.own.volume});
  }
  if (own.id == 0 && !scanned_.covers(key)) return found_.push_back(key);
  const auto [area, is_new] = areas_.try_emplace(area_of(key));
  if (is_new) area->second.first = now.boot;
  Wait& wait = area->second.keys.try_emplace(key, Wait{now.boot}).first->second;
  const std::size_t hash = std::hash<std::string>()(*stamp);
  if (std::exchange(wait.stamp_hash, hash) == hash) return;
  wait.is_gone = stamp->empty();
  area->second.last = wait.last = now.boot;
}

void Recorder::stop_waiting(const std::string& key) {
  const auto area = areas_.find(area_of(key));
  if (area == areas_.end()) return;
  area->second.keys.erase(key);
  if (area->second.keys.empty()) areas_.erase(area);
}

bool Recorder::is_waiting(const std::string& key) const {
  const auto area = areas_.find(area_of(key));
  return area != areas_.end() && area->second.keys.contains(key);
}

std::size_t Recorder::waiting_count() const {
  std::size_t count = batch_.present.size() + batch_.gone.size();
  for (const auto& each : areas_) count += each.second.keys.size();
  return count;
}

std::vector<std::string> Recorder::waiting_keys(std::size_t most) const {
  std::vector<std::string> keys;
  for (const auto& area : areas_) {
    for (const auto& each : area.second.keys) {
      if (keys.size() == most) return keys;
      keys.push_back(each.first);
    }
  }
  return keys;
}

void Recorder::note_failure() {
  if (areas_.empty()) return;
  // They are recorded at once, so that the suspicion outlasts a fencing.
  for (const auto& area : std::exchange(areas_, {})) {
    for (const auto& [key, wait] : area.second.keys)
      (wait.is_gone ? batch_.gone : batch_.present).push_back(key);
  }
  batch_.flags |= kSuspect;
}

void Recorder::clear_flag(const std::string& key, Version::Flag flag, Now now) {
  const Ledger::Row row = context_.ledger.find(key);
  Entry entry = row.own;
  if (!entry.version.has(flag) || context_.tree.stamp(key) != entry.stamp) return;
  entry.version.flags &= ~flag;
  entry.version = successor(row, entry.version, now);
  put(key, entry);
}

void Recorder::note_recovery(Now now) {
  for (const std::string& key : std::exchange(suspects_, {})) clear_flag(key, kSuspect, now);
}

void Recorder::note_settings(const ServiceSettings::Use& use, Now now) {
  for (const std::string& path : settings_.update(use, now)) {
    const auto keys = path.ends_with('/') ? context_.tree.list(path.substr(0, path.size() - 1))
                                          : std::vector{path};
    for (const std::string& key : keys) clear_flag(key, kUntested, now);
  }
  if (const std::string text = settings_.to_text(); text != context_.ledger.setting("settings"))
    context_.ledger.set("settings", text);
}

std::optional<std::chrono::milliseconds> Recorder::due() const {
  if (is_looking() || !changed_.empty() || is_recording()) return std::chrono::milliseconds();
  std::optional<std::chrono::milliseconds> first;
  for (const auto& [name, area] : areas_) {
    const auto time = std::min(area.last + kQuietTime, area.first + kLongestWait);
    first = std::min(first.value_or(time), time);
  }
  return first;
}

void Recorder::take_due_area(Now now) {
  const auto due = std::ranges::find_if(areas_, [&](const auto& each) {
    return now.boot >= std::min(each.second.last + kQuietTime, each.second.first + kLongestWait);
  });
  if (due == areas_.end()) return;
  Area& area = due->second;
  area.first = now.boot;
  std::erase_if(area.keys, [&](const auto& each) {
    const Wait& wait = each.second;
    const bool is_quiet = now.boot >= wait.last + kQuietTime;
    if (!is_quiet && now.boot < wait.first + kLongestWait) {
      area.first = std::min(area.first, wait.first);
      return false;
    }
    (wait.is_gone ? batch_.gone : batch_.present).push_back(each.first);
    if (!is_quiet) batch_.restless.insert(each.first);
    return true;
  });
  if (area.keys.empty()) areas_.erase(due);
}

void Recorder::record_batch(Now now) {
  std::vector<std::string>& keys = batch_.present.empty() ? batch_.gone : batch_.present;
  const std::size_t rest = keys.size() - std::min(keys.size(), kKeysInOneStep);
  std::vector<std::optional<Entry>> seen = context_.tree.look(std::span(keys).subspan(rest));
  // One older file holds the others back too, or the other nodes would get half of a release.
  for (std::size_t i = 0; i < seen.size(); ++i) {
    const std::optional<Entry>& entry = seen[i];
    if (entry && is_older(*entry, context_.ledger.find(keys[rest + i]).own)) batch_.flags |= kOlder;
  }
  for (std::size_t i = 0; i < seen.size(); ++i) {
    if (!covers(keys[rest + i])) continue;
    if (std::optional<Entry>& entry = seen[i]) record(keys[rest + i], std::move(*entry), now);
  }
  keys.resize(rest);
  if (!is_recording()) batch_ = {};
}

void Recorder::record_found() {
  const std::vector<std::string> keys = std::exchange(found_, {});
  std::vector<std::optional<Entry>> seen = context_.tree.look(keys);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    Entry entry = std::move(seen[i]).value_or(Entry{});
    Version& version = entry.version;
    if (!version.state.exists()) continue;
    version.flags |= kFound;
    // Equal files get the same id on all nodes. A rebuilt node thus has an ancestor of each
    // version that began as the package's.
    const State& state = version.state;
    version.id = base::fnv1a(base::cat(keys[i], " ", static_cast<char>(state.kind), state.digest,
                                       state.owner, state.mode, state.attributes)) |
                 1U;
    put(keys[i], entry);
  }
}

void Recorder::record(const std::string& key, Entry seen, Now now) {
  const Ledger::Row row = context_.ledger.find(key);
  const Version& before = row.own.version;
  Version& version = seen.version;
  if (version.state == before.state) {
    if (before.id == 0) return;
    context_.ledger.put(key, {before, seen.stamp, seen.volume}, false);
    // It may have missed an agreement while its stamp was out of date.
    return changed_.push_back(key);
  }
  if (!version.state.exists()) {
    // A file that comes back with its old time may be from a backup.
    version.modified = now.wall;
    if (!before.package.empty()) version.package = before.package;
    // The package has dropped the file, or was removed.
    if (before.has(kOwned) && !version.has(kOwned)) version.flags |= kDefault;
    // Somebody may have tidied or restored a machine that seemed unused.
    if (!serves_ && !batch_.has_written && !version.has(kDefault)) version.flags |= kLost;
  }
  // Another owner or mode does not test the content.
  if (version.state.digest == before.state.digest) version.flags |= before.flags & kUntested;
  if (version.state.exists() && !version.has(kDefault) &&
      settings_.is_untested(key, version.modified))
    version.flags |= kUntested;
  batch_.has_written = batch_.has_written || version.state.exists();
  version.flags |= batch_.flags;
  if (version.has(kSuspect)) suspects_.insert(key);
  version = successor(row, std::move(version), now);
  if (batch_.restless.contains(key)) version.unrest += 2;
  put(key, seen);
}

Version Recorder::successor(const Ledger::Row& row, Version version, Now now) const {
  const Version& before = row.own.version;
  version.id = context_.new_id();
  version.author = context_.node;
  version.made = now.wall;
  version.earlier_digest = before.state.digest;
  version.ancestors.clear();
  // A restore takes no account of the later versions, and so neither does an edit after it.
  if (!version.has(kOlder)) add_ancestors(version, before, row);
  if (before.author.empty() || now.wall - before.made > kUnrestMemory) return version;
  version.unrest = before.unrest;
  if (before.author != context_.node)
    version.unrest += version.state.digest == before.earlier_digest ? 2 : 1;
  return version;
}

void Recorder::put(const std::string& key, const Entry& entry) {
  context_.ledger.put(key, entry, true);
  changed_.push_back(key);
}

void Recorder::insist(std::span<const std::string> keys, Now now) {
  for (const auto chunk : keys | std::views::chunk(kKeysInOneStep)) {
    for (auto&& [key, seen] : std::views::zip(chunk, context_.tree.look(chunk))) {
      if (!seen) continue;
      const Ledger::Row row = context_.ledger.find(key);
      Version& version = seen->version;
      version.flags = (version.flags & ~kOlder) | kForced;
      if (!version.state.exists()) version.modified = now.wall;
      version = successor(row, std::move(version), now);
      version.unrest = 0;
      for (const auto& peer : row.peers) add_ancestors(version, peer.second, row);
      stop_waiting(key);
      put(key, *seen);
    }
  }
}

void Recorder::adopt(const std::string& key, Ledger::Row& row, const Version& other) {
  Version& own = row.own.version;
  if (own.id == 0 || other.id == 0 || own.id == other.id || own.replaces(other)) return;
  // A change that is not recorded yet was made without the other version, and must not replace it.
  if (context_.tree.stamp(key) != row.own.stamp) return;
  add_ancestors(own, other, row);
  context_.ledger.put(key, row.own, true);
}

void Recorder::note_installed(const Installation& done) {
  const Ledger::Row row = context_.ledger.find(done.key);
  Entry entry{done.version, *done.result, done.present.volume};
  add_ancestors(entry.version, row.own.version, row);
  stop_waiting(done.key);
  put(done.key, entry);
}

std::vector<std::string> Recorder::work(Now now) {
  if (found_.size() >= kKeysInOneStep || (!found_.empty() && visits_.empty())) {
    record_found();
  } else if (!visits_.empty()) {
    visit(now);
  } else if (!sweeps_.empty()) {
    sweep(now);
  } else {
    if (!is_recording()) take_due_area(now);
    if (is_recording()) record_batch(now);
  }
  if (is_scanning_ && !is_looking() && !is_overfull() && !scope_.roots.empty()) {
    is_scanning_ = false;
    scanned_ = scope_;
    std::string text;
    append_scope(scanned_, text);
    context_.ledger.set("scanned", text);
  }
  return std::exchange(changed_, {});
}

}  // namespace systole::observer::follow
