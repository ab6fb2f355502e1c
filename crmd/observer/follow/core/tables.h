#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

/// The accounts of people and the names of hosts, as entries. Each node numbers its system
/// accounts by itself and lists its own name, so the files as a whole must differ.
namespace systole::observer::follow {

struct TableTexts {
  std::string passwd{};
  std::string group{};
  std::string shadow{};
  std::string hosts{};

  bool operator==(const TableTexts&) const = default;
};

struct Tables {
  /// The content of each key. That of a user is its id, primary group, name, home and shell, and
  /// the seven fields of /etc/shadow, separated by colons.
  std::map<std::string, std::string> entries{};
  /// False while a file is missing or cut off. An entry that is absent may then still exist.
  bool has_accounts = false;
  bool has_hosts = false;
  std::map<std::string, std::string> user_ids{};  ///< of all accounts, by name
  std::map<std::string, std::string> group_ids{};
  /// The id, primary group, home and shell of each other user, separated by colons.
  std::map<std::string, std::string> system_users{};
};

/// The hosts among `own_names`, which are those of the nodes, are left out.
Tables read_tables(const TableTexts& texts, const std::vector<std::string>& own_names);

/// A user's content without the hash. The same password gets another hash on each node.
std::string without_hash(std::string_view content);

struct AccountCommand {
  std::vector<std::string> argv;
  std::string input{};
};

/// The key among `leaving` whose account has the id in `content`, and so is being renamed; or an
/// empty text.
std::string former_key(const Tables& tables, const std::string& key, const std::string& content,
                       const std::set<std::string>& leaving);

/// The commands that give an account's key this content, or delete it. Errors: kNotFound for a
/// membership in a group that the node lacks; kExists for ids that do not fit, with "; run: " and
/// the repair at the end of the message.
base::Result<std::vector<AccountCommand>> plan_account(const Tables& tables, const std::string& key,
                                                       const std::optional<std::string>& content,
                                                       const std::string& former = "");

/// Version::system_owner for a State::owner. It leaves out root and people.
std::string describe_system_owner(const Tables& tables, std::string_view owner);
/// The commands that create those parts of the owner that this node lacks. Such an account belongs
/// to an application that a person has installed. It gets the same id if that is free.
std::vector<AccountCommand> plan_system_owner(const Tables& tables, std::string_view owner,
                                              std::string_view description);

/// The file /etc/hosts with this content for a host's key; an empty one deletes it.
std::string with_host(std::string_view hosts, const std::string& key, std::string_view content);

}  // namespace systole::observer::follow
