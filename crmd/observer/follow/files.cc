#include "crmd/observer/follow/files.h"

#include <endian.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "lib/base/strings.h"
#include "lib/model/rows.h"
#include "lib/process/file.h"
#include "lib/remote/gnutls.h"

namespace systole::observer::follow {
namespace {

constexpr std::int64_t kBlockSize = 256 << 10;
constexpr std::array<const char*, 3> kAttributes = {
    "security.capability", "system.posix_acl_access", "system.posix_acl_default"};

/// An entry of an access control list, as in linux/posix_acl_xattr.h. A version comes before them.
struct ListEntry {
  static constexpr std::uint16_t kUser = 0x02;
  static constexpr std::uint16_t kGroup = 0x08;

  std::uint16_t tag;
  std::uint16_t permissions;
  std::uint32_t id;
};
constexpr std::string_view kListVersion{"\2\0\0\0", 4};

}  // namespace

process::UniqueFd open_without_links(const std::string& path, int flags) {
  const open_how how{.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC),
                     .mode = 0,
                     .resolve = RESOLVE_NO_SYMLINKS};
  return process::UniqueFd(
      static_cast<int>(syscall(SYS_openat2, AT_FDCWD, path.c_str(), &how, sizeof how)));
}

bool means_absence(int number) {
  return number == ENOENT || number == ENOTDIR || number == ELOOP;
}

std::string stamp_of(const struct stat& status) {
  // A folder's times change with its entries.
  if (S_ISDIR(status.st_mode))
    return base::cat("d", status.st_mode, ".", status.st_uid, ".", status.st_gid);
  if (!S_ISREG(status.st_mode) && !S_ISLNK(status.st_mode)) return "";
  return base::cat(status.st_ino, ".", status.st_size, ".", status.st_ctim.tv_sec, ".",
                   status.st_ctim.tv_nsec);
}

std::string digest_of(std::string_view content) {
  constexpr unsigned kKeptBytes = 16;
  const remote::GnuTls& gnutls = **remote::load_gnutls();
  std::array<unsigned char, 32> sum{};
  CHECK(gnutls.hash_fast(GNUTLS_DIG_SHA256, content.data(), content.size(), sum.data()) == 0);
  const gnutls_datum_t kept{sum.data(), kKeptBytes};
  std::array<char, 2 * kKeptBytes + 1> digits{};
  std::size_t size = digits.size();
  CHECK(gnutls.hex_encode(&kept, digits.data(), &size) == 0);
  return digits.data();
}

base::Result<std::string> digest_of_file(int fd, std::int64_t size, std::string& head) {
  constexpr std::int64_t kSamples = 256;
  const std::int64_t blocks = std::max<std::int64_t>(1, (size + kBlockSize - 1) / kBlockSize);
  const std::int64_t count = size > kLargestFollowing ? kSamples : blocks;
  std::string digests = base::cat(size);
  std::string later;
  for (std::int64_t each = 0; each < count; ++each) {
    const std::int64_t at = each * (blocks - 1) / std::max<std::int64_t>(count - 1, 1) * kBlockSize;
    std::string& block = each == 0 ? head : later;
    block.resize(static_cast<std::size_t>(std::min(kBlockSize, size - at)));
    errno = EAGAIN;
    if (pread(fd, block.data(), block.size(), at) != std::ssize(block))
      return process::system_error("read the file", errno);
    digests += digest_of(block);
  }
  return blocks == 1 ? digests.substr(base::cat(size).size()) : digest_of(digests);
}

Owners::Owners(const Tables& tables) {
  for (const auto& [ids, texts] :
       {std::pair(&users_, &tables.user_ids), std::pair(&groups_, &tables.group_ids)}) {
    for (const auto& [name, text] : *texts) {
      const auto id = base::parse_integer<std::uint32_t>(text);
      if (!id) continue;
      ids->by_name.emplace(name, *id);
      if (!ids->by_id.contains(*id) || name == "root") ids->by_id[*id] = name;
    }
  }
}

std::string Owners::Ids::name_of(std::uint32_t id) const {
  const auto found = by_id.find(id);
  return found == by_id.end() ? base::cat(id) : found->second;
}

