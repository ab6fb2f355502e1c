#include "crmd/admin/cli/fence/ipmi.h"

namespace systole::crmd::fence_command {
namespace {

/// ipmitool asks a device for its cipher suites. If the device ignores the question, ipmitool waits
/// 10 s or more on every call, and then uses suite 3.
constexpr base::Milliseconds kSlowAnswer = std::chrono::seconds(5);
constexpr const char* kFallbackCipher = "3";

}  // namespace

base::Result<base::Milliseconds> IpmiProtocols::choose(change::Parameters& parameters,
                                                       const ocf::Metadata& metadata,
                                                       const Ask& ask) {
  if (metadata.parameter("lanplus") == nullptr) return ask(parameters);
  const change::Parameters given = parameters;
  // Today's devices have turned off the old protocol, which is the agent's default.
  const bool chose_lanplus = parameters.try_emplace("lanplus", "1").second;
  change::Parameters with_cipher = parameters;
  const bool may_choose_cipher = metadata.parameter("cipher") != nullptr &&
                                 parameters.at("lanplus") == "1" &&
                                 with_cipher.try_emplace("cipher", kFallbackCipher).second;
  if (may_choose_cipher && needed_cipher_) {
    if (auto quick = ask(with_cipher)) {
      parameters = with_cipher;
      return quick;
    }
  }
  auto duration = ask(parameters);
  if (duration && *duration > kSlowAnswer && may_choose_cipher) {
    if (auto quick = ask(with_cipher); quick && 2 * *quick < *duration) {
      needed_cipher_ = true;
      parameters = with_cipher;
      return quick;
    }
  }
  if (!duration && chose_lanplus) {
    if (auto older = ask(given)) {
      parameters = given;
      return older;
    }
  }
  return duration;
}

}  // namespace systole::crmd::fence_command
