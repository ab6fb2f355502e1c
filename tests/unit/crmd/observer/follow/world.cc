#include "tests/unit/crmd/observer/follow/world.h"

#include <algorithm>
#include <ranges>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer::follow::sim {

using base::cat;
using std::chrono::milliseconds;

Node::Node(World& world, const std::string& name)
    : facts{.name = name, .is_on = true}, world_(world) {
  for (const char* each : {"/etc", "/opt"}) store(each, {std::string(kFolder)});
}

void Node::store(const std::string& key, File file) {
  file.serial = ++world_.serial;
  if (file.content.empty()) {
    disk.files.erase(key);
  } else {
    disk.files[key] = std::move(file);
  }
  if (replica) replica->recorder().notice(key, true);
}

void Node::write(const std::string& key, const std::string& text, const Version& traits) {
  for (const std::string& each : text == kFolder ? std::vector<std::string>() : list(key))
    write(each, "");
  const std::string above(folder_of(key));
  if (!text.empty() && above != "/" && above != key && content(above) != kFolder)
    write(above, std::string(kFolder));
  world_.edits[key].emplace(content(key), text);
  // A restore that is edited before it has lasted is one edit.
  for (LedgerData* each : {&disk.ledger, &flushed}) {
    const Version& recorded = each->rows[key].own.version;
    if (!recorded.has(Version::kOlder) && recorded.state.kind == State::Kind::kFile &&
        put_back_.contains(key))
      world_.edits[key].emplace(recorded.state.digest, text);
  }
  put_back_.erase(key);
  store(key, {text, world_.now.wall, 0, traits});
}

void Node::put_back(const std::string& key, File file) {
  // The node has gone back by itself, and may get the later versions again.
  for (LedgerData* each : {&disk.ledger, &flushed})
    std::erase_if(each->held, [&](const std::string& held) { return held.starts_with(key); });
  put_back_.insert(key);
  store(key, std::move(file));
}

std::string Node::content(const std::string& key) const {
  const auto found = disk.files.find(key);
  return found == disk.files.end() ? "" : found->second.content;
}

void Node::change(const std::function<void(NodeFacts&)>& edit) {
  edit(facts);
  inbox.emplace_back([this](Replica& own) { own.set_facts(facts); });
}

void Node::keep(const std::vector<std::string>& names) {
  world_.is_commanded = true;
  replica->recorder().insist(replica->choose(names), world_.now);
  world_.is_commanded = false;
}

Reason Node::reason(const std::string& key) const {
  const auto found = replica->differences().find(key);
  return found == replica->differences().end() ? Reason::kEqual : found->second.verdict.reason;
}

std::vector<std::string> Node::list(const std::string& key) {
  std::vector<std::string> keys;
  for (const auto& each : disk.files) {
    if (folder_of(each.first) == (key.empty() ? "/" : key) && each.first != key)
      keys.push_back(each.first);
  }
  return keys;
}

std::optional<std::string> Node::stamp(const std::string& key) {
  const std::string text = content(key);
  return text.empty() || text == kFolder ? text : cat(disk.files[key].serial);
}

std::vector<std::optional<Entry>> Node::look(std::span<const std::string> keys) {
  std::vector<std::optional<Entry>> entries;
  for (const std::string& key : keys) {
    Entry entry{{}, stamp(key).value_or(""), "/"};
    const auto file = disk.files.find(key);
    if (file == disk.files.end()) {
      // A package still lists a file that a person has deleted.
      entry.version.flags = find(key).own.version.flags & Version::kOwned;
    } else if (file->second.content == kFolder) {
      entry.version.state.kind = State::Kind::kFolder;
    } else {
      entry.version = file->second.traits;
      entry.version.state = {State::Kind::kFile, file->second.content.substr(0, 40), "",
                             key.ends_with("key") ? 0600U : 0644U};
      entry.version.size = std::ssize(file->second.content);
      entry.version.modified = file->second.modified;
    }
    entries.emplace_back(entry);
  }
  return entries;
}

