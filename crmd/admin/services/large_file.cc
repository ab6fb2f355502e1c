#include "crmd/admin/services/large_file.h"

#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr std::uint64_t kPieceSize = 8U << 20U;
constexpr std::chrono::hours kWholeFileTimeout{2};

/// $0 is the file, and $1 the action. The file's folder may belong to a service, so the copy grows
/// in a folder that only root can change. A full system disk would harm the node, hence the
/// reserve.
constexpr const char* kReceiveScript = R"sh(
fail() { echo "$1" >&2; exit 1; }
require_room() {
  [ "$(df --block-size=1 --output=avail "$1" | tail -n 1)" -gt $(($2 + (256 << 20))) ] ||
    fail "$1 needs $((($2 >> 20) + 257)) MiB of free space"
}
draft=${0%/*}/.systole-sync.tmp
case $1 in
  begin) rm -rf "$draft"; require_room "${0%/*}/" "$2"; exec mkdir -m 700 "$draft" ;;
  end) exec rm -rf "$draft" ;;
esac
cd -P "$draft"
[ -O . ] && [ "$PWD" = "$(realpath "${0%/*}/")/${draft##*/}" -o "$PWD" = "$draft" ] || fail "$draft was replaced"
[ "$1" = install ] || exec dd of=new bs=64K seek="$2" oflag=seek_bytes conv=sparse status=none
[ "$(sha256sum <new | cut -c -64)" = "$2" ] || fail "the file has changed during the copy"
chown -- "$3" new
chmod "$(printf %o "$4")" new
sync new
if [ -e "$0" ] || [ -L "$0" ]; then
  (umask 077; mkdir -p "${5%/*}")
  ln -T "$0" "$5" 2>/dev/null || { require_room "${5%/*}" "$(du -sB1 "$0" | cut -f1)"; cp -aT "$0" "$5"; }
fi
mv -T new "$0"
sync ..)sh";

base::Result<void> receive(machines::Machine& node, const std::vector<std::string>& words,
                           std::string piece = "") {
  machines::Job job{{"sh", "-ec", kReceiveScript}, std::move(piece), kWholeFileTimeout};
  job.argv.insert(job.argv.end(), words.begin(), words.end());
  const auto done = node.attempt(job);
  if (!done) return done.error();
  if (done->code == 0) return {};
  return {base::Errc::kInternal, base::cat(node.name(), ": cannot write ", words.front(), ": ",
                                           machines::last_lines(done->err))};
}

base::Result<void> send_pieces(machines::Machine& from, machines::Machine& to,
                               const std::string& path) {
  for (std::uint64_t number = 0;; ++number) {
    auto piece =
        from.run({{"dd", "if=" + path, base::cat("bs=", kPieceSize), base::cat("skip=", number),
                   "count=1", "iflag=fullblock,nofollow", "status=none"}});
    if (!piece) return piece.error();
    const bool is_last = piece->size() < kPieceSize;
    if (!is_last && piece->find_first_not_of('\0') == std::string::npos) continue;
    auto done = receive(to, {path, "write", base::cat(number * kPieceSize)}, *std::move(piece));
    if (!done || is_last) return done;
  }
}

}  // namespace

std::uint64_t large_size(const machines::FileInfo& file) {
  if (file.kind != machines::FileInfo::Kind::kFile || !file.digest.ends_with(" bytes")) return 0;
  return base::parse_integer<std::uint64_t>(file.digest.substr(0, file.digest.find(' ')))
      .value_or(0);
}

base::Result<void> copy_in_pieces(machines::Machine& from, machines::Machine& to,
                                  const machines::FileInfo& file) {
  const std::string& path = file.path;
  const auto used = from.run({{"du", "--block-size=1", "--", path}});
  auto done = used ? receive(to, {path, "begin", used->substr(0, used->find('\t'))}) : used.error();
  if (done) done = send_pieces(from, to, path);
  const auto sum =
      done ? from.run({{"sha256sum", "--zero", "--", path}, "", kWholeFileTimeout}) : done.error();
  done = sum ? receive(to, {path, "install", sum->substr(0, sum->find(' ')),
                            base::cat(file.owner, ":", file.group), base::cat(file.mode),
                            to.backup_folder() + path})
             : sum.error();
  const auto ended = receive(to, {path, "end"});
  return done ? ended : done;
}

}  // namespace systole::crmd::services
