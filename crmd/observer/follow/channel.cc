#include "crmd/observer/follow/channel.h"

#include <sys/random.h>
#include <unistd.h>

#include <array>

#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

/// The number is the version of the encryption: a random nonce, and the message in AES-256-GCM.
constexpr std::string_view kGroupName = "systole-follow-1";
constexpr std::size_t kNonceSize = 12;
constexpr std::size_t kTagSize = 16;

/// Corosync vouches for it, and the tag covers it. Nobody can thus repeat another's message.
std::string member_name(const cluster::Member& member) {
  return base::cat(member.node.value(), ".", member.pid);
}

}  // namespace

base::Result<std::unique_ptr<Channel>> Channel::join(daemon::EventLoop& loop,
                                                     const std::string& secret, std::uint32_t node,
                                                     Handlers handlers) {
  const auto gnutls = remote::load_gnutls();
  if (!gnutls) return gnutls.error();
  std::unique_ptr<Channel> channel(
      new Channel(**gnutls, base::cat(node, ".", getpid()), std::move(handlers)));
  // The observer publishes digests that are made with `secret` itself.
  const std::string own_secret = base::cat(kGroupName, " ", secret);
  std::array<unsigned char, 32> key{};
  const gnutls_datum_t datum{key.data(), key.size()};
  if ((*gnutls)->hmac_fast(GNUTLS_MAC_SHA256, own_secret.data(), own_secret.size(),
                           kGroupName.data(), kGroupName.size(), key.data()) < 0 ||
      (*gnutls)->aead_cipher_init(&channel->cipher_, GNUTLS_CIPHER_AES_256_GCM, &datum) < 0)
    return {base::Errc::kUnsupported, "GnuTLS lacks AES-256-GCM"};
  // The observer's own group ends the process when Corosync is gone.
  auto group = cluster::CorosyncGroup::join(
      loop, kGroupName,
      {.on_view = std::bind_front(&Channel::on_view, channel.get()),
       .on_message = std::bind_front(&Channel::on_message, channel.get())},
      [](const base::Error&) {});
  if (!group) return group.error();
  channel->group_ = *std::move(group);
  return channel;
}

Channel::~Channel() {
  if (cipher_ != nullptr) gnutls_.aead_cipher_deinit(cipher_);
}

base::Result<void> Channel::send(std::string_view message) {
  std::size_t size = message.size() + kTagSize;
  std::string bytes(kNonceSize + size, '\0');
  if (getrandom(bytes.data(), kNonceSize, 0) != kNonceSize ||
      gnutls_.aead_cipher_encrypt(cipher_, bytes.data(), kNonceSize, self_.data(), self_.size(),
                                  kTagSize, message.data(), message.size(),
                                  bytes.data() + kNonceSize, &size) < 0)
    return {base::Errc::kInternal, "cannot encrypt a message"};
  return group_->multicast(std::move(bytes));
}

void Channel::on_view(const cluster::View& view) {
  member_count_ = view.members.size();
  for (const cluster::Departure& each : view.left) handlers_.on_leave(member_name(each.member));
  if (!view.joined.empty()) handlers_.on_join();
}

void Channel::on_message(const cluster::Member& sender, const std::string& bytes) {
  const std::string member = member_name(sender);
  if (member == self_ || bytes.size() < kNonceSize + kTagSize) return;
  std::size_t size = bytes.size();
  std::string message(size, '\0');
  if (gnutls_.aead_cipher_decrypt(cipher_, bytes.data(), kNonceSize, member.data(), member.size(),
                                  kTagSize, bytes.data() + kNonceSize, bytes.size() - kNonceSize,
                                  message.data(), &size) == 0)
    handlers_.on_message(member, std::string_view(message).substr(0, size));
}

}  // namespace systole::observer::follow
