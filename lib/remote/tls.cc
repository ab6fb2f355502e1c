#include "lib/remote/tls.h"

#include <algorithm>
#include <cstdlib>
#include <string>

#include "lib/base/strings.h"
#include "lib/remote/gnutls.h"

namespace systole::remote {

struct Tls::State {
  State(const GnuTls& library, Side which) : tls(library), side(which) {}
  ~State() {
    if (priorities != nullptr) tls.priority_deinit(priorities);
    if (client != nullptr) tls.anon_free_client_credentials(client);
    if (keyed != nullptr) tls.psk_free_client_credentials(keyed);
    if (server != nullptr) tls.anon_free_server_credentials(server);
    if (keyed_server != nullptr) tls.psk_free_server_credentials(keyed_server);
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  const GnuTls& tls;
  Side side;
  unsigned prime_bits_min = 0;  ///< 0: GnuTLS's own
  gnutls_priority_t priorities = nullptr;
  gnutls_anon_client_credentials_t client = nullptr;
  gnutls_anon_server_credentials_t server = nullptr;
  gnutls_psk_client_credentials_t keyed = nullptr;
  gnutls_psk_server_credentials_t keyed_server = nullptr;
  std::string server_key;
};

namespace {

base::Error tls_error(const GnuTls& tls, std::string_view what, int code) {
  return {Errc::kInternal, base::cat(what, ": ", tls.strerror(code))};
}

unsigned bits_from_environment(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr) return 0;
  return base::parse_integer<unsigned>(value).value_or(0);
}

/// For peers that do not name the groups they know; others agree on one of RFC 7919 by themselves.
int set_prime(const GnuTls& tls, gnutls_anon_server_credentials_t server) {
  unsigned bits = tls.sec_param_to_pk_bits(GNUTLS_PK_DH, GNUTLS_SEC_PARAM_MEDIUM);
  if (const unsigned most = bits_from_environment("PCMK_dh_max_bits"); most != 0) {
    bits = std::min(bits, most);
  }
  bits = std::max(bits, bits_from_environment("PCMK_dh_min_bits"));
  return tls.anon_set_server_known_dh_params(server, tls.pk_bits_to_sec_param(GNUTLS_PK_DH, bits));
}

/// Why GnuTLS stopped, as an error that ends a stream.
base::Error ended(const GnuTls& tls, gnutls_session_t session, int code) {
  if (code == GNUTLS_E_FATAL_ALERT_RECEIVED || code == GNUTLS_E_WARNING_ALERT_RECEIVED) {
    const char* alert = tls.alert_get_name(tls.alert_get(session));
    return {Errc::kPermission, base::cat("the peer says: ", alert == nullptr ? "?" : alert)};
  }
  const bool lost = code == GNUTLS_E_PREMATURE_TERMINATION || code == GNUTLS_E_PULL_ERROR ||
                    code == GNUTLS_E_PUSH_ERROR || code == GNUTLS_E_SESSION_EOF;
  return {lost ? Errc::kNotConnected : Errc::kPermission, tls.strerror(code)};
}

class TlsStream final : public Stream {
 public:
  TlsStream(std::shared_ptr<const Tls::State> state, gnutls_session_t session)
      : state_(std::move(state)), tls_(state_->tls), session_(session) {}
  ~TlsStream() override { tls_.deinit(session_); }
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  Result<std::optional<Wait>> handshake() override {
    const int code = tls_.handshake(session_);
    if (code == GNUTLS_E_SUCCESS) return std::optional<Wait>();
    if (is_pause(code)) return std::optional(direction());
    // After a warning GnuTLS wants to be called again. Doing that in a loop here would let a peer
    // that sends nothing but warnings occupy the thread.
    if (tls_.error_is_fatal(code) == 0) return std::optional(Wait::kReadable);
    return ended(tls_, session_, code);
  }

