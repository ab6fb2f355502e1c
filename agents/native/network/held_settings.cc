#include "agents/native/network/held_settings.h"

#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>

#include "agents/native/common/file_lock.h"
#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/netlink/links.h"

namespace systole::native {
namespace {

using base::Result;

constexpr std::string_view kSettingsHeader = "systole-settings 1";
constexpr std::string_view kLinkKey = "link/";
constexpr std::chrono::seconds kSettingsLockWait{10};

struct HeldSetting {
  std::string original;
  std::string value;
  std::set<std::string> holders;
};
using Ledger = std::map<std::string, HeldSetting>;

std::string ledger_path(const SettingsHolder& holder) {
  return holder.state_directory + "/systole-settings";
}

std::string word_for(const SettingsHolder& holder) {
  std::string word = holder.name;
  std::ranges::replace_if(
      word, [](char c) { return c == ' ' || c == '\n'; }, '_');
  return word;
}

Result<Ledger> read_ledger(const std::string& path) {
  const Result<std::string> text = read_file(path);
  if (!text && text.error().code == base::Errc::kNoSuchFile) return Ledger();
  if (!text) return text.error();
  const std::vector<std::string_view> lines = base::split(*text, "\n");
  const base::Error damaged{base::Errc::kVersion,
                            base::cat("cannot read ", path, ": the format is unknown")};
  if (lines.empty() || lines.front() != kSettingsHeader) return damaged;
  Ledger ledger;
  for (size_t line = 1; line < lines.size(); ++line) {
    const std::vector<std::string_view> fields = base::split(lines[line], " ");
    if (fields.size() < 4) return damaged;
    HeldSetting& held = ledger[std::string(fields[0])];
    held.original = fields[1];
    held.value = fields[2];
    for (size_t field = 3; field < fields.size(); ++field) held.holders.emplace(fields[field]);
  }
  return ledger;
}

Result<void> write_ledger(const std::string& path, const Ledger& ledger) {
  if (ledger.empty()) return remove_file(path);
  std::string text = base::cat(kSettingsHeader, "\n");
  for (const auto& [key, held] : ledger) {
    text += base::cat(key, " ", held.original, " ", held.value);
    for (const std::string& name : held.holders) text += " " + name;
    text += "\n";
  }
  return replace_file(path, text);
}

Result<std::string> read_setting(std::string_view key) {
  if (!key.starts_with(kLinkKey)) return read_sysctl(key);
  Result<netlink::Socket> socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return socket.error();
  const Result<netlink::Link> link = netlink::find_link(*socket, key.substr(kLinkKey.size()));
  if (!link) return link.error();
  return std::string(link->up ? "1" : "0");
}

Result<void> write_setting(std::string_view key, std::string_view value) {
  if (!key.starts_with(kLinkKey)) return write_sysctl(key, value);
  Result<netlink::Socket> socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return socket.error();
  const Result<netlink::Link> link = netlink::find_link(*socket, key.substr(kLinkKey.size()));
  if (!link) return link.error();
  return netlink::set_link_up(*socket, *link, value == "1");
}

bool accepts(const Setting& setting, std::string_view value) {
  const std::vector<std::string_view> others = base::split(setting.also_accepted, " ");
  return value == setting.value || std::ranges::find(others, value) != others.end();
}

Result<void> restore_setting(const std::string& key, const HeldSetting& held) {
  const Result<std::string> current = read_setting(key);
  if (!current) {
    // The settings of an interface disappear with it.
    const base::Errc code = current.error().code;
    if (code == base::Errc::kNoSuchFile || code == base::Errc::kNotFound) return {};
    return current.error();
  }
  if (*current != held.value || *current == held.original) return {};
  return write_setting(key, held.original);
}

}  // namespace

Result<void> hold_settings(const SettingsHolder& holder, const std::vector<Setting>& settings) {
  const std::string path = ledger_path(holder);
  const auto lock = lock_file(path + ".lock", kSettingsLockWait);
  if (!lock) return lock.error();
  Result<Ledger> ledger = read_ledger(path);
  if (!ledger) return ledger.error();
  std::vector<Setting> changes;
  for (const Setting& setting : settings) {
    const Result<std::string> current = read_setting(setting.key);
    if (!current) return current.error();
    const auto entry = ledger->try_emplace(setting.key, HeldSetting{*current, setting.value, {}});
    entry.first->second.holders.insert(word_for(holder));
    if (!accepts(setting, *current)) changes.push_back(setting);
  }
  if (Result<void> saved = write_ledger(path, *ledger); !saved) return saved;
  for (const Setting& setting : changes) {
    if (Result<void> done = write_setting(setting.key, setting.value); !done) return done;
  }
  return {};
}

Result<void> release_settings(const SettingsHolder& holder) {
  const std::string path = ledger_path(holder);
  if (access(path.c_str(), F_OK) != 0) return {};
  const auto lock = lock_file(path + ".lock", kSettingsLockWait);
  if (!lock) return lock.error();
  const Result<Ledger> ledger = read_ledger(path);
  if (!ledger) return ledger.error();
  Ledger kept;
  bool changed = false;
  for (auto [key, held] : *ledger) {
    changed |= held.holders.erase(word_for(holder)) > 0;
    if (!held.holders.empty()) {
      kept.emplace(key, std::move(held));
    } else if (Result<void> done = restore_setting(key, held); !done) {
      return done;
    }
  }
  return changed ? write_ledger(path, kept) : Result<void>();
}

Result<void> check_settings(const std::vector<Setting>& settings) {
  for (const Setting& setting : settings) {
    const Result<std::string> current = read_setting(setting.key);
    if (!current) return current.error();
    if (accepts(setting, *current)) continue;
    if (setting.key.starts_with(kLinkKey)) {
      return {base::Errc::kIo,
              base::cat("interface ", setting.key.substr(kLinkKey.size()), " is down")};
    }
    return {base::Errc::kIo, base::cat("kernel setting ", setting.key, " is ", *current,
                                       ", but must be ", setting.value)};
  }
  return {};
}

}  // namespace systole::native
