#include "crmd/survey/node/contents.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <ctime>

#include "crmd/survey/core/paths.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"
#include "lib/remote/gnutls.h"

namespace systole::observer {

void Contents::configure(const std::string& key, const std::string& host) {
  if (key != key_ || host != host_) entries_.clear();
  key_ = key;
  host_ = host;
}

void Contents::forget_unused() {
  std::erase_if(entries_, [](const auto& each) { return !each.second.is_used; });
  for (auto& each : entries_) each.second.is_used = false;
}

std::string Contents::digest(std::string_view text) const {
  // Nobody without the key can aim at a collision, so 56 bits are enough. A string holds that many
  // without an allocation.
  constexpr unsigned kKeptBytes = 7;
  std::array<unsigned char, 32> code{};
  const auto gnutls = remote::load_gnutls();
  if (!gnutls || (*gnutls)->hmac_fast(GNUTLS_MAC_SHA256, key_.data(), key_.size(), text.data(),
                                      text.size(), code.data()) < 0)
    return "";
  const gnutls_datum_t kept{code.data(), kKeptBytes};
  std::array<char, 2 * kKeptBytes + 1> digits{};
  std::size_t size = digits.size();
  return (*gnutls)->hex_encode(&kept, digits.data(), &size) < 0 ? "" : digits.data();
}

const Contents::Summary& Contents::summarize(const std::string& path, const struct stat& status) {
  Entry& entry = entries_[{status.st_dev, status.st_ino}];
  entry.is_used = true;
  if (entry.summary.digest.empty() || entry.changed.tv_sec != status.st_ctim.tv_sec ||
      entry.changed.tv_nsec != status.st_ctim.tv_nsec) {
    // A second write within the same tick of the clock would leave the time as it is.
    entry.changed =
        std::abs(std::time(nullptr) - status.st_ctime) > 1 ? status.st_ctim : timespec{};
    entry.summary = read(path, status.st_size);
  }
  return entry.summary;
}

Contents::Summary Contents::read(const std::string& path, off_t size) const {
  constexpr off_t kMostBlocks = 512;
  const process::UniqueFd file(
      open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
  if (!file) return {};
  const off_t blocks = (size + kLargestSettings - 1) / kLargestSettings;
  const off_t samples = std::min(blocks, kMostBlocks);
  std::string digests = base::cat(size);
  std::string block;
  Summary summary;
  for (off_t each = 0; each < samples; ++each) {
    const off_t position = each * (blocks - 1) / std::max<off_t>(samples - 1, 1) * kLargestSettings;
    block.resize(static_cast<std::size_t>(std::min(kLargestSettings, size - position)));
    if (pread(file.get(), block.data(), block.size(), position) != std::ssize(block)) return {};
    digests += digest(block);
    if (each == 0) summary.is_machine_code = block.starts_with(kMachineCodeMark);
  }
  summary.digest = digest(digests);
  if (blocks > 1 || lies_in_any(path, "/usr/bin /usr/lib /usr/sbin /usr/share")) return summary;
  if (lies_in(path, "/etc")) summary.md5 = base::md5_hex(block);
  summary.is_settings = block.find('\0') == std::string::npos;
  if (!summary.is_settings) return summary;
  if (const std::string neutral = without_host_name(block, host_); neutral != block)
    summary.neutral_digest = digest(neutral);
  summary.mentions = mentioned_paths(block);
  // Web pages and source code are full of words that only look like paths.
  if (!lies_in_any(path, "/etc /usr/local/etc")) {
    std::erase_if(summary.mentions, [](const std::string& each) {
      return !is_certificate(each) && classify(each) != PathClass::kLog;
    });
    summary.mentions.shrink_to_fit();
  }
  return summary;
}

}  // namespace systole::observer
