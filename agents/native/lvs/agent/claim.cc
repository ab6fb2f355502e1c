#include "agents/native/lvs/agent/claim.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>

#include "agents/native/common/small_file.h"
#include "agents/native/lvs/control/records.h"
#include "lib/base/log.h"

namespace systole::lvs {

base::Result<std::optional<Claim>> read_claim(const RunFiles& files) {
  const auto text = native::read_file(files.claim());
  if (!text) {
    if (text.error().code == base::Errc::kNoSuchFile) return std::optional<Claim>();
    return text.error();
  }
  const auto unreadable = [&](std::string_view why) {
    return base::Error{base::Errc::kIo, base::cat("cannot read ", files.claim(), ": ", why)};
  };
  const auto records = decode_records(*text);
  if (!records) return unreadable(records.error().message);
  Claim claim;
  for (const Record& record : *records) {
    if (record[0] == "sync") claim.uses_sync = true;
    if (record[0] == "resource") claim.resource = record.back();
    if (record[0] != "service") continue;
    const auto id = record.size() >= 2 ? ipvs::parse_service_id(record[1]) : std::nullopt;
    if (!id) return unreadable("it has an invalid virtual service");
    claim.services.insert(*id);
  }
  return std::optional(std::move(claim));
}

base::Result<void> write_claim(const RunFiles& files, const Claim& claim) {
  Records records = {{"resource", claim.resource}};
  for (const ipvs::ServiceId& id : claim.services) records.push_back({"service", to_string(id)});
  if (claim.uses_sync) records.push_back({"sync"});
  return native::replace_file(files.claim(), encode_records(records));
}

base::Result<std::vector<Claim>> other_claims(const RunFiles& files) {
  const auto resources = started_resources(files.directory);
  if (!resources) return resources.error();
  std::vector<Claim> claims;
  for (const RunFiles& other : *resources) {
    if (other.stem == files.stem) continue;
    const auto claim = read_claim(other);
    if (!claim) {
      base::log(base::LogLevel::kWarning, claim.error().message, ", ignoring");
    } else if (const std::optional<Claim>& found = *claim) {
      claims.push_back(*found);
    }
  }
  return claims;
}

base::Result<process::UniqueFd> lock_claims(const RunFiles& files) {
  const std::string parent = files.directory.substr(0, files.directory.rfind('/'));
  // If the parent cannot be created, the next call reports that.
  mkdir(parent.c_str(), 0755);
  const std::string action = "create and lock " + files.directory;
  if (mkdir(files.directory.c_str(), 0700) != 0 && errno != EEXIST) {
    return native::system_error(action, errno);
  }
  process::UniqueFd lock(
      open(files.directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW));
  if (!lock || flock(lock.get(), LOCK_EX) != 0) return native::system_error(action, errno);
  return lock;
}

}  // namespace systole::lvs
