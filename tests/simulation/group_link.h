#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "lib/cluster/fragments.h"
#include "tests/simulation/network.h"
#include "tests/simulation/process.h"

namespace systole::simulation {

/// A daemon's membership in its group: the real fragmentation, driven as CorosyncGroup drives it.
class GroupLink : private CorosyncClient {
 public:
  struct Handlers {
    std::function<void(const cluster::View&)> on_view;
    std::function<void(const cluster::Member&, std::string)> on_message;
    std::function<void(const cluster::Quorum&)> on_quorum;
  };

  GroupLink(World& world, Network& network, Process& process, Handlers handlers);

  /// Joins for the process that has just begun. Messages are cut into pieces of a random size.
  void join(NodeNumber node, GroupName group);
  void leave(cluster::LeaveReason reason) { network_.leave(self_.node, group_, reason); }
  void multicast(std::string bytes);

 private:
  void on_piece(const cluster::Member& sender,
                const std::shared_ptr<const std::string>& piece) override;
  void on_view(const cluster::View& view) override;
  void on_ring(const cluster::Ring& ring) override;
  void on_quorum(const cluster::Quorum& quorum) override;
  void take_piece(const cluster::Member& sender, const std::string& piece);
  void send_waiting();

  World& world_;
  Network& network_;
  Process& process_;
  Handlers handlers_;
  GroupName group_ = GroupName::kControllers;
  cluster::Member self_;
  std::optional<cluster::FragmentSender> sender_;
  std::optional<cluster::FragmentAssembler> assembler_;
  Microseconds quorum_at_{};
};

}  // namespace systole::simulation
