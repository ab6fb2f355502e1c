#include "crmd/admin/fences/witness_host.h"

#include <algorithm>

#include "crmd/admin/machines/calling_user.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/ssh_routes.h"
#include "lib/base/strings.h"
#include "lib/witness/etcd_version.h"

namespace systole::crmd::fences {
namespace {

/// Serves the request "run" of crmd/admin/machines/protocol.h. "b2s=" is "ok".
constexpr const char* kJobServerScript =
    R"sh(decode() { [ "$1" = - ] || echo "$1" | base64 -d; }; )sh"
    R"sh(encode() { printf %s "$1" | base64 -w0; }; printf "\036b2s=\n"; )sh"
    R"sh(while read -r verb timeout input words; do set --; )sh"
    R"sh(for word in $words; do set -- "$@" "$(decode "$word")"; done; )sh"
    R"sh(output=$(decode "$input" | "$@" 2>&1); code=$?; )sh"
    R"sh(printf "\036b2s= %s %s\n" "$(encode $code)" "$(encode "$output")"; done)sh";

/// Debian's own etcd runs as "etcd" and lets anybody in, so that user must not have the witness's
/// key and record.
constexpr const char* kWitnessUser = "systole-witness";

/// $1 is the instance, and $2 the user. systemd gives the data to the new user at the start.
constexpr const char* kChangeUserScript = R"sh(set -e
systemctl stop "$1.service"
chgrp -R "$2" "/etc/$1"
sed -i "s/^User=etcd$/User=$2/" "/etc/systemd/system/$1.service"
systemctl daemon-reload
systemctl start "$1.service"
)sh";

/// 0A is the state of a listening socket.
constexpr const char* kFreePortScript = R"sh(port=2390
while grep -qs ":$(printf %04X $port) [0:]* 0A" /proc/net/tcp /proc/net/tcp6 ||
  grep -qs "//0.0.0.0:$port " /etc/systemd/system/systole-witness-*.service; do port=$((port + 1)); done
echo $port
)sh";

std::string instance_name(const std::string& id) {
  return "systole-witness-" + id;
}

std::string unit_path_of(const std::string& id) {
  return "/etc/systemd/system/" + etcd_unit(id);
}

/// The only member has no peers, so their port is a socket in its data folder. 0.0.0.0 includes
/// IPv6, and needs no address at boot. etcd would log a warning for each request to its gateway.
std::string etcd_unit_text(const EtcdInstance& instance) {
  const std::string name = instance_name(instance.id);
  const std::vector<std::string> command = {
      "/usr/bin/etcd --name=witness --data-dir=data --logger=zap --log-level=error",
      base::cat("--listen-client-urls=https://0.0.0.0:", instance.port),
      base::cat("--advertise-client-urls=", instance.url()),
      "--listen-peer-urls=unix://peer:0 --initial-advertise-peer-urls=unix://peer:0",
      base::cat("--initial-cluster=witness=unix://peer:0 --initial-cluster-token=", name),
      base::cat("--client-cert-auth --trusted-ca-file=/etc/", name, "/ca.crt"),
      base::cat("--cert-file=/etc/", name, "/server.crt"),
      base::cat("--key-file=/etc/", name, "/server.key"),
      "--auto-compaction-mode=revision --auto-compaction-retention=1000 --snapshot-count=5000"};
  return base::join({"# Written by 'systole fence add witness'.",
                     "[Unit]",
                     "Description=Witness of a Systole cluster",
                     "After=network.target",
                     "StartLimitIntervalSec=0",
                     "",
                     "[Service]",
                     "Type=notify",
                     base::cat("User=", kWitnessUser),
                     "StateDirectory=" + name,
                     "StateDirectoryMode=0700",
                     "WorkingDirectory=/var/lib/" + name,
                     "# etcd 3.4 needs this on ARM.",
                     "Environment=ETCD_UNSUPPORTED_ARCH=%a",
                     "ExecStart=" + base::join(command, " \\\n  "),
                     "Restart=always",
                     "RestartSec=1",
                     "NoNewPrivileges=yes",
                     "",
                     "[Install]",
                     "WantedBy=multi-user.target",
                     ""},
                    "\n");
}

machines::Job user_creation() {
  return {{"systemd-sysusers", "-"}, base::cat("u ", kWitnessUser, " - \"Systole witness\"\n")};
}

base::Result<void> execute_in_order(machines::Machine& host,
                                    const std::vector<machines::Job>& jobs) {
  for (const machines::Job& job : jobs) {
    if (auto done = host.execute(job); !done) return done;
  }
  return {};
}

