#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/model/readiness.h"

/// What a service needs, as the serving node has it. All digests are keyed. A field that the
/// serving node leaves empty is not compared.
namespace systole::observer {

/// Seconds since the epoch.
using UnixTime = std::int64_t;

struct File {
  enum class Type : char {
    kAbsent = '-',
    kFile = 'f',
    kFolder = 'd',
    kLink = 'l',
    kRemoteMount = 'm',  ///< the mount point of a network file system
    kOther = 'o',
  };

  Type type = Type::kAbsent;
  std::string owner{};             ///< "root:adm"
  std::string mode{};              ///< in octal
  std::string digest{};            ///< of the content, or of a link's target
  std::string neutral_digest{};    ///< without the node's host name, if the content has it
  std::string package{};           ///< the package that has installed it, unless it was edited
  std::string reader{};            ///< the member that was seen to read it
  bool is_listed = false;          ///< a folder in which the standby must have no further entries
  std::uint64_t capabilities = 0;  ///< the permitted ones of a program; compared with the mode
  bool is_native = false;          ///< it is machine code, or its path or target names a processor

  bool operator==(const File&) const = default;
};

struct Package {
  std::string version;
  UnixTime installed = 0;
  bool is_dependency = false;  ///< apt has installed it for another package

  bool operator==(const Package&) const = default;
};

/// Without the suffix of a rebuild, such as "+b2", which Debian counts for each architecture.
std::string_view source_version(std::string_view version);

/// A unit or an agent.
struct Program {
  std::string resource;
  std::string state{};  ///< systemd's LoadState; for an agent "loaded" or "not-found"
  std::string file{};   ///< that defines it

  bool operator==(const Program&) const = default;
};

struct User {
  std::string id{};
  std::string group{};   ///< the name of the primary one
  std::string groups{};  ///< the names of the others, separated by blanks
  std::string home{};
  std::string shell{};
  std::string expiry{};
  std::string password{};  ///< a digest of its hash
  /// When the password was set. Equal passwords have different hashes, so only this can tell that
  /// one node has missed a change.
  std::string password_age{};
  bool is_person = false;
  bool is_locked = false;

  bool operator==(const User&) const = default;
};

struct Listener {
  std::string port;     ///< "80/tcp"
  std::string address;  ///< "0.0.0.0" and "::" stand for all
  /// Only for a standby's listener that is in the way: who has it, and the command that stops that.
  std::string holder{};
  std::string release{};

  bool is_wildcard() const { return address == "0.0.0.0" || address == "::"; }
  bool is_loopback() const { return address.starts_with("127.") || address == "::1"; }
  bool covers(std::string_view other) const {
    return address == other || address == "::" ||
           (is_wildcard() && other.find(':') == std::string_view::npos);
  }
  bool conflicts_with(const Listener& other) const {
    return port == other.port && (covers(other.address) || other.covers(address));
  }
  auto operator<=>(const Listener&) const = default;
};

struct Image {
  std::string digest{};
  bool is_outdated = false;  ///< the container runs it, but the name now stands for another image

  bool operator==(const Image&) const = default;
};

struct Network {
  enum class Kind : char { kDocker = 'd', kLibvirt = 'l', kInterface = 'i' };

  Kind kind = Kind::kDocker;
  std::string name;
  std::string options{};  ///< for `docker network create`

  bool operator==(const Network&) const = default;
};

/// A server at which the service's clients arrive, and which the standby must run by itself,
/// because it is no member. A standby has one for each of these ports at which something listens.
struct Server {
  std::string port;  ///< "22/tcp"
  std::string address{};
  std::string name{};       ///< its unit, or else its program
  std::string host_keys{};  ///< a digest of the machine's, if it is an sshd that uses those
  bool can_be_member = false;

  bool operator==(const Server&) const = default;
};

/// The value in Inventory::hosts for a node's own name.
inline constexpr std::string_view kOwnHost = "own";

struct Inventory {
  std::map<std::string, Program> programs{};  ///< by the unit's name or the agent's path
  std::map<std::string, File> files{};        ///< by a path without links among its folders
  std::map<std::string, Package> packages{};
  std::map<std::string, User> users{};
  std::map<std::string, std::string> groups{};  ///< the ids; empty if any will do
  std::map<std::string, std::string> hosts{};   ///< a digest of the addresses of each name
  std::vector<Listener> listeners{};
  /// For each address that only the serving node has: the file that makes the service listen there.
  std::map<std::string, std::string> bound_addresses{};
  std::map<std::string, Image> images{};
  std::vector<Network> networks{};
  std::map<std::string, std::string> guests{};  ///< a digest of the definition
  bool has_hosts = false;                       ///< the service reads /etc/hosts
  /// What a guest needs of its node: a title for each key, such as "path /dev/kvm".
  std::map<std::string, std::string> facilities{};
  std::vector<Server> servers{};
  std::string processor{};  ///< as `uname -m` prints it
  /// Why the inventory is incomplete, as a clause. The standby is then unknown at best.
  std::string gap{};

  /// Keeps the first reason.
  void note_gap(std::string reason) {
    if (gap.empty()) gap = std::move(reason);
  }
  bool operator==(const Inventory&) const = default;
};

struct Profile {
  std::string service;
  std::string node{};
  std::string key_id{};  ///< digests are comparable only if this is equal
  Inventory needs{};
  model::ReadinessFindings findings{};  ///< those that hold for every standby

  // The text lacks the following, because release 0.6 takes an unknown row for a gap.

  /// The homes of applications or settings that its units or settings name; see `home_of`.
  std::set<std::string> folders{};
  /// The files that its processes have open for writing, whatever their names.
  std::set<std::string> open_for_writing{};

  bool operator==(const Profile&) const = default;
};

std::string to_text(const Profile& profile);
/// Nothing for another format. Unknown rows make the profile incomplete.
std::optional<Profile> parse_profile(std::string_view text);

}  // namespace systole::observer