  Result<Transfer> read(std::span<char> buffer) override {
    const ssize_t got = tls_.record_recv(session_, buffer.data(), buffer.size());
    if (got >= 0) return Transfer{.bytes = static_cast<std::size_t>(got), .ended = got == 0};
    const int code = static_cast<int>(got);
    if (is_pause(code)) return Transfer{.wait = direction()};
    // Nobody here asks for another handshake, nor for anything that is worth a warning.
    return ended(tls_, session_, code);
  }

  Result<Transfer> write(std::string_view bytes) override {
    // After a pause GnuTLS still holds the record, and goes on with that.
    const ssize_t sent = paused_ ? tls_.record_send(session_, nullptr, 0)
                                 : tls_.record_send(session_, bytes.data(), bytes.size());
    paused_ = sent < 0 && is_pause(static_cast<int>(sent));
    if (sent >= 0) return Transfer{.bytes = static_cast<std::size_t>(sent)};
    if (paused_) return Transfer{.wait = direction()};
    return ended(tls_, session_, static_cast<int>(sent));
  }

  void finish() override { tls_.bye(session_, GNUTLS_SHUT_WR); }

 private:
  static bool is_pause(int code) { return code == GNUTLS_E_AGAIN || code == GNUTLS_E_INTERRUPTED; }
  Wait direction() const {
    return tls_.record_get_direction(session_) == 0 ? Wait::kReadable : Wait::kWritable;
  }

