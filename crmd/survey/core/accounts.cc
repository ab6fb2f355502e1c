#include "crmd/survey/core/accounts.h"

#include <algorithm>
#include <array>
#include <ranges>

#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

/// The range of ordinary users in Debian's policy, section 9.2.2. Other distributions use it too.
bool is_personal_id(std::string_view id) {
  const auto number = base::parse_integer<std::uint32_t>(id).value_or(0);
  return (number >= 1000 && number < 60000) || number > 65535;
}

using AccountLine = std::array<std::string, 8>;

std::vector<AccountLine> account_lines(std::string_view text) {
  std::vector<AccountLine> lines;
  for (std::string_view line : base::split(text, "\r\n")) {
    if (line.find_first_of("#+-:") == 0 || line.find(':') == std::string_view::npos) continue;
    for (std::string& field : lines.emplace_back()) {
      field = line.substr(0, line.find(':'));
      line.remove_prefix(std::min(field.size() + 1, line.size()));
    }
  }
  return lines;
}

std::string name_or_id(const std::map<std::string, std::string>& names, const std::string& id) {
  const auto found = names.find(id);
  return found == names.end() ? id : found->second;
}

bool has_id(const std::set<std::uint32_t>& ids, std::string_view id) {
  const auto number = base::parse_integer<std::uint32_t>(id).value_or(0);
  return number != 0 && ids.contains(number);
}

}  // namespace

Accounts::Accounts(std::string_view passwd, std::string_view group, std::string_view shadow) {
  std::map<std::string, std::vector<std::string>, std::less<>> memberships;
  for (const AccountLine& line : account_lines(group)) {
    groups_.emplace(line[0], line[2]);
    group_names_.emplace(line[2], line[0]);
    for (const std::string_view member : base::split(line[3], ", "))
      memberships[std::string(member)].push_back(line[0]);
  }
  for (const AccountLine& line : account_lines(passwd)) {
    user_names_.emplace(line[2], line[0]);
    users_.emplace(line[0], User{.id = line[2],
                                 .group = name_or_id(group_names_, line[3]),
                                 .groups = base::join(memberships[line[0]], " "),
                                 .home = line[5],
                                 .shell = line[6],
                                 .is_person = is_personal_id(line[2]),
                                 .is_locked = true});
  }
  for (const AccountLine& line : account_lines(shadow)) {
    const auto user = users_.find(line[0]);
    if (user == users_.end()) continue;
    user->second.is_locked = line[1].find_first_of("!*") == 0;
    user->second.password = line[1];
    user->second.password_age = line[2];
    user->second.expiry = line[7];
  }
}

std::string Accounts::owner_text(std::uint32_t user, std::uint32_t group) const {
  return base::cat(name_or_id(user_names_, base::cat(user)), ":",
                   name_or_id(group_names_, base::cat(group)));
}

std::optional<std::uint32_t> Accounts::id_of(const std::string& user) const {
  const auto found = users_.find(user);
  return base::parse_integer<std::uint32_t>(found == users_.end() ? user : found->second.id);
}

void Accounts::list_all(const Digester& digest, PasswordRecords& passwords,
                        Inventory& inventory) const {
  inventory.groups = groups_;
  inventory.users = users_;
  std::erase_if(passwords, [&](const auto& each) { return !users_.contains(each.first); });
  for (auto& [name, user] : inventory.users) {
    if (!user.is_person || user.is_locked) {
      user.password = user.password_age = "";
      continue;
    }
    // /etc/shadow has only the day, and a first password is often replaced on the same day.
    PasswordRecord seen{user.password_age, base::md5_hex(user.password)};
    PasswordRecord& known = passwords.emplace(name, seen).first->second;
    if (known.day == seen.day)
      seen.changes = known.changes + (known.fingerprint == seen.fingerprint ? 0 : 1);
    known = seen;
    user.password = digest(user.password);
    user.password_age = base::cat(seen.day, ".", seen.changes);
  }
}

void keep_needed_accounts(const AccountUse& use, Inventory& inventory) {
  std::erase_if(inventory.users, [&](const auto& each) {
    return !has_id(use.owning_users, each.second.id) && !has_id(use.process_users, each.second.id);
  });
  for (auto& entry : inventory.users) {
    User& user = entry.second;
    if (!has_id(use.owning_users, user.id)) user.id.clear();
    if (!use.reads_passwords) user.password = user.password_age = "";
  }
  const auto needs_id = [&](const auto& group) {
    // The next file of such a person belongs to this group.
    return has_id(use.owning_groups, group.second) ||
           std::ranges::any_of(std::views::values(inventory.users), [&](const User& each) {
             return each.is_person && !each.id.empty() && each.group == group.first;
           });
  };
  std::erase_if(inventory.groups, [&](const auto& each) {
    return !needs_id(each) && !has_id(use.process_groups, each.second);
  });
  for (auto& each : inventory.groups) {
    if (!needs_id(each)) each.second.clear();
  }
}

std::map<std::string, std::string> read_hosts(std::string_view text,
                                              const std::vector<std::string>& own_names,
                                              const Digester& digest) {
  const auto first_label = [](std::string_view name) {
    return base::to_lower(name.substr(0, name.find('.')));
  };
  std::map<std::string, std::set<std::string>> addresses;
  for (const std::string_view line : base::split(text, "\r\n")) {
    const std::vector<std::string_view> words = base::split(line.substr(0, line.find('#')), " \t");
    for (std::size_t i = 1; i < words.size() && addresses.size() < kMostFiles; ++i)
      addresses[base::to_lower(words[i])].emplace(words.front());
  }
  std::map<std::string, std::string> hosts;
  for (const auto& [name, all] : addresses) {
    const bool is_own = name.starts_with("localhost") || name.starts_with("ip6-") ||
                        all.contains("127.0.1.1") ||
                        std::ranges::count(own_names, first_label(name), first_label) > 0;
    hosts[name] =
        is_own ? std::string(kOwnHost) : digest(base::join({all.begin(), all.end()}, " "));
  }
  return hosts;
}

}  // namespace systole::observer
