#include "crmd/tools/cibadmin/caller_reads.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "lib/base/natural_order.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/start_time.h"

namespace systole::crmd::cibadmin {
namespace {

/// Members of haclient run pcs too, and they can write to no folder of the cluster in /run.
constexpr const char* kReadsFolder = "/dev/shm";
/// A name goes on with the caller's id and start time, and the time of the query.
constexpr std::string_view kReadPrefix = "systole-read-1.";
constexpr std::size_t kMostReads = 8;

std::string prefix_of(pid_t caller) {
  return base::cat(kReadsFolder, "/", kReadPrefix, caller, ".", process::start_time_of(caller),
                   ".");
}

/// Anybody can create files in the folder.
bool is_own_file(const std::string& path) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
         status.st_uid == ::geteuid() && status.st_nlink == 1;
}

}  // namespace

CallerReads::CallerReads() : prefix_(prefix_of(::getppid())) {
  std::error_code error;
  for (std::filesystem::directory_iterator each(kReadsFolder, error), end; !error && each != end;
       each.increment(error)) {
    const std::string path = each->path();
    const std::string name = each->path().filename();
    if (!name.starts_with(kReadPrefix) || !is_own_file(path)) continue;
    const std::vector<std::string_view> fields = base::split(name, ".");
    const pid_t caller = fields.size() > 1 ? base::parse_integer<pid_t>(fields[1]).value_or(0) : 0;
    if (path.starts_with(prefix_)) {
      files_.push_back(path);
    } else if (!path.starts_with(prefix_of(caller))) {
      ::unlink(path.c_str());
    }
  }
  std::ranges::sort(files_, base::naturally_less);
}

std::vector<xml::Document> CallerReads::configurations() const {
  std::vector<xml::Document> documents;
  for (const std::string& path : files_) {
    auto document = xml::Document::parse(process::read_file(path).value_or(""));
    if (document) documents.push_back(*std::move(document));
  }
  return documents;
}

void CallerReads::add(xml::Element configuration) {
  const std::string text = xml::Document::copy_of(configuration).compact();
  if (!files_.empty() && process::read_file(files_.back()).value_or("") == text) return;
  if (files_.size() >= kMostReads) {
    ::unlink(files_.front().c_str());
    files_.erase(files_.begin());
  }
  std::string path =
      base::cat(prefix_, std::chrono::steady_clock::now().time_since_epoch().count());
  if (process::create_file(path, text, {.mode = 0600})) files_.push_back(std::move(path));
}

void CallerReads::clear() {
  for (const std::string& path : files_) ::unlink(path.c_str());
  files_.clear();
}

}  // namespace systole::crmd::cibadmin
