#include "lib/remote/node_settings.h"

#include "lib/base/strings.h"
#include "lib/daemon/environment.h"
#include "lib/process/file.h"

namespace systole::remote {
namespace {

constexpr const char* kDefaultKeyFile = "/etc/pacemaker/authkey";
constexpr const char* kDefaultPort = "3121";
/// The name by which pacemaker-remoted knows the key.
constexpr const char* kKeyName = "lrmd";

std::string setting(const char* name, const char* fallback) {
  const std::string value = daemon::environment(name);
  return value.empty() ? fallback : value;
}

}  // namespace

std::string node_port() {
  return setting("PCMK_remote_port", kDefaultPort);
}

Result<SharedKey> read_node_key() {
  const std::string path = setting("PCMK_authkey_location", kDefaultKeyFile);
  SharedKey key{kKeyName, process::read_file(path).value_or("")};
  if (key.bytes.empty()) {
    return {Errc::kNoSuchFile, base::cat("no key for remote nodes can be read from ", path)};
  }
  return key;
}

}  // namespace systole::remote