base::Result<void> require_etcd(machines::Machine& host) {
  const auto found = host.attempt({{"test", "-x", "/usr/bin/etcd"}});
  if (!found) return found.error();
  if (found->code != 0)
    return {base::Errc::kNoSuchFile, host.name() + " needs the package etcd-server"};
  // On ARM, older releases do not even print their version without this variable.
  const auto shown = host.attempt(
      {{"sh", "-c", "ETCD_UNSUPPORTED_ARCH=$(dpkg --print-architecture) /usr/bin/etcd --version"}});
  if (!shown) return shown.error();
  const std::vector<std::string_view> words = base::split(shown->out, " \n");
  const auto label = std::ranges::find(words, "Version:");
  if (words.end() - label < 2 || !witness::loses_writes_alone(label[1])) return {};
  return {base::Errc::kUnsupported,
          base::cat(host.name(), " has etcd ", label[1],
                    ", which can lose an acknowledged write in a crash; a witness needs ",
                    witness::kDurableEtcdVersions)};
}

}  // namespace

base::Result<std::unique_ptr<machines::Machine>> connect_to_witness_host(
    machines::Connector& connector, const std::string& destination) {
  return connector.connect_to_script(destination, kJobServerScript);
}

base::Result<std::string> witness_address(const std::string& destination) {
  std::string host = destination.substr(destination.rfind('@') + 1);
  if (const auto address = machines::canonical_address(host)) return *address;
  auto settings = machines::read_ssh_settings(machines::as_calling_user(), {"--", destination});
  if (settings.contains("hostname")) host = settings["hostname"];
  const std::vector<std::string> addresses = machines::resolve(host);
  if (!addresses.empty()) return addresses.front();
  return {base::Errc::kNotFound, base::cat("cannot find the address of '", host, "'")};
}

base::Result<int> choose_etcd_port(machines::Machine& host) {
  if (auto usable = require_etcd(host); !usable) return usable.error();
  const auto output = host.run({{"sh", "-s"}, kFreePortScript});
  if (!output) return output.error();
  if (const auto port = base::parse_integer<int>(base::trim(*output))) return *port;
  return {base::Errc::kProtocol,
          base::cat(host.name(), ": cannot find a free port: ", machines::last_lines(*output))};
}

std::string EtcdInstance::url() const {
  const bool is_ipv6 = address.find(':') != std::string::npos;
  return base::cat("https://", is_ipv6 ? base::cat("[", address, "]") : address, ":", port);
}

base::Result<void> install_etcd(machines::Machine& host, const EtcdInstance& instance) {
  const std::string folder = "/etc/" + instance_name(instance.id);
  const auto put = [&](const char* name, const std::string& content) {
    return machines::Job{{"install", "-m640", "-g", kWitnessUser, "/dev/stdin", folder + name},
                         content};
  };
  return execute_in_order(host, {user_creation(),
                                 {{"install", "-m750", "-g", kWitnessUser, "-d", folder}},
                                 put("/ca.crt", instance.tls.authority),
                                 put("/server.crt", instance.tls.certificate),
                                 put("/server.key", instance.tls.key),
                                 {{"install", "-m644", "/dev/stdin", unit_path_of(instance.id)},
                                  etcd_unit_text(instance)},
                                 {{"systemctl", "enable", etcd_unit(instance.id)}},
                                 {{"sync", "--file-system", folder}},
                                 {{"systemctl", "start", etcd_unit(instance.id)}}});
}

base::Result<bool> shares_user_with_etcd(machines::Machine& host, const std::string& id) {
  const auto unit = host.run({{"cat", unit_path_of(id)}});
  if (!unit) return unit.error();
  return unit->find("\nUser=etcd\n") != std::string::npos;
}

base::Result<void> give_own_user(machines::Machine& host, const std::string& id) {
  return execute_in_order(
      host, {user_creation(), {{"sh", "-s", instance_name(id), kWitnessUser}, kChangeUserScript}});
}

base::Result<void> remove_etcd(machines::Machine& host, const std::string& id) {
  const auto found = host.attempt({{"test", "-e", unit_path_of(id)}});
  if (!found) return found.error();
  if (found->code == 0) {
    if (auto done = host.execute({{"systemctl", "disable", "--now", etcd_unit(id)}}); !done)
      return done;
  }
  const std::string name = instance_name(id);
  return execute_in_order(
      host, {{{"rm", "-rf", "--", unit_path_of(id), "/etc/" + name, "/var/lib/" + name}},
             {{"systemctl", "daemon-reload"}}});
}

std::string etcd_unit(const std::string& id) {
  return instance_name(id) + ".service";
}

}  // namespace systole::crmd::fences
