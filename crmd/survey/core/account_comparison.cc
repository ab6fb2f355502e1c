#include <algorithm>
#include <set>

#include "crmd/survey/core/comparison.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

using base::cat;
using base::shell_quote;

std::string add_group_command(const std::string& group) {
  return "groupadd --force --system " + shell_quote(group);
}

bool has_shell(const User& user) {
  return !user.shell.ends_with("/nologin") && !user.shell.ends_with("/false");
}

/// All differences of the user and the group with one name, which make one finding.
class AccountComparison {
 public:
  AccountComparison(const NodePair& pair, const std::string& name)
      : pair_(pair), needs_(pair.serving.needs), name_(name), word_(shell_quote(name)) {}

  void run(model::ReadinessFindings& findings) {
    const auto needed = needs_.users.find(name_);
    const auto found = pair_.standby.users.find(name_);
    const bool exists = found != pair_.standby.users.end();
    if (needed == needs_.users.end()) {
      compare_group(name_);
    } else {
      for (const std::string& group : std::set{name_, needed->second.group}) compare_group(group);
      compare_user(needed->second, exists ? found->second : create(needed->second));
      if (!exists) clauses_ = {"is missing"};
    }
    if (!clauses_.empty()) findings.push_back(finding());
  }

 private:
  void note(std::string clause, std::string command) {
    clauses_.push_back(std::move(clause));
    commands_.push_back(std::move(command));
  }

  static std::string set_id(std::string_view kind, const std::string& name, const std::string& id) {
    return cat("/usr/share/systole/set-id ", kind, " ", shell_quote(name), " ", shell_quote(id));
  }

  void compare_group(const std::string& group) {
    const auto needed = needs_.groups.find(group);
    const auto found = pair_.standby.groups.find(group);
    if (needed == needs_.groups.end()) return;
    if (found == pair_.standby.groups.end()) {
      note("is missing in /etc/group", needed->second.empty()
                                           ? add_group_command(group)
                                           : set_id("group", group, needed->second));
    } else if (!needed->second.empty() && found->second != needed->second) {
      note(cat("has the group id ", found->second, " instead of ", needed->second),
           set_id("group", group, needed->second));
    }
  }

  void require_group(const std::string& group) {
    if (!pair_.standby.groups.contains(group)) commands_.push_back(add_group_command(group));
  }

  /// Returns the account as useradd makes it.
  User create(const User& needed) {
    if (!needs_.groups.contains(needed.group)) require_group(needed.group);
    commands_.push_back(cat("useradd ", needed.is_person ? "" : "--system ", "-M -g ",
                            shell_quote(needed.group), " -d ", shell_quote(needed.home), " -s ",
                            shell_quote(needed.shell), " ", word_));
    return {.group = needed.group, .home = needed.home, .shell = needed.shell, .is_locked = true};
  }

  void compare_user(const User& needed, const User& found) {
    if (!needed.id.empty() && needed.id != found.id)
      note(cat("has the id ", found.id, " instead of ", needed.id),
           set_id("user", name_, needed.id));
    if (needed.group != found.group) {
      require_group(needed.group);
      note("has another primary group", cat("usermod -g ", shell_quote(needed.group), " ", word_));
    }
    for (const std::string& group : groups_only_of(needed, found)) {
      require_group(group);
      note("is not in the group " + group, cat("gpasswd -a ", word_, " ", shell_quote(group)));
    }
    for (const std::string& group : groups_only_of(found, needed))
      note("is also in the group " + group, cat("gpasswd -d ", word_, " ", shell_quote(group)));
    // A system account such as git logs in with a key from its home.
    const bool owns_files = !needed.id.empty();
    if (needed.is_person || (owns_files && has_shell(needed))) compare_session(needed, found);
    if (needed.is_person) compare_login(needed, found);
  }

