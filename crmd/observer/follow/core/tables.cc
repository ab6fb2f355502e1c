#include "crmd/observer/follow/core/tables.h"

#include <algorithm>
#include <array>
#include <ranges>

#include "crmd/observer/follow/core/version.h"
#include "crmd/survey/core/accounts.h"
#include "crmd/survey/core/hosts_file.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

using base::cat;
using Fields = std::vector<std::string>;
using Commands = std::vector<AccountCommand>;

constexpr std::size_t kUserFields = 12;
constexpr std::size_t kHashField = 5;

Fields fields_of(std::string_view line, std::size_t count) {
  Fields fields;
  for (const auto field : std::views::split(line, ':'))
    fields.emplace_back(std::string_view(field));
  fields.resize(count);
  return fields;
}

/// By name. As for the C library, the first line of a name counts.
std::map<std::string, Fields> lines_of(std::string_view text) {
  std::map<std::string, Fields> lines;
  for (const std::string_view line : base::split(text, "\r\n")) {
    Fields fields = fields_of(line, 9);
    if (line.find_first_of("#+-:") != 0 && line.contains(':')) lines.emplace(fields[0], fields);
  }
  return lines;
}

/// The range of ordinary users in Debian's policy, section 9.2.2.
bool is_person(const std::string& id) {
  const auto number = base::parse_integer<std::uint32_t>(id).value_or(0);
  return (number >= 1000 && number < 60000) || (number > 65535 && number < (1U << 31U));
}

std::string holder_of(const std::map<std::string, std::string>& ids, const std::string& id) {
  const auto found = std::ranges::find(ids, id, [](const auto& each) { return each.second; });
  return found == ids.end() ? "" : found->first;
}

/// Another id needs new owners for the account's files, which takes long and cannot be undone.
base::Result<void> check_id(const std::map<std::string, std::string>& ids, std::string_view kind,
                            const std::string& name, const std::string& id) {
  const auto present = ids.find(name);
  const std::string holder = holder_of(ids, id);
  if (present == ids.end() ? holder.empty() : present->second == id) return {};
  const std::string word = base::shell_quote(name);
  return {base::Errc::kExists,
          cat(present == ids.end() ? cat("its id belongs to ", holder, " there")
                                   : cat("it has the id ", present->second, " there"),
              "; run: ",
              present == ids.end() && kind == "user" ? cat("useradd -M -N ", word, " && ") : "",
              "/usr/share/systole/set-id ", kind, " ", word, " ", base::shell_quote(id))};
}

base::Result<Commands> plan_user(const Tables& tables, const std::string& name,
                                 const Fields& wanted) {
  if (auto fits = check_id(tables.user_ids, "user", name, wanted[0]); !fits) return fits.error();
  AccountCommand account{{"usermod"}};
  if (!tables.user_ids.contains(name)) account = {{"useradd", "-M", "-N", "-u", wanted[0]}};
  account.argv.append_range(
      Fields{"-g", wanted[1], "-c", wanted[2], "-d", wanted[3], "-s", wanted[4], "--", name});
  AccountCommand ages{{"chage"}};
  for (const auto& [option, days] : std::views::zip(std::array{"-d", "-m", "-M", "-W", "-I", "-E"},
                                                    wanted | std::views::drop(kHashField + 1)))
    ages.argv.append_range(Fields{option, days.empty() ? "-1" : days});
  ages.argv.append_range(Fields{"--", name});
  return Commands{account, {{"chpasswd", "-e"}, cat(name, ":", wanted[kHashField], "\n")}, ages};
}

}  // namespace

Tables read_tables(const TableTexts& texts, const std::vector<std::string>& own_names) {
  Tables tables;
  const auto users = lines_of(texts.passwd);
  const auto groups = lines_of(texts.group);
  auto shadow = lines_of(texts.shadow);
  tables.has_accounts = users.contains("root") && groups.contains("root") && !shadow.empty();
  for (const auto& [name, line] : groups) {
    tables.group_ids[name] = line[2];
    if (is_person(line[2])) tables.entries["group:" + name] = line[2];
    for (const std::string_view member : base::split(line[3], ", ")) {
      const auto user = users.find(std::string(member));
      // A server's account may be a member of a group of people.
      if (user != users.end() && (is_person(user->second[2]) || is_person(line[2])))
        tables.entries[cat("member:", name, ":", member)] = "member";
    }
  }
  for (const auto& [name, line] : users) {
    tables.user_ids[name] = line[2];
    const std::string group = holder_of(tables.group_ids, line[3]);
    if (!is_person(line[2])) {
      tables.system_users[name] = base::join({line[2], group, line[5], line[6]}, ":");
      continue;
    }
    Fields fields = {line[2], group.empty() ? line[3] : group, line[4], line[5], line[6]};
    fields.append_range(shadow[name] | std::views::drop(1));
    fields.resize(kUserFields);
    tables.entries["user:" + name] = base::join(fields, ":");
  }
  const auto hosts =
      read_hosts(texts.hosts, own_names, [](std::string_view all) { return std::string(all); });
  tables.has_hosts = !hosts.empty() && hosts.size() < kMostFiles;
  for (const auto& [name, addresses] : hosts) {
    if (addresses != kOwnHost) tables.entries["host:" + name] = addresses;
  }
  std::erase_if(tables.entries, [](const auto& each) { return !is_valid_key(each.first); });
  return tables;
}

