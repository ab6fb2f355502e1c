#include "tests/simulation/group_link.h"

#include <algorithm>
#include <utility>

namespace systole::simulation {

GroupLink::GroupLink(World& world, Network& network, Process& process, Handlers handlers)
    : world_(world), network_(network), process_(process), handlers_(std::move(handlers)) {}

void GroupLink::join(NodeNumber node, GroupName group) {
  constexpr std::size_t kMessageMax = std::size_t{128} << 20;
  group_ = group;
  // Real pieces have 256 KiB. Small ones make the messages of a small cluster long.
  sender_.emplace(world_.one_of<std::size_t>({700, 4000, 4000, 16000, 256000}));
  assembler_.emplace(kMessageMax);
  self_ = network_.join(node, group, *this);
}

void GroupLink::multicast(std::string bytes) {
  sender_->push(std::move(bytes));
  send_waiting();
}

void GroupLink::send_waiting() {
  if (!process_.alive()) return;
  while (std::optional<cluster::FragmentSender::Piece> piece = sender_->next()) {
    sender_->sent(*piece);
    network_.send(self_.node, group_, std::move(piece->bytes));
  }
}

void GroupLink::on_piece(const cluster::Member& sender,
                         const std::shared_ptr<const std::string>& piece) {
  process_.later(0us, [this, sender, piece] { take_piece(sender, *piece); });
}

void GroupLink::take_piece(const cluster::Member& sender, const std::string& piece) {
  if (sender == self_) sender_->delivered(piece);
  base::Result<std::vector<std::string>> messages = assembler_->add(sender, piece);
  if (!messages) {
    // The simulated Corosync loses nothing, so no member has a reason to miss a message.
    world_.violate("node", self_.node.value(),
                   " lost track of its group: ", messages.error().message);
    return;
  }
  for (std::string& message : *messages) {
    if (process_.alive()) handlers_.on_message(sender, std::move(message));
  }
  send_waiting();
}

void GroupLink::on_view(const cluster::View& view) {
  process_.later(0us, [this, view] {
    assembler_->view(view);
    if (!view.joined.empty()) sender_->members_joined();
    handlers_.on_view(view);
    send_waiting();
  });
}

void GroupLink::on_ring(const cluster::Ring& ring) {
  process_.later(0us, [this, ring] {
    assembler_->ring_changed(ring);
    sender_->ring_changed(ring);
    send_waiting();
  });
}

/// votequorum has a connection of its own, so its notification is not ordered with those of CPG.
void GroupLink::on_quorum(const cluster::Quorum& quorum) {
  const Microseconds delay = world_.chance(50) ? 0us : world_.between(0us, 3ms);
  quorum_at_ = std::max(quorum_at_, world_.now() + delay);
  process_.later(quorum_at_ - world_.now(), [this, quorum] { handlers_.on_quorum(quorum); });
}

}  // namespace systole::simulation