  /// A person's groups such as sudo and cdrom concern the machine, not the service.
  std::vector<std::string> groups_only_of(const User& user, const User& other) const {
    const std::vector<std::string_view> others = base::split(other.groups, " ");
    std::vector<std::string> groups;
    for (const std::string_view group : base::split(user.groups, " ")) {
      const auto needed = needs_.groups.find(std::string(group));
      const bool is_for_people = needed != needs_.groups.end() && !needed->second.empty();
      if (std::ranges::count(others, group) == 0 && (!user.is_person || is_for_people))
        groups.emplace_back(group);
    }
    return groups;
  }

  void compare_session(const User& needed, const User& found) {
    if (needed.home != found.home)
      note("has another home directory", cat("usermod -d ", shell_quote(needed.home), " ", word_));
    if (has_shell(needed) != has_shell(found))
      note("has another shell", cat("usermod -s ", shell_quote(needed.shell), " ", word_));
  }

  void compare_login(const User& needed, const User& found) {
    if (needed.expiry != found.expiry) {
      note("has another expiry date",
           cat("chage -E ", needed.expiry.empty() ? "-1" : shell_quote(needed.expiry), " ", word_));
    }
    if (needed.is_locked) {
      if (!found.is_locked) note("is not locked", "usermod --lock " + word_);
      return;
    }
    copies_password_ =
        found.is_locked || (!needed.password.empty() && needed.password != found.password &&
                            needed.password_age != found.password_age);
    if (copies_password_)
      note(found.is_locked ? "is locked" : "has a password that was set at another time",
           "chpasswd -e");
  }

  model::ReadinessFinding finding() const {
    model::ReadinessFinding result{
        std::string(model::readiness_rule::kAccountDiffers), name_,
        cat("The account ", name_, " on ", pair_.standby_name, " ", base::join(clauses_, ", and ")),
        base::join(commands_, " && "), pair_.standby_name};
    if (copies_password_) {
      result.repair = cat("getent shadow ", word_, " | cut -d: -f1,2 | ssh ",
                          shell_quote(pair_.standby_address), " ", shell_quote(result.repair));
      result.repair_node = pair_.serving.node;
    }
    return result;
  }

  const NodePair& pair_;
  const Inventory& needs_;
  std::string name_;
  std::string word_;  ///< the name for a shell
  std::vector<std::string> clauses_;
  std::vector<std::string> commands_;  ///< for the standby
  bool copies_password_ = false;
};

}  // namespace

model::ReadinessFindings compare_accounts(const NodePair& pair) {
  std::set<std::string> names;
  for (const auto& each : pair.serving.needs.groups) names.insert(each.first);
  for (const auto& each : pair.serving.needs.users) names.insert(each.first);
  model::ReadinessFindings findings;
  for (const std::string& name : names) AccountComparison(pair, name).run(findings);
  return findings;
}

std::optional<model::ReadinessFinding> find_missing_owner(const NodePair& pair,
                                                          const std::string& path,
                                                          const std::string& owner) {
  const auto is_missing = [](const std::string& name, const auto& accounts) {
    return !name.empty() && name != "root" && !base::parse_integer<std::uint32_t>(name) &&
           !accounts.contains(name);
  };
  const std::string user = owner.substr(0, owner.find(':'));
  const std::string group = owner.substr(std::min(user.size() + 1, owner.size()));
  const bool lacks_user = is_missing(user, pair.standby.users);
  std::vector<std::string> commands;
  if (is_missing(group, pair.standby.groups)) commands.push_back(add_group_command(group));
  if (lacks_user) {
    commands.push_back(cat("useradd --system -M -g ", shell_quote(group), " -s /usr/sbin/nologin ",
                           shell_quote(user)));
  }
  if (commands.empty()) return std::nullopt;
  const std::string& name = lacks_user ? user : group;
  return model::ReadinessFinding{
      std::string(model::readiness_rule::kAccountDiffers), name,
      cat("The account ", name, ", which owns ", path, ", is missing on ", pair.standby_name),
      base::join(commands, " && "), pair.standby_name};
}

}  // namespace systole::observer
