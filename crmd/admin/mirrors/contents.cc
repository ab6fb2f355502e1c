#include "crmd/admin/mirrors/contents.h"

#include "crmd/admin/mirrors/further_directories.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// Runs in a mount namespace of its own. $0 is the device, $1 the disk, and $2 the covered folder.
/// DRBD writes past the disk's page cache. On a disk that it may write to, ext4 deletes orphaned
/// files even for a read-only mount, so the loop device is needed.
constexpr std::string_view kViewScript = R"sh(if mounted=$(findmnt -fno TARGET -S "$0"); then
  mount --bind -o ro "$mounted" /mnt
else
  modprobe loop || true
  blockdev --flushbufs "$1"
  mount -t ext4 -o loop,ro,noload "$1" /mnt 2>/dev/null ||
    mount -t xfs -o loop,ro,norecovery,nouuid "$1" /mnt
fi
cd /mnt
)sh";

constexpr std::string_view kListScript = R"sh(df --block-size=1 --output=used . | tail -n 1
ls -Aq | grep -vxF -e "${2#./}" -e lost+found || true
[ ! -d "$2" ] || ls -dq "${2#./}"/* || true)sh";

constexpr std::string_view kOwnersScript = R"sh(format='passwd %U %u\ngroup %G %g\n'
{ find . -maxdepth 2 -printf "$format"
  [ ! -d "$2" ] || find "$2" -maxdepth 3 -printf "$format"
  find . -printf "$format" | head -n 20000; } 2>/dev/null | sort -u)sh";

base::Result<std::string> run_in_view(machines::Machine& node, const std::string& device,
                                      const Disk& disk, std::string_view script) {
  return node.run({{"unshare", "--mount", "sh", "-ec", base::cat(kViewScript, script), device,
                    disk.path, covered_folder(".")},
                   "",
                   std::chrono::minutes(1)});
}

}  // namespace

base::Result<Contents> read_contents(machines::Machine& node, const std::string& device,
                                     const Disk& disk) {
  const auto listed = run_in_view(node, device, disk, kListScript);
  if (!listed) return listed.error();
  const std::vector<std::string_view> lines = base::split(*listed, "\n");
  if (lines.empty()) return {base::Errc::kIo, "df has printed nothing for " + disk.title};
  return Contents{base::parse_integer<std::uint64_t>(base::trim(lines.front())).value_or(0),
                  {lines.begin() + 1, lines.end()}};
}

base::Result<std::string> read_owners(machines::Machine& node, const std::string& device,
                                      const Disk& disk) {
  return run_in_view(node, device, disk, kOwnersScript);
}

}  // namespace systole::crmd::mirrors
