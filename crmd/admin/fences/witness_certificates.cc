#include "crmd/admin/fences/witness_certificates.h"

#include "lib/base/strings.h"

namespace systole::crmd::fences {
namespace {

/// etcd's JSON gateway is a client of its own server and presents the server's certificate, which
/// therefore needs clientAuth. The certificates begin in 1970, because a machine may boot with a
/// wrong clock after a power failure. Only `openssl ca` can set that date.
constexpr const char* kIssueScript = R"sh(set -e
command -v openssl >/dev/null || { echo "Install the package openssl." >&2; exit 1; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
: >index
cat >conf <<END
[req]
distinguished_name = names
[names]
commonName = supplied
[issuer]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
policy = names
[authority]
basicConstraints = critical, CA:true
keyUsage = critical, keyCertSign
[server]
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth, clientAuth
subjectAltName = IP:$1, IP:127.0.0.1
[client]
keyUsage = critical, digitalSignature
extendedKeyUsage = clientAuth
END
signer=-selfsign
for name in authority server client; do
  openssl req -config conf -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
    -subj "/CN=Systole witness $name" -keyout $name.key -out request
  openssl ca -config conf -name issuer -batch -notext -rand_serial -keyfile authority.key $signer \
    -extensions $name -startdate 700102000000Z -days 3653 -in request -out $name.crt
  signer="-cert authority.crt"
done >&2 </dev/null
for file in authority.crt server.crt server.key client.crt client.key; do cat $file; printf '|'; done
)sh";

}  // namespace

base::Result<WitnessCertificates> issue_witness_certificates(machines::Machine& node,
                                                             const std::string& address) {
  const auto done = node.attempt({{"sh", "-s", address}, kIssueScript});
  if (!done) return done.error();
  const auto parts = base::split(done->out, "|");
  if (done->code != 0 || parts.size() != 5) {
    return {base::Errc::kInternal, base::cat(node.name(), ": cannot make the certificates:\n  ",
                                             machines::last_lines(done->err))};
  }
  const std::vector<std::string> pem(parts.begin(), parts.end());
  return WitnessCertificates{{pem[0], pem[1], pem[2]}, {pem[0], pem[3], pem[4]}};
}

}  // namespace systole::crmd::fences
