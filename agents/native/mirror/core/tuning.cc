#include "agents/native/mirror/core/tuning.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

constexpr std::int64_t kAssumedLinkMbit = 10000;
constexpr std::int64_t kPageKib = 4;
constexpr std::int64_t kExtentKib = 4096;
constexpr std::string_view kGranularity = "rs-discard-granularity";

struct Setting {
  std::string_view name;
  std::string value;  ///< as `drbdsetup show` prints it; empty if it is not ours to set
};

/// Settings that make sense only together.
struct Group {
  bool is_for_network = false;
  std::vector<Setting> settings;
};

std::vector<std::string_view> setting_words(std::string_view text) {
  std::vector<std::string_view> words;
  for (const std::string_view line : base::split(text, "\n")) {
    const auto more = base::split(line.substr(0, line.find('#')), " \t\r;{}\"");
    words.insert(words.end(), more.begin(), more.end());
  }
  return words;
}

/// `service add` writes two settings, which apply until a watcher runs.
bool is_users_choice(std::string_view configuration, const Group& group) {
  const std::vector<std::string_view> words = setting_words(configuration);
  const auto is_choice = [&](std::string_view name, std::string_view value) {
    return std::ranges::count(group.settings, name, &Setting::name) > 0 &&
           (name != "c-fill-target" || value != "1M") && (name != "c-min-rate" || value != "20M");
  };
  return std::ranges::adjacent_find(words, is_choice) != words.end();
}

/// DRBD then keeps the requests of a tenth of a second in flight, which suits any hardware, and
/// changes the rate by up to a third in each tenth. It begins slowly, because the first requests
/// may be scattered over a rotating disk. Its own throttle is off, because that needs a fixed rate.
Group rate_settings() {
  return {.settings = {{"c-fill-target", "0s"},
                       {"c-delay-target", "1"},
                       {"c-plan-ahead", "5"},
                       {"resync-rate", "10240k"},
                       {"c-min-rate", "0k"},
                       {"c-max-rate", ""}}};
}

/// A resync may use half of the buffers, and needs room for two tenths of a second.
Group buffer_settings(std::int64_t rate_kib, std::int64_t memory_kib) {
  const std::int64_t kib = std::min(rate_kib * 4 / 10, memory_kib / 16);
  const auto pages = std::clamp<std::int64_t>(kib / kPageKib, 2048, 65536);
  return {.is_for_network = true,
          .settings = {{"max-buffers", base::cat(pages)},
                       {"max-epoch-size", base::cat(std::min<std::int64_t>(pages, 20000))}}};
}

/// All extents are copied after a crash, and drbd.conf(5) allows five minutes for that. The limits
/// are DRBD's default, and what its metadata can hold.
Group log_settings(std::int64_t rate_kib) {
  const auto extents = std::clamp<std::int64_t>(rate_kib * 300 / kExtentKib, 1237, 6433);
  return {.settings = {{"al-extents", base::cat(extents)}}};
}

/// By default DRBD discards an area that is empty on the source, and trusts that it is empty then.
/// If it is not, the copy has old data in place of a file's zeros. With "no", DRBD asks the disk
/// for zeros instead, which frees the space too, except on a thin volume.
Group discard_settings(const Hardware& hardware) {
  const Discards discards = hardware.discards;
  // DRBD cuts the disk's limit to 32 bits, and turns the granularity off if nothing is left. That
  // happens with the 16 GiB of a thin volume in Linux 6.1.
  if (discards == Discards::kUnknown || static_cast<std::uint32_t>(hardware.largest_discard) == 0)
    return {};
  return {
      .settings = {{"discard-zeroes-if-aligned", discards == Discards::kThinVolume ? "yes" : "no"},
                   {kGranularity, "262144"}}};
}

bool is_in_effect(const Setting& setting, std::string_view shown) {
  const std::string value = shown_value(shown, setting.name);
  // The kernel fits the granularity to the disk.
  return setting.value.empty() ||
         (setting.name == kGranularity ? value != "0" : value == setting.value);
}

/// Such as "ipv4:192.0.2.1:7789".
std::string shown_address(std::string_view shown, std::string_view section) {
  const std::vector<std::string_view> words = setting_words(shown);
  const auto at = std::ranges::find(words, section);
  return words.end() - at > 3 && at[1] == "address" ? base::cat(at[2], ":", at[3]) : "";
}

}  // namespace

std::int64_t link_rate_kib(std::int64_t link_mbit) {
  // The headers take six percent.
  return link_mbit * 1'000'000 / 8 / 1024 * 94 / 100;
}

std::string thin_pool_in(std::string_view table) {
  const std::vector<std::string_view> words = base::split(table, " \n");
  return words.size() == 5 && words[2] == "thin" ? std::string(words[3]) : "";
}

bool clears_new_blocks(std::string_view pool_table) {
  const std::vector<std::string_view> words = base::split(pool_table, " \n");
  return words.size() > 2 && words[2] == "thin-pool" &&
         std::ranges::count(words, "skip_block_zeroing") == 0;
}

std::string shown_value(std::string_view shown, std::string_view name) {
  const std::vector<std::string_view> words = setting_words(shown);
  const auto at = std::ranges::find(words, name);
  return words.end() - at > 1 ? std::string(at[1]) : "";
}

std::string shown_peer_address(std::string_view shown) {
  const std::string address = shown_address(shown, "_remote_host");
  const std::size_t begin = address.find_first_not_of('[', address.find(':') + 1);
  const std::size_t end = std::min(address.find(']'), address.rfind(':'));
  return begin < end ? address.substr(begin, end - begin) : "";
}

bool has_own_rates(std::string_view configuration) {
  return is_users_choice(configuration, rate_settings());
}

std::vector<std::vector<std::string>> tuning_commands(const Hardware& hardware,
                                                      std::string_view configuration,
                                                      std::string_view shown) {
  const std::int64_t rate_kib = link_rate_kib(hardware.link_mbit.value_or(kAssumedLinkMbit));
  const auto is_set = [&](const Setting& setting) { return is_in_effect(setting, shown); };
  std::vector<std::vector<std::string>> commands;
  // DRBD may refuse another size of its log while it is busy, so that comes last.
  for (const Group& group :
       {discard_settings(hardware), rate_settings(), buffer_settings(rate_kib, hardware.memory_kib),
        log_settings(rate_kib)}) {
    if (is_users_choice(configuration, group) || std::ranges::all_of(group.settings, is_set) ||
        shown_value(shown, group.settings.front().name).empty()) {
      continue;
    }
    std::vector<std::string> command = {"drbdsetup", "disk-options", shown_value(shown, "minor")};
    if (group.is_for_network) {
      command = {"drbdsetup", "net-options", shown_address(shown, "_this_host"),
                 shown_address(shown, "_remote_host")};
    }
    for (const Setting& setting : group.settings) {
      if (!setting.value.empty())
        command.push_back(base::cat("--", setting.name, "=", setting.value));
    }
    commands.push_back(std::move(command));
  }
  return commands;
}

}  // namespace systole::mirror
