#pragma once

#include <functional>
#include <memory>
#include <string>

#include "lib/cluster/corosync_group.h"
#include "lib/remote/gnutls.h"

namespace systole::observer::follow {

/// The followers' process group. Corosync lets the group haclient join it too, so each message is
/// encrypted with a key that only root can derive.
class Channel {
 public:
  struct Handlers {
    std::function<void()> on_join;  ///< of any member, also of this one
    std::function<void(const std::string& member)> on_leave;
    /// Only the messages of other members that have the key.
    std::function<void(const std::string& member, std::string_view message)> on_message;
  };

  /// `secret` is OwnNode::key, and `node` Corosync's id of this node.
  static base::Result<std::unique_ptr<Channel>> join(daemon::EventLoop& loop,
                                                     const std::string& secret, std::uint32_t node,
                                                     Handlers handlers);
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  base::Result<void> send(std::string_view message);
  /// Including this one.
  std::size_t member_count() const { return member_count_; }

 private:
  Channel(const remote::GnuTls& gnutls, std::string self, Handlers handlers)
      : gnutls_(gnutls), self_(std::move(self)), handlers_(std::move(handlers)) {}
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, const std::string& bytes);

  const remote::GnuTls& gnutls_;
  std::string self_;
  Handlers handlers_;
  gnutls_aead_cipher_hd_t cipher_ = nullptr;
  std::unique_ptr<cluster::Group> group_;
  std::size_t member_count_ = 0;
};

}  // namespace systole::observer::follow