base::Result<std::string> Node::read(const std::string& key, std::int64_t offset,
                                     std::size_t most) {
  return content(key).substr(static_cast<std::size_t>(offset), most);
}

base::Result<void> Node::stage(std::size_t position, std::int64_t offset, std::string_view bytes) {
  staged_[position].resize(static_cast<std::size_t>(offset));
  staged_[position] += bytes;
  return {};
}

base::Result<void> Node::check(const Installation& installation, const std::string& text) {
  const std::string& key = installation.key;
  if (stamp(key) != installation.present.stamp) return {base::Errc::kBusy, "changed"};
  if (const std::string above(folder_of(key));
      above != "/" && above != key && content(above) != kFolder)
    return {base::Errc::kIo, "no folder"};
  if (text != kFolder && !list(key).empty())
    return {text.empty() ? base::Errc::kNotFound : base::Errc::kExists, "not empty"};
  const Version& version = installation.version;
  const auto note = [&](std::string_view what) {
    world_.violations.push_back(cat(facts.name, " ", what, " in ", key, ": '",
                                    content(key).substr(0, 40), "' became '", text.substr(0, 40),
                                    "'"));
  };
  if (version.state.kind == State::Kind::kFile &&
      (text.substr(0, 40) != version.state.digest || std::ssize(text) != version.size))
    note("got a wrong content");
  const auto is_chosen = [&](std::uint64_t id) { return world_.chosen.contains(id); };
  if (is_chosen(version.id)) world_.edits[key].emplace(content(key), text);
  if (is_chosen(version.id) || std::ranges::any_of(version.ancestors, is_chosen)) return {};
  if (!world_.leads_to(key, content(key), text)) note("lost a version");
  if (version.state.kind == State::Kind::kFile &&
      disk.ledger.held.contains(key + version.state.digest))
    note("went back");
  return {};
}

void Node::install(std::span<Installation> installations) {
  for (std::size_t position = 0; position < installations.size(); ++position) {
    Installation& each = installations[position];
    const std::string text =
        each.version.state.kind == State::Kind::kFolder ? std::string(kFolder) : staged_[position];
    if (const auto fits = check(each, text); !fits) {
      each.result = fits.error();
      continue;
    }
    Version traits{.neutral = each.version.neutral,
                   .named_nodes = each.version.named_nodes,
                   .package = each.version.package};
    store(each.key, {text, each.version.modified, 0, traits});
    each.result = stamp(each.key).value_or("");
    installed.push_back(each.key);
  }
}

Ledger::Row Node::find(const std::string& key) {
  const auto found = disk.ledger.rows.find(key);
  return found == disk.ledger.rows.end() ? Row() : found->second;
}

void Node::put(const std::string& key, const Entry& entry, bool is_news) {
  if (world_.is_commanded) world_.chosen.insert(entry.version.id);
  disk.ledger.rows[key].own = entry;
  disk.ledger.held.insert(key + entry.version.state.digest);
  if (!is_news) return;
  disk.ledger.numbered[last_number() + 1] = key;
  std::erase_if(disk.ledger.numbered, [&, last = last_number()](const auto& each) {
    return each.second == key && each.first != last;
  });
}

void Node::erase(const std::string& key) {
  disk.ledger.rows.erase(key);
}

std::uint64_t Node::last_number() {
  return disk.ledger.numbered.empty() ? 0 : disk.ledger.numbered.rbegin()->first;
}

std::vector<Ledger::Numbered> Node::after_number(std::uint64_t number, std::size_t most) {
  std::vector<Numbered> all;
  for (const auto& [each, key] : disk.ledger.numbered) {
    const Version version = find(key).own.version;
    if (each > number && version.id != 0 && all.size() < most)
      all.push_back({each, to_row(key, version)});
  }
  return all;
}

std::vector<std::string> Node::after_key(const std::string& key, std::size_t most) {
  std::vector<std::string> keys;
  const auto& rows = disk.ledger.rows;
  for (auto each = rows.upper_bound(key); each != rows.end() && keys.size() < most; ++each)
    keys.push_back(each->first);
  return keys;
}

