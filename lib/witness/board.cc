#include "lib/witness/board.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>

#include "lib/base/fnv.h"
#include "lib/model/witness_times.h"
#include "lib/model/word_record.h"
#include "lib/process/file.h"
#include "lib/witness/settings.h"

namespace systole::witness {
namespace {

using base::Milliseconds;

constexpr std::string_view kBoardVersion = "systole-guard-board-1";
constexpr off_t kReservedBytes = 32768;
constexpr int kReadAttempts = 3;
constexpr Milliseconds kLongestBoardAge{3000};

struct LeaseWords {
  std::optional<std::int64_t> written_at;
  std::optional<std::int64_t> end;
  std::optional<std::int64_t> lapses;
  bool is_armed = false;
  bool is_active = false;
  std::string exempt;
  std::string last_fencing;
};

constexpr auto kLeaseFields = std::to_array<model::WordField<LeaseWords>>({
    {.name = "written-at", .number = &LeaseWords::written_at},
    {.name = "end", .number = &LeaseWords::end},
    {.name = "lapses", .number = &LeaseWords::lapses},
    {.name = "armed", .flag = &LeaseWords::is_armed},
    {.name = "active", .flag = &LeaseWords::is_active},
    {.name = "exempt", .text = &LeaseWords::exempt},
    {.name = "last-fencing", .text = &LeaseWords::last_fencing},
});

}  // namespace

bool Board::needs_lease(std::string_view resource) const {
  return is_armed && std::ranges::count(exempt, resource.substr(0, resource.find(':'))) == 0;
}

bool Board::has_lease(Milliseconds now) const {
  return now + std::chrono::seconds(1) < lease_end;
}

std::uint32_t Board::lifetime(Milliseconds now) const {
  const Milliseconds left = std::clamp<Milliseconds>(lease_end - now, {}, model::kLongestTerm);
  return static_cast<std::uint32_t>(std::chrono::floor<std::chrono::seconds>(left).count());
}

model::WitnessReport Board::current_report(Milliseconds now) const {
  if (written_at != Milliseconds() && now - written_at < kLongestBoardAge) return report;
  return {.id = report.id,
          .trouble = std::string(model::witness_trouble::kNoGuard),
          .is_held = is_armed && is_active && now >= lease_end};
}

std::string to_text(const Board& board) {
  const LeaseWords lease{
      board.written_at.count(), board.lease_end.count(),       board.lapses,      board.is_armed,
      board.is_active,          base::join(board.exempt, ","), board.last_fencing};
  const std::string body =
      base::cat(model::write_words<LeaseWords>("lease", kLeaseFields, lease), "\n",
                model::to_text(board.report), "\n", base::join(board.notes, "\n"), "\n");
  return base::cat(kBoardVersion, " ", body.size(), " ", base::fnv1a(body), "\n", body);
}

std::optional<Board> parse_board(std::string_view text) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  const std::vector<std::string_view> head = base::split(text.substr(0, end), " ");
  if (head.size() != 3 || head[0] != kBoardVersion) return std::nullopt;
  const std::string_view body =
      text.substr(end + 1, base::parse_integer<std::size_t>(head[1]).value_or(0));
  const std::vector<std::string_view> lines = base::split(body, "\n");
  if (head[2] != base::cat(base::fnv1a(body)) || lines.size() < 2) return std::nullopt;
  const auto lease = model::read_words<LeaseWords>("lease", kLeaseFields, lines[0]);
  const auto report = model::parse_witness_report(lines[1]);
  if (!lease || !report) return std::nullopt;
  const std::vector<std::string_view> exempt = base::split(lease->exempt, ",");
  return Board{.written_at = Milliseconds(lease->written_at.value_or(0)),
               .is_armed = lease->is_armed,
               .lease_end = Milliseconds(lease->end.value_or(0)),
               .lapses = lease->lapses.value_or(0),
               .is_active = lease->is_active,
               .last_fencing = lease->last_fencing,
               .report = *report,
               .exempt = {exempt.begin(), exempt.end()},
               .notes = {lines.begin() + 2, lines.end()}};
}

std::optional<Board> BoardReader::read() {
  if (!is_configured()) return std::nullopt;
  struct stat status {};
  if (!file_ || fstat(file_.get(), &status) != 0 || status.st_nlink == 0) {
    file_ = process::UniqueFd(::open(std::string(kBoardPath).c_str(), O_RDONLY | O_CLOEXEC));
    last_ = {};
  }
  for (int attempt = 0; file_ && attempt < kReadAttempts; ++attempt) {
    lseek(file_.get(), 0, SEEK_SET);
    if (auto board = parse_board(process::read_all(file_.get(), kBoardPath).value_or(""))) {
      last_ = *std::move(board);
      break;
    }
  }
  return last_;
}

base::Result<BoardWriter> BoardWriter::open() {
  const std::string path(kBoardPath);
  // If this fails for a reason that matters, open() reports it.
  mkdir(std::string(kRunFolder).c_str(), 0700);
  process::UniqueFd file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file) return process::system_error("open " + path, errno);
  if (flock(file.get(), LOCK_EX | LOCK_NB) != 0)
    return {base::Errc::kBusy, "another guard is running"};
  if (const int error = posix_fallocate(file.get(), 0, kReservedBytes); error != 0) {
    return process::system_error("reserve space for " + path, error);
  }
  return BoardWriter(std::move(file));
}

base::Result<void> BoardWriter::write(const Board& board) {
  if (lseek(file_.get(), 0, SEEK_SET) == 0 && process::write_all(file_.get(), to_text(board)))
    return {};
  return process::system_error(base::cat("write ", kBoardPath), errno);
}

}  // namespace systole::witness
