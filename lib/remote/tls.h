#pragma once

#include <memory>
#include <string>

#include "lib/base/result.h"
#include "lib/remote/stream.h"

namespace systole::remote {

enum class Side { kClient, kServer };

/// A secret that both sides know, and the name by which they call it.
struct SharedKey {
  std::string name;
  std::string bytes;
};

/// TLS as the protocols use it. Those who administer the CIB agree by anonymous Diffie-Hellman,
/// which hides what is said from those who listen and proves nobody's identity. That is what the
/// password is for, and a network in which nobody can put himself between the two. Remote nodes and
/// the cluster prove to each other that they know a shared key.
///
/// The environment gives GnuTLS's priorities (PCMK_tls_priorities, else NORMAL) and bounds of the
/// prime's bits (PCMK_dh_min_bits, PCMK_dh_max_bits).
class Tls {
 public:
  /// kInvalidArgument for priorities that GnuTLS does not know, kInternal.
  static Result<std::shared_ptr<const Tls>> create(Side side);

  /// The same for the client's side of connections with a shared key.
  static Result<std::shared_ptr<const Tls>> create(const SharedKey& key);

  /// The same for the server's side. It accepts every client that proves that it has the key.
  static Result<std::shared_ptr<const Tls>> create_server(const SharedKey& key);

  /// A stream over `socket`, which must outlive it. It shares this.
  Result<std::unique_ptr<Stream>> make_stream(int socket) const;

  ~Tls();
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;

  struct State;

 private:
  explicit Tls(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace systole::remote