void Node::put_peer(const std::string& node, const std::string& key, const Version& version) {
  disk.ledger.rows[key].peers[node] = version;
}

void Node::clear_peer(const std::string& node) {
  for (auto& each : disk.ledger.rows) each.second.peers.erase(node);
}

World::World(int count, std::uint64_t seed) : random(seed) {
  for (int number = 1; number <= count; ++number)
    nodes.push_back(std::make_unique<Node>(*this, cat("node", number)));
}

void World::boot(Node& node) {
  if (node.replica) return;
  node.member = cat(node.facts.name, ".", ++serial);
  node.replica = std::make_unique<Replica>(
      Recorder::Context{node, node, lists, node.facts.name, [this] { return random() | 1U; }});
  node.replica->set_facts(node.facts);
  node.replica->recorder().scan(node.scope);
  join(node);
}

void World::boot_all() {
  for (const auto& each : nodes) boot(*each);
}

void World::cut_power(Node& node) {
  if (!node.replica) return;
  leave(node);
  node.replica.reset();
  node.inbox.clear();
  node.disk.ledger = node.flushed;
}

void World::leave(Node& node) {
  for (const auto& other : nodes) {
    if (other.get() == &node || !other->replica || other->partition != node.partition) continue;
    other->inbox.emplace_back([gone = node.member](Replica& each) { each.forget(gone); });
    node.inbox.emplace_back([gone = other->member](Replica& each) { each.forget(gone); });
  }
}

void World::join(Node& node) {
  for (const auto& each : nodes) {
    if (each->replica && each->partition == node.partition)
      each->inbox.emplace_back(&Replica::greet);
  }
}

void World::move_to(Node& node, int partition) {
  if (node.partition == partition) return;
  if (node.replica) leave(node);
  node.partition = partition;
  if (node.replica) join(node);
}

void World::work(Node& node) {
  if (!node.inbox.empty()) {
    const auto event = std::move(node.inbox.front());
    node.inbox.pop_front();
    event(*node.replica);
  }
  node.replica->work(now);
  for (const std::string& message : node.replica->take_messages()) {
    for (const auto& other : nodes) {
      if (other.get() == &node || !other->replica || other->partition != node.partition) continue;
      other->inbox.emplace_back(
          [sender = node.member, message](Replica& each) { each.receive(sender, message); });
    }
  }
}

bool World::step() {
  std::vector<Node*> busy;
  for (const auto& each : nodes) {
    if (each->replica &&
        (!each->inbox.empty() || each->replica->due().value_or(milliseconds::max()) <= now.boot))
      busy.push_back(each.get());
  }
  if (!busy.empty()) work(*busy[random() % busy.size()]);
  return !busy.empty();
}

void World::run_steps(int count) {
  while (count-- > 0) step();
  now = {now.boot + std::chrono::seconds(1), now.wall + 1};
}

void World::run(std::chrono::seconds time) {
  constexpr int kMostSteps = 100'000;
  for (const milliseconds end = now.boot + time; now.boot < end;) {
    int steps = 0;
    while (step() && ++steps < kMostSteps) {
    }
    if (steps == kMostSteps) return violations.emplace_back("the nodes never come to rest"), void();
    milliseconds next = end;
    for (const auto& each : nodes) {
      if (each->replica) next = std::min(next, each->replica->due().value_or(end));
    }
    const auto passed = std::chrono::ceil<std::chrono::seconds>(next - now.boot);
    now = {now.boot + passed, now.wall + passed.count()};
  }
}

bool World::leads_to(const std::string& key, const std::string& from, const std::string& to) const {
  const auto of_key = edits.find(key);
  std::vector<std::string> reached = {from};
  for (std::size_t i = 0; of_key != edits.end() && i < reached.size(); ++i) {
    for (const auto& [before, after] : of_key->second) {
      if (before.substr(0, 40) == reached[i].substr(0, 40) &&
          !std::ranges::contains(reached, after))
        reached.push_back(after);
    }
  }
  return std::ranges::contains(reached, to);
}

}  // namespace systole::observer::follow::sim