base::Result<std::uint32_t> Owners::Ids::id_of(std::string_view name) const {
  if (const auto found = by_name.find(name); found != by_name.end()) return found->second;
  if (const auto id = base::parse_integer<std::uint32_t>(name)) return *id;
  return {base::Errc::kNoSuchFile, base::cat("the account ", name, " is missing there")};
}

std::string Owners::owner_of(const struct stat& status) const {
  return base::cat(users_.name_of(status.st_uid), ":", groups_.name_of(status.st_gid));
}

/// Each entry as TAG:PERMISSIONS:NAME. They are sorted, because the kernel's order is that of the
/// ids.
std::string Owners::list_text(std::string_view bytes) const {
  std::vector<std::string> entries;
  for (std::size_t at = kListVersion.size(); at + sizeof(ListEntry) <= bytes.size();
       at += sizeof(ListEntry)) {
    ListEntry entry{};
    std::memcpy(&entry, bytes.data() + at, sizeof entry);
    const std::uint16_t tag = le16toh(entry.tag);
    const Ids& ids = tag == ListEntry::kUser ? users_ : groups_;
    entries.push_back(base::cat(tag < 10 ? "0" : "", tag, ":", le16toh(entry.permissions), ":",
                                ids.name_of(le32toh(entry.id))));
  }
  std::ranges::sort(entries);
  return base::join(entries, "/");
}

base::Result<std::string> Owners::list_bytes(std::string_view text) const {
  std::string bytes(kListVersion);
  for (const std::string_view each : base::split(text, "/")) {
    std::vector<std::string_view> fields = base::split(each, ":");
    fields.resize(3);
    const auto tag = base::parse_integer<std::uint16_t>(fields[0]).value_or(0);
    const auto id = (tag == ListEntry::kUser ? users_ : groups_).id_of(fields[2]);
    if (!id) return id.error();
    const ListEntry entry{htole16(tag),
                          htole16(base::parse_integer<std::uint16_t>(fields[1]).value_or(0)),
                          htole32(*id)};
    bytes.append(reinterpret_cast<const char*>(&entry), sizeof entry);
  }
  return bytes;
}

std::string Owners::attributes_of(int fd) const {
  std::string text;
  if (flistxattr(fd, nullptr, 0) <= 0) return text;
  for (const std::string_view attribute : kAttributes) {
    const std::string name(attribute);
    std::string value(
        static_cast<std::size_t>(std::max<ssize_t>(0, fgetxattr(fd, name.c_str(), nullptr, 0))),
        '\0');
    if (value.empty() || fgetxattr(fd, name.c_str(), value.data(), value.size()) < 0) continue;
    model::append_row({name, name == kAttributes[0] ? value : list_text(value)}, text);
  }
  return text;
}

base::Result<void> Owners::apply(const State& state, int folder, const std::string& name,
                                 int fd) const {
  const std::string_view owner = state.owner;
  const auto user = users_.id_of(owner.substr(0, owner.find(':')));
  const auto group = user ? groups_.id_of(owner.substr(owner.find(':') + 1)) : user;
  if (!group) return group.error();
  if ((fd < 0 ? fchownat(folder, name.c_str(), *user, *group, AT_SYMLINK_NOFOLLOW)
              : fchown(fd, *user, *group)) != 0)
    return process::system_error("set its owner", errno);
  if (fd < 0) return {};
  // A new file has inherited the default list of its folder.
  for (const char* each : kAttributes) fremovexattr(fd, each);
  for (const std::string_view each : base::split(state.attributes, " ")) {
    const model::Row row(each);
    const auto value = row[0] == kAttributes[0] ? row[1] : list_bytes(row[1]);
    if (!value) return value.error();
    if (std::ranges::contains(kAttributes, row[0]) &&
        fsetxattr(fd, row[0].c_str(), value->data(), value->size(), 0) != 0)
      return process::system_error("set " + row[0], errno);
  }
  if (fchmod(fd, state.mode & 07777U) != 0) return process::system_error("set its mode", errno);
  return {};
}

}  // namespace systole::observer::follow
