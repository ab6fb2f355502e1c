#pragma once

#include <deque>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/replica.h"

/// Nodes with the real replica, whose disks, ledgers, network and clock are simulated. The world
/// knows what people have written, and judges each installation by that alone.
namespace systole::observer::follow::sim {

inline constexpr std::string_view kFolder = "(folder)";

struct File {
  std::string content;
  UnixTime modified = 0;
  int serial = 0;
  Version traits{};  ///< its package, flags, named nodes and neutral digest
};

struct LedgerData {
  std::map<std::string, Ledger::Row> rows;
  std::map<std::uint64_t, std::string> numbered;
  std::map<std::string, std::string> settings;
  /// For the judge: each content that has lasted on the node. A shorter one was no change.
  std::set<std::string> held;
};

/// What a snapshot of a machine holds.
struct Disk {
  std::map<std::string, File> files;
  LedgerData ledger;
};

class World;

class Node final : public Tree, public Ledger {
 public:
  Node(World& world, const std::string& name);

  /// A person's edit. An empty content deletes the file, and everything in it.
  void write(const std::string& key, const std::string& content, const Version& traits = {});
  /// The file comes from a backup, with its old time.
  void put_back(const std::string& key, File file);
  /// Empty if it is absent.
  std::string content(const std::string& key) const;
  void change(const std::function<void(NodeFacts&)>& edit);
  /// What `systole files keep` does.
  void keep(const std::vector<std::string>& names);
  Reason reason(const std::string& key) const;

  std::vector<std::string> list(const std::string& key) override;
  std::optional<std::string> stamp(const std::string& key) override;
  bool is_data(const std::string& key) override { return data.contains(key); }
  std::vector<std::optional<Entry>> look(std::span<const std::string> keys) override;
  base::Result<std::string> read(const std::string& key, std::int64_t offset,
                                 std::size_t most) override;
  base::Result<void> stage(std::size_t position, std::int64_t offset,
                           std::string_view bytes) override;
  void install(std::span<Installation> installations) override;

  Row find(const std::string& key) override;
  void put(const std::string& key, const Entry& entry, bool is_news) override;
  void erase(const std::string& key) override;
  std::uint64_t last_number() override;
  std::vector<Numbered> after_number(std::uint64_t number, std::size_t most) override;
  std::vector<std::string> after_key(const std::string& key, std::size_t most) override;
  void put_peer(const std::string& node, const std::string& key, const Version& version) override;
  void clear_peer(const std::string& node) override;
  std::string setting(const std::string& name) override { return disk.ledger.settings[name]; }
  void set(const std::string& name, const std::string& value) override {
    disk.ledger.settings[name] = value;
  }

  Disk disk;
  LedgerData flushed;  ///< what a power cut leaves of the ledger
  NodeFacts facts;
  Scope scope{usual_roots()};
  std::set<std::string> data;
  std::vector<std::string> installed;  ///< the keys, in their order
  std::unique_ptr<Replica> replica;    ///< while it has power
  std::string member;
  int partition = 0;
  std::deque<std::function<void(Replica&)>> inbox;

 private:
  void store(const std::string& key, File file);
  base::Result<void> check(const Installation& installation, const std::string& content);

  World& world_;
  std::map<std::size_t, std::string> staged_;
  std::set<std::string> put_back_;
};

class World {
 public:
  /// The nodes are off, and have the folders /etc and /opt.
  World(int count, std::uint64_t seed);

  Node& operator[](std::size_t position) { return *nodes[position]; }
  void boot(Node& node);
  void boot_all();
  /// The ledger loses what was not flushed.
  void cut_power(Node& node);
  void move_to(Node& node, int partition);
  /// Lets time pass, in which each message takes a random time.
  void run(std::chrono::seconds time);
  /// Some events, but hardly any time.
  void run_steps(int count);

  /// Whether people have turned one content into the other, on any nodes and in any number of
  /// steps.
  bool leads_to(const std::string& key, const std::string& from, const std::string& to) const;

  std::vector<std::unique_ptr<Node>> nodes;
  Now now{std::chrono::hours(1), 1'800'000'000};
  std::mt19937_64 random;
  MachineFiles lists{{"/etc/hostname"}, {"/etc/sudoers"}};
  std::map<std::string, std::multimap<std::string, std::string>> edits;  ///< by key, old to new
  std::set<std::uint64_t> chosen;  ///< the versions that a command has made
  bool is_commanded = false;
  std::vector<std::string> violations;
  int serial = 0;

 private:
  bool step();
  void work(Node& node);
  void leave(Node& node);
  void join(Node& node);
};

}  // namespace systole::observer::follow::sim
