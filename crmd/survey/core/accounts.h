#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/memory.h"
#include "crmd/survey/core/profile.h"

namespace systole::observer {

/// Returns the keyed digest of a text.
using Digester = std::function<std::string(std::string_view)>;

/// How a service uses the accounts of its node.
struct AccountUse {
  std::set<std::uint32_t> process_users{};
  std::set<std::uint32_t> process_groups{};
  std::set<std::uint32_t> owning_users{};  ///< of its mirrored files
  std::set<std::uint32_t> owning_groups{};
  bool reads_passwords = false;
};

/// A node's local users and groups. A directory such as LDAP is the same for all nodes, and a
/// query could hang, so the name service is not asked.
class Accounts {
 public:
  Accounts() = default;
  /// The arguments are the contents of the files in /etc.
  Accounts(std::string_view passwd, std::string_view group, std::string_view shadow);

  /// "root:adm", with the number for an id without a name.
  std::string owner_text(std::uint32_t user, std::uint32_t group) const;
  std::optional<std::uint32_t> id_of(const std::string& user) const;

  /// Adds all accounts, and updates `passwords`.
  void list_all(const Digester& digest, PasswordRecords& passwords, Inventory& inventory) const;

 private:
  std::map<std::string, User> users_;  ///< with the hash itself as the password
  std::map<std::string, std::string> groups_;
  std::map<std::string, std::string> user_names_;  ///< by id
  std::map<std::string, std::string> group_names_;
};

/// Removes the accounts and the fields that do not matter to the service.
void keep_needed_accounts(const AccountUse& use, Inventory& inventory);

/// Inventory::hosts for the content of /etc/hosts. `own_names` are the names of the nodes.
std::map<std::string, std::string> read_hosts(std::string_view text,
                                              const std::vector<std::string>& own_names,
                                              const Digester& digest);

}  // namespace systole::observer
