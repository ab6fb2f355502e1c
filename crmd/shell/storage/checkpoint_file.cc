#include "crmd/shell/storage/checkpoint_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"
#include "lib/process/file.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kCheckpointHeading = "systole-checkpoint 1\n";
constexpr std::size_t kMaxCheckpointBytes = std::size_t{1} << 30;

std::string framed(const std::string& record) {
  return base::cat(record.size(), "\n", record);
}

}  // namespace

base::Result<std::vector<std::string>> CheckpointFile::take() {
  auto records = read();
  if (auto discarded = discard(); !discarded) return discarded.error();
  return records;
}

base::Result<std::vector<std::string>> CheckpointFile::read() const {
  const auto text = cib::read_file(path_, kMaxCheckpointBytes);
  if (!text) return text.error();
  std::vector<std::string> records;
  if (!text->has_value()) return records;
  std::string_view rest = **text;
  if (!rest.starts_with(kCheckpointHeading)) {
    return {base::Errc::kUnsupported, base::cat("'", path_, "' has an unknown format")};
  }
  rest.remove_prefix(kCheckpointHeading.size());
  for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    const auto size = base::parse_integer<std::size_t>(rest.substr(0, end));
    if (!size) return {base::Errc::kIo, base::cat("'", path_, "' is damaged")};
    rest.remove_prefix(end + 1);
    if (*size > rest.size()) break;
    records.emplace_back(rest.substr(0, *size));
    rest.remove_prefix(*size);
  }
  return records;
}

base::Result<void> CheckpointFile::apply(const effect::Checkpoint& change) {
  using Action = effect::Checkpoint::Action;
  if (change.action == Action::kDiscard) return discard();
  if (change.action == Action::kAppend && !file_) return {};
  base::Result<void> done =
      change.action == Action::kReplace ? replace(change.record) : append(framed(change.record));
  // A checkpoint that lacks a message would restore a wrong status.
  if (!done) {
    auto cleared = after_error_ == AfterError::kEmptyFile ? truncate() : discard();
    if (!cleared) return cleared;
  }
  return done;
}

base::Result<void> CheckpointFile::replace(const std::string& record) {
  const std::string temporary = path_ + ".new";
  file_ = process::UniqueFd(
      ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (!file_) return cib::file_error("create", temporary);
  base::Result<void> done = append(base::cat(kCheckpointHeading, framed(record)));
  if (done && std::rename(temporary.c_str(), path_.c_str()) != 0) {
    done = cib::file_error("replace", path_);
  }
  if (!done) ::unlink(temporary.c_str());
  return done;
}

base::Result<void> CheckpointFile::append(std::string_view bytes) {
  if (!process::write_all(file_.get(), bytes)) return cib::file_error("write", path_);
  return {};
}

base::Result<void> CheckpointFile::truncate() {
  file_ = process::UniqueFd();
  // Neither call needs a file descriptor, of which there may be none.
  if (::truncate(path_.c_str(), 0) == 0 ||
      ::mknod(path_.c_str(), S_IFREG | S_IRUSR | S_IWUSR, 0) == 0)
    return {};
  return cib::file_error("truncate", path_);
}

base::Result<void> CheckpointFile::discard() {
  file_ = process::UniqueFd();
  if (::unlink(path_.c_str()) != 0 && errno != ENOENT) return cib::file_error("remove", path_);
  return {};
}

}  // namespace systole::crmd
