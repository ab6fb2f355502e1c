#include "agents/native/lvs/agent/sync_protection.h"

#include <array>
#include <string>
#include <vector>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/find_program.h"
#include "lib/remote/gnutls.h"

namespace systole::lvs {
namespace {

/// Has a version, a fingerprint of the settings, and then the commands that remove them.
constexpr const char* kProtectionRecord = "/run/systole-lvs-sync";
constexpr std::string_view kProtectionVersion = "systole-lvs-sync-1 ";
constexpr std::string_view kUsualKeyFile = "/etc/corosync/authkey";

/// The commands come from standard input, because other users can read a command line.
base::Result<void> run_ip_commands(std::string commands) {
  const auto outcome = process::run({.argv = {process::find_program("ip"), "-force", "-batch", "-"},
                                     .input = std::move(commands)},
                                    {.timeout = std::chrono::seconds(15)});
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kExited && outcome->code == 0) return {};
  return {base::Errc::kUnsupported, base::cat("cannot protect the synchronisation with IPsec: ",
                                              base::trim(outcome->err.text()))};
}

/// Empty if the cluster has none. Fails while Corosync does not answer. Its library would become a
/// dependency of remote nodes.
base::Result<std::string> read_cluster_key() {
  const auto shown = process::run({.argv = {"/usr/sbin/corosync-cmapctl", "totem.key"}},
                                  {.timeout = std::chrono::seconds(2)});
  if (!shown || shown->end != process::End::kExited || shown->code != 0)
    return {base::Errc::kNotConnected, "Corosync does not answer"};
  std::string path(kUsualKeyFile);
  const std::string text = shown->out.text();
  for (const std::string_view line : base::split(text, "\n")) {
    // A line is like "totem.keyfile (str) = /etc/corosync/authkey".
    const std::string_view value = base::trim(line.substr(line.find('=') + 1));
    if (line.starts_with("totem.key ")) return std::string(value);
    if (line.starts_with("totem.keyfile ")) path = value;
  }
  return process::read_file(path).value_or("");
}

/// 256 bits in hexadecimal, for one purpose.
base::Result<std::string> derive_key(const std::string& secret, std::string_view purpose) {
  const auto gnutls = remote::load_gnutls();
  if (!gnutls) return gnutls.error();
  // The prefix keeps the result from being a valid signature of one of Corosync's packets.
  const std::string key = "systole-lvs-sync " + secret;
  std::array<unsigned char, 32> code{};
  const gnutls_datum_t bytes{code.data(), code.size()};
  std::array<char, 65> digits{};
  std::size_t size = digits.size();
  if ((*gnutls)->hmac_fast(GNUTLS_MAC_SHA256, key.data(), key.size(), purpose.data(),
                           purpose.size(), code.data()) < 0 ||
      (*gnutls)->hex_encode(&bytes, digits.data(), &size) < 0)
    return {base::Errc::kUnsupported, "GnuTLS cannot derive the synchronisation's keys"};
  return std::string(digits.data());
}

}  // namespace

base::Result<void> protect_sync(const ipvs::Endpoint& group) {
  const std::string record = native::read_file(kProtectionRecord).value_or("");
  const auto answer = read_cluster_key();
  if (!answer && !record.empty()) return {};
  const std::string secret =
      answer ? *answer : process::read_file(std::string(kUsualKeyFile)).value_or("");
  if (secret.empty()) return end_sync_protection();
  const auto signing = derive_key(secret, "authentication");
  const auto hiding = signing ? derive_key(secret, "encryption") : signing;
  const auto print = hiding ? derive_key(secret, "fingerprint") : hiding;
  if (!print) return print.error();
  const std::string address = group.address.text();
  const std::string heading =
      base::cat(kProtectionVersion, address, " ", group.port, " ", *print, "\n");
  if (record.starts_with(heading)) return {};

  const std::string any = group.address.is_ipv6() ? "::" : "0.0.0.0";
  const std::string flow =
      base::cat("src ", any, "/0 dst ", address, " proto 17 dport ", group.port);
  const std::string transform = base::cat("proto esp spi ", 0x53590000 + group.port);
  const std::string state = base::cat("src ", any, " dst ", address, " ", transform);
  std::string removal = base::cat("xfrm state delete ", state, "\n");
  std::string policies;
  for (const char* way : {"in", "out"}) {
    policies += base::cat("xfrm policy update ", flow, " dir ", way, " tmpl ", transform,
                          " mode transport\n");
    removal += base::cat("xfrm policy delete ", flow, " dir ", way, "\n");
  }
  // For a new key, the policies stay, so that no stranger is accepted in between.
  base::Result<void> done =
      record.ends_with(removal) ? base::Result<void>() : end_sync_protection();
  static_cast<void>(run_ip_commands(base::cat("xfrm state delete ", state, "\n")));
  // All directors send with one key, for which GCM would be unsafe.
  if (done) {
    done = run_ip_commands(base::cat(policies, "xfrm state add ", state,
                                     " mode transport extra-flag oseq-may-wrap enc cbc(aes) 0x",
                                     *hiding, " auth-trunc hmac(sha256) 0x", *signing, " 128\n"));
  }
  return done ? native::replace_file(kProtectionRecord, heading + removal) : done;
}

base::Result<void> end_sync_protection() {
  const std::string record = native::read_file(kProtectionRecord).value_or("");
  if (!record.starts_with(kProtectionVersion)) return {};
  // Somebody may have removed them already.
  static_cast<void>(run_ip_commands(record.substr(record.find('\n') + 1)));
  return native::remove_file(kProtectionRecord);
}

}  // namespace systole::lvs