  std::shared_ptr<const Tls::State> state_;
  const GnuTls& tls_;
  gnutls_session_t session_;
  bool paused_ = false;
};

}  // namespace

Tls::Tls(std::shared_ptr<State> state) : state_(std::move(state)) {}
Tls::~Tls() = default;

namespace {

/// With `exchange`, the ways to agree on a key that the protocol needs beside the usual ones. Those
/// with elliptic curves are for peers like this one: Pacemaker offers the others only, which a
/// machine's policy for cryptography may forbid.
Result<std::shared_ptr<Tls::State>> make_state(Side side, std::string_view exchange) {
  const base::Result<const GnuTls*> loaded = load_gnutls();
  if (!loaded) return loaded.error();
  const GnuTls& tls = **loaded;
  auto state = std::make_shared<Tls::State>(tls, side);
  const char* wanted = std::getenv("PCMK_tls_priorities");
  const std::string base_priorities = wanted == nullptr || *wanted == '\0' ? "NORMAL" : wanted;
  const std::string priorities = base::cat(base_priorities, exchange);
  const int code = tls.priority_init(&state->priorities, priorities.c_str(), nullptr);
  if (code != GNUTLS_E_SUCCESS) {
    return {Errc::kInvalidArgument,
            base::cat("TLS priorities '", priorities, "': ", tls.strerror(code))};
  }
  if (side == Side::kClient) state->prime_bits_min = bits_from_environment("PCMK_dh_min_bits");
  return state;
}

int find_server_key(gnutls_session_t session, const char* /*name*/, gnutls_datum_t* key) {
  const GnuTls& tls = **load_gnutls();
  const std::string& bytes = static_cast<Tls::State*>(tls.session_get_ptr(session))->server_key;
  // GnuTLS releases the copy with free().
  key->data = static_cast<unsigned char*>(std::malloc(bytes.size()));
  if (key->data == nullptr) return -1;
  std::copy(bytes.begin(), bytes.end(), key->data);
  key->size = static_cast<unsigned>(bytes.size());
  return 0;
}

int set_credentials(const Tls::State& state, gnutls_session_t session) {
  const auto set = state.tls.credentials_set;
  if (state.keyed != nullptr) return set(session, GNUTLS_CRD_PSK, state.keyed);
  if (state.keyed_server != nullptr) return set(session, GNUTLS_CRD_PSK, state.keyed_server);
  if (state.side == Side::kClient) return set(session, GNUTLS_CRD_ANON, state.client);
  return set(session, GNUTLS_CRD_ANON, state.server);
}

}  // namespace

Result<std::shared_ptr<const Tls>> Tls::create_server(const SharedKey& key) {
  if (key.bytes.empty()) return {Errc::kInvalidArgument, "the shared key is empty"};
  // The server computes its share before the client has proven anything, so a client must not be
  // able to choose a group that takes long.
  Result<std::shared_ptr<State>> made =
      make_state(Side::kServer,
                 ":+ECDHE-PSK:+DHE-PSK:+PSK:-GROUP-FFDHE4096:-GROUP-FFDHE6144:-GROUP-FFDHE8192");
  if (!made) return made.error();
  State& state = **made;
  state.server_key = key.bytes;
  int code = state.tls.psk_allocate_server_credentials(&state.keyed_server);
  if (code == GNUTLS_E_SUCCESS) {
    state.tls.psk_set_server_credentials_function(state.keyed_server, find_server_key);
    code = state.tls.psk_set_server_known_dh_params(state.keyed_server, GNUTLS_SEC_PARAM_MEDIUM);
  }
  if (code != GNUTLS_E_SUCCESS) return tls_error(state.tls, "cannot prepare TLS", code);
  return std::shared_ptr<const Tls>(new Tls(std::move(*made)));
}

Result<std::shared_ptr<const Tls>> Tls::create(const SharedKey& key) {
  Result<std::shared_ptr<State>> made = make_state(Side::kClient, ":+ECDHE-PSK:+DHE-PSK:+PSK");
  if (!made) return made.error();
  State& state = **made;
  int code = state.tls.psk_allocate_client_credentials(&state.keyed);
  if (code == GNUTLS_E_SUCCESS) {
    const gnutls_datum_t bytes{
        const_cast<unsigned char*>(reinterpret_cast<const unsigned char*>(key.bytes.data())),
        static_cast<unsigned>(key.bytes.size())};
    code = state.tls.psk_set_client_credentials(state.keyed, key.name.c_str(), &bytes,
                                                GNUTLS_PSK_KEY_RAW);
  }
  if (code != GNUTLS_E_SUCCESS) return tls_error(state.tls, "cannot prepare TLS", code);
  return std::shared_ptr<const Tls>(new Tls(std::move(*made)));
}

Result<std::shared_ptr<const Tls>> Tls::create(Side side) {
  Result<std::shared_ptr<State>> made = make_state(side, ":+ANON-ECDH:+ANON-DH");
  if (!made) return made.error();
  std::shared_ptr<State> state = std::move(*made);
  const GnuTls& tls = state->tls;
  int code = GNUTLS_E_SUCCESS;
  if (side == Side::kClient) {
    code = tls.anon_allocate_client_credentials(&state->client);
  } else {
    code = tls.anon_allocate_server_credentials(&state->server);
    if (code == GNUTLS_E_SUCCESS) code = set_prime(tls, state->server);
  }
  if (code != GNUTLS_E_SUCCESS) return tls_error(tls, "cannot prepare TLS", code);
  return std::shared_ptr<const Tls>(new Tls(std::move(state)));
}

Result<std::unique_ptr<Stream>> Tls::make_stream(int socket) const {
  const unsigned role = state_->side == Side::kClient ? GNUTLS_CLIENT : GNUTLS_SERVER;
  const GnuTls& tls = state_->tls;
  gnutls_session_t session = nullptr;
  int code = tls.init(&session, role | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL | GNUTLS_NO_TICKETS);
  if (code != GNUTLS_E_SUCCESS) return tls_error(tls, "cannot begin TLS", code);
  auto stream = std::make_unique<TlsStream>(state_, session);
  code = tls.priority_set(session, state_->priorities);
  tls.session_set_ptr(session, state_.get());
  if (code == GNUTLS_E_SUCCESS) code = set_credentials(*state_, session);
  if (code != GNUTLS_E_SUCCESS) return tls_error(tls, "cannot begin TLS", code);
  if (state_->prime_bits_min != 0) tls.dh_set_prime_bits(session, state_->prime_bits_min);
  // Who may take how long is the caller's to say.
  tls.handshake_set_timeout(session, GNUTLS_INDEFINITE_TIMEOUT);
  tls.transport_set_int2(session, socket, socket);
  return std::unique_ptr<Stream>(std::move(stream));
}

}  // namespace systole::remote
