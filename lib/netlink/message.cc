#include "lib/netlink/message.h"

#include <libmnl/libmnl.h>
#include <linux/genetlink.h>

#include "lib/base/check.h"

namespace systole::netlink {
namespace {

constexpr size_t kLargestAttribute = 64000;

/// Makes room for `more` bytes. libmnl itself never checks the size of a buffer.
nlmsghdr* with_room(std::vector<uint8_t>& buffer, size_t more) {
  const size_t used = reinterpret_cast<nlmsghdr*>(buffer.data())->nlmsg_len;
  buffer.resize(used + MNL_ALIGN(more));
  return reinterpret_cast<nlmsghdr*>(buffer.data());
}

}  // namespace

Request::Request(uint16_t type, uint16_t flags, const void* header, size_t size)
    : buffer_(MNL_NLMSG_HDRLEN + MNL_ALIGN(size)) {
  nlmsghdr* message = mnl_nlmsg_put_header(buffer_.data());
  message->nlmsg_type = type;
  message->nlmsg_flags = flags;
  std::memcpy(mnl_nlmsg_put_extra_header(message, size), header, size);
}

Request Request::generic(uint16_t family, uint8_t command, uint8_t version, uint16_t flags) {
  return {family, flags, genlmsghdr{.cmd = command, .version = version, .reserved = 0}};
}

void Request::put_bytes(uint16_t type, Bytes value) {
  CHECK(value.size() < kLargestAttribute);
  mnl_attr_put(with_room(buffer_, MNL_ATTR_HDRLEN + value.size()), type, value.size(),
               value.data());
}

void Request::put_string(uint16_t type, std::string_view value) {
  const std::string text(value);
  put_bytes(type, {reinterpret_cast<const uint8_t*>(text.c_str()), text.size() + 1});
}

size_t Request::begin_nested(uint16_t type) {
  const size_t offset = buffer_.size();
  mnl_attr_nest_start(with_room(buffer_, MNL_ATTR_HDRLEN), type);
  return offset;
}

void Request::end_nested(size_t begun) {
  CHECK(buffer_.size() - begun < kLargestAttribute);
  mnl_attr_nest_end(reinterpret_cast<nlmsghdr*>(buffer_.data()),
                    reinterpret_cast<nlattr*>(buffer_.data() + begun));
}

Bytes Request::bytes() const {
  return buffer_;
}

std::optional<Bytes> Attributes::bytes(uint16_t type) const {
  for (Bytes rest = bytes_; !rest.empty();) {
    const auto* attribute = reinterpret_cast<const nlattr*>(rest.data());
    if (!mnl_attr_ok(attribute, static_cast<int>(rest.size()))) break;
    if (mnl_attr_get_type(attribute) == type) {
      return rest.subspan(MNL_ATTR_HDRLEN, mnl_attr_get_payload_len(attribute));
    }
    rest = rest.subspan(std::min<size_t>(rest.size(), MNL_ALIGN(attribute->nla_len)));
  }
  return std::nullopt;
}

std::optional<std::string> Attributes::string(uint16_t type) const {
  const std::optional<Bytes> found = bytes(type);
  if (!found) return std::nullopt;
  return std::string(found->begin(), std::find(found->begin(), found->end(), 0));
}

Attributes Reply::attributes(size_t header_size) const {
  return Attributes(
      Bytes(payload).subspan(std::min<size_t>(payload.size(), MNL_ALIGN(header_size))));
}

}  // namespace systole::netlink
