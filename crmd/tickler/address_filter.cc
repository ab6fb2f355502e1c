#include "crmd/tickler/address_filter.h"

#include <sys/socket.h>

namespace systole::tickler {
namespace {

/// The kernel limits the memory of a filter. With more addresses, the packets for all pass.
constexpr std::size_t kMostFilteredAddresses = 256;

}  // namespace

bool attach_address_filter(int socket, std::vector<sock_filter> code,
                           const std::vector<Address>& addresses, std::uint32_t size) {
  const sock_filter pass = {BPF_RET | BPF_K, 0, 0, size};
  if (addresses.size() > kMostFilteredAddresses) {
    code.push_back(pass);
  } else {
    for (const Address& address : addresses) {
      std::uint32_t ending = 0;
      for (const std::uint8_t byte : address.bytes().last(4)) ending = ending << 8 | byte;
      code.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, ending});
      code.push_back(pass);
    }
    code.push_back(kDropPacket);
  }
  const sock_fprog program{static_cast<unsigned short>(code.size()), code.data()};
  return setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0;
}

}  // namespace systole::tickler