std::string without_hash(std::string_view content) {
  Fields fields = fields_of(content, kUserFields);
  fields[kHashField] = fields[kHashField].starts_with('$') ? "$" : fields[kHashField].substr(0, 1);
  return base::join(fields, ":");
}

std::string former_key(const Tables& tables, const std::string& key, const std::string& content,
                       const std::set<std::string>& leaving) {
  const bool is_user = key.starts_with("user:");
  if ((!is_user && !key.starts_with("group:")) || tables.entries.contains(key)) return "";
  const std::string holder =
      holder_of(is_user ? tables.user_ids : tables.group_ids, fields_of(content, 1)[0]);
  const std::string former = (is_user ? "user:" : "group:") + holder;
  return leaving.contains(former) ? former : "";
}

base::Result<Commands> plan_account(const Tables& tables, const std::string& key,
                                    const std::optional<std::string>& content,
                                    const std::string& former) {
  const Fields parts = fields_of(key, 3);
  const std::string& name = parts[1];
  if (content && content->contains('\n')) return {base::Errc::kProtocol, "the entry is invalid"};
  if (parts[0] == "member") {
    if (!tables.group_ids.contains(name) || !tables.user_ids.contains(parts[2]))
      return {base::Errc::kNotFound, "the node lacks the group or the account"};
    return Commands{{{"gpasswd", content ? "-a" : "-d", parts[2], name}}};
  }
  if (!content) {
    Commands commands = {{{parts[0] + "del", "--", name}}};
    // userdel also deletes the group of that name, which follows by itself if it has gone too.
    if (const auto group = tables.entries.find("group:" + name);
        parts[0] == "user" && group != tables.entries.end())
      commands.push_back({{"groupadd", "--force", "-g", group->second, "--", name}});
    return commands;
  }
  if (!former.empty()) {
    const bool is_user = parts[0] == "user";
    Commands commands = {
        {{parts[0] + "mod", is_user ? "-l" : "-n", name, "--", fields_of(former, 2)[1]}}};
    Tables renamed{.user_ids = {{name, fields_of(*content, 1)[0]}}};
    if (is_user) commands.append_range(*plan_user(renamed, name, fields_of(*content, kUserFields)));
    return commands;
  }
  if (parts[0] == "user") return plan_user(tables, name, fields_of(*content, kUserFields));
  if (auto fits = check_id(tables.group_ids, "group", name, *content); !fits) return fits.error();
  return Commands{{{"groupadd", "-g", *content, "--", name}}};
}

std::string describe_system_owner(const Tables& tables, std::string_view owner) {
  if (owner == "root:root") return "";
  const Fields names = fields_of(owner, 2);
  const auto user = tables.system_users.find(names[0]);
  const auto group = tables.group_ids.find(names[1]);
  return cat(group == tables.group_ids.end() || is_person(group->second) ? "" : group->second, ":",
             user == tables.system_users.end() ? "" : user->second);
}

Commands plan_system_owner(const Tables& tables, std::string_view owner,
                           std::string_view description) {
  const Fields names = fields_of(owner, 2);
  const Fields wanted = fields_of(description, 5);
  Commands commands;
  // With --force, groupadd accepts a group that exists, and replaces an id that is taken.
  if (!wanted[0].empty() && !tables.group_ids.contains(names[1]))
    commands.push_back({{"groupadd", "--system", "--force", "-g", wanted[0], "--", names[1]}});
  if (wanted[1].empty() || tables.user_ids.contains(names[0])) return commands;
  const std::string& group = wanted[2].empty() ? names[1] : wanted[2];
  commands.push_back({{"groupadd", "--system", "--force", "--", group}});
  Fields user = {"useradd", "--system", "-M", "-N", "-g", group, "-d", wanted[3], "-s", wanted[4]};
  if (holder_of(tables.user_ids, wanted[1]).empty()) user.append_range(Fields{"-u", wanted[1]});
  user.append_range(Fields{"--", names[0]});
  commands.push_back({user});
  return commands;
}

std::string with_host(std::string_view hosts, const std::string& key, std::string_view content) {
  const std::string name = key.substr(key.find(':') + 1);
  std::string lines;
  for (const std::string_view address : base::split(content, " \n"))
    lines += cat(address, " ", name, "\n");
  return with_host_entries(hosts, lines, {name});
}

}  // namespace systole::observer::follow
