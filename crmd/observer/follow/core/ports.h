#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/version.h"
#include "lib/base/result.h"

/// What the core needs of its node. There can be more keys than fit into memory, so it asks for
/// them instead of holding them. The simulation implements these in memory.
namespace systole::observer::follow {

/// A node's own version of a key, and what only that node needs to know of it.
struct Entry {
  Version version{};
  std::string stamp{};   ///< changes whenever the state does; empty if the key is absent
  std::string volume{};  ///< the mount point of its file system
};

/// The versions of this node, and a copy of those of the others. It may lose its last changes.
class Ledger {
 public:
  struct Row {
    Entry own{};
    std::map<std::string, Version> peers{};  ///< by node
  };
  struct Numbered {
    std::uint64_t number;
    std::string row;  ///< see to_row()
  };

  virtual ~Ledger() = default;

  virtual Row find(const std::string& key) = 0;
  /// With `is_news`, the key gets the next number.
  virtual void put(const std::string& key, const Entry& entry, bool is_news) = 0;
  virtual void erase(const std::string& key) = 0;
  virtual std::uint64_t last_number() = 0;
  /// The first own versions with a higher number.
  virtual std::vector<Numbered> after_number(std::uint64_t number, std::size_t most) = 0;
  /// The next keys of any node, in the order of their bytes.
  virtual std::vector<std::string> after_key(const std::string& key, std::size_t most) = 0;

  virtual void put_peer(const std::string& node, const std::string& key,
                        const Version& version) = 0;
  virtual void clear_peer(const std::string& node) = 0;

  /// Empty if it was never set.
  virtual std::string setting(const std::string& name) = 0;
  virtual void set(const std::string& name, const std::string& value) = 0;
};

/// One key that is to get another node's version.
struct Installation {
  std::string key;
  Version version;
  std::string source;  ///< the node
  Entry present{};     ///< install() updates its volume
  /// The new stamp. Errors: kBusy if the stamp was not that of `present`, and kNotFound if the
  /// change does not apply to this node. The old state stays after any error.
  base::Result<std::string> result{base::Errc::kBusy, "it was not tried"};
};

/// The node's files and tables.
class Tree {
 public:
  virtual ~Tree() = default;

  /// The keys directly below a folder, whose changes are noticed from then on. The empty key has
  /// the top folders and the entries.
  virtual std::vector<std::string> list(const std::string& key) = 0;
  /// Entry::stamp. Nothing if the state cannot be known.
  virtual std::optional<std::string> stamp(const std::string& key) = 0;
  /// Whether a service has written it, outside of /etc.
  virtual bool is_data(const std::string& key) = 0;
  /// The present entries, with the fields of a version that need no past.
  virtual std::vector<std::optional<Entry>> look(std::span<const std::string> keys) = 0;
  /// At most `most` bytes of the content.
  virtual base::Result<std::string> read(const std::string& key, std::int64_t offset,
                                         std::size_t most) = 0;

  /// Collects the content for the installation at this position of the next call of install().
  virtual base::Result<void> stage(std::size_t position, std::int64_t offset,
                                   std::string_view bytes) = 0;
  /// Keeps each replaced version, and returns when all results are on the disk. It refuses a
  /// content that does not have the version's digest.
  virtual void install(std::span<Installation> installations) = 0;
};

}  // namespace systole::observer::follow
