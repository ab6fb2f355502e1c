#include "crmd/admin/cli/cluster/quorum_device.h"

#include <algorithm>
#include "crmd/admin/machines/new_node.h"
#include "crmd/admin/machines/site.h"
#include "lib/base/strings.h"

namespace systole::crmd::cluster_command {
namespace {

constexpr const char* kNodeDatabase = "/etc/corosync/qdevice/net/nssdb";
constexpr const char* kNodeCertutil = "corosync-qdevice-net-certutil";
constexpr int kConnectionLooks = 150;

/// Greets with the certificate of the CA, and answers one request, which has a cluster's name and
/// its certificate request, with the certificate. "b2s=" is "ok".
constexpr const char* kQnetdScript =
    R"sh(set -e; db=/etc/corosync/qnetd/nssdb; )sh"
    R"sh(answer() { printf "\036b2s= %s\n" "$(base64 -w0 "$1")"; }; )sh"
    R"sh([ -e $db/qnetd-cacert.crt ] || )sh"
    R"sh({ echo "Install corosync-qnetd, and run corosync-qnetd-certutil -i."; exit 1; }; )sh"
    R"sh(answer $db/qnetd-cacert.crt; read -r verb name request; )sh"
    R"sh(name=$(echo "$name" | base64 -d); file=$(mktemp); echo "$request" | base64 -d >"$file"; )sh"
    R"sh(corosync-qnetd-certutil -s -c "$file" -n "$name"; rm "$file"; )sh"
    R"sh(systemctl enable --now corosync-qnetd; answer "$db/cluster-$name.crt")sh";

/// Writes `content` beside the database and gives it to the tool.
base::Result<void> import_file(machines::Machine& node, const std::string& option,
                               const std::string& name, const std::string& content) {
  const std::string path = base::cat(kNodeDatabase, "/", name);
  auto written = node.write({kNodeDatabase, machines::FileInfo::Kind::kFolder, 0700}, "");
  if (written) written = node.write({path}, content);
  const auto imported = written ? node.run({{kNodeCertutil, option, "-c", path}}) : written.error();
  return imported ? base::Result<void>() : imported.error();
}

}  // namespace

base::Result<std::unique_ptr<machines::Machine>> connect_to_qnetd(machines::Connector& connector,
                                                                  const std::string& host) {
  auto session = connector.connect_to_script(host, kQnetdScript);
  if (!session || !(*session)->greeting().empty()) return session;
  return {base::Errc::kProtocol, host + ": the certificate of corosync-qnetd is empty"};
}

base::Result<void> issue_certificate(machines::Machine& qnetd, machines::Machine& node,
                                     const std::string& cluster_name) {
  base::Result<void> done = node.set_aside(kNodeDatabase);
  if (done) done = import_file(node, "-i", "qnetd-cacert.crt", qnetd.greeting().front());
  const auto asked = done ? node.run({{kNodeCertutil, "-r", "-n", cluster_name}}) : done.error();
  const auto request =
      asked ? node.read(base::cat(kNodeDatabase, "/qdevice-net-node.crq")) : asked.error();
  const auto answer =
      request ? qnetd.call({"sign", cluster_name, request->value_or("")}) : request.error();
  if (!answer) return answer.error();
  return import_file(node, "-M", "cluster.crt", answer->empty() ? "" : answer->front());
}

base::Result<void> copy_certificate(machines::Machine& from, machines::Machine& to) {
  return machines::copy_files(from, to, kNodeDatabase, machines::Depth::kTree);
}

base::Result<void> await_quorum_device(machines::Machine& node) {
  for (int look = 0; look < kConnectionLooks; ++look) {
    const auto status = node.attempt({{"corosync-qdevice-tool", "-s"}});
    if (!status) return status.error();
    if (status->out.find("\tConnected") != std::string::npos) return {};
    machines::Site::current().sleep(base::Milliseconds(200));
  }
  return {
      base::Errc::kTimeout,
      base::cat(node.name(), " cannot reach the quorum device. Check its TCP port 5403, and run ",
                "on the node: journalctl -u corosync-qdevice")};
}

bool has_other_device_timeouts(machines::Machine& node, const corosync_conf::QuorumDevice& wanted) {
  const std::string status = node.run({{"corosync-qdevice-tool", "-s", "-v"}}).value_or("");
  return std::ranges::any_of(base::split(status, "\n"), [&](std::string_view line) {
    return line.starts_with("Sync HB interval:") &&
           !line.ends_with(base::cat("\t", wanted.sync_timeout.count(), "ms"));
  });
}

}  // namespace systole::crmd::cluster_command
