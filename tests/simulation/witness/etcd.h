#pragma once

#include <functional>
#include <string>

#include "fencing/witness/core/record.h"
#include "tests/simulation/witness/room.h"

namespace systole::simulation {

/// The witness. A request may take effect long after its sender has given it up.
class EtcdModel {
 public:
  using Done = std::function<void(const witness::RecordResult&)>;

  explicit EtcdModel(Room& room) : room_(room), world_(room.world) {}

  /// `done` is called once.
  void call(std::size_t side, const witness::RecordCall& request, Done done);

  void wipe() { is_wiped_ = true; }
  bool is_wiped() const { return is_wiped_; }
  /// What the set-up command does: a record with a new id.
  void create_record();
  const std::string& id() const { return id_; }
  const witness::Record& record() const { return record_; }

  Spell dead;
  Spell slow;  ///< requests and answers are late or lost
  Spell full;

 private:
  bool passes(std::size_t side);
  Microseconds latency();
  witness::RecordResult apply(const std::string& record, const witness::RecordCall& request);

  Room& room_;
  World& world_;
  bool is_wiped_ = false;
  std::string id_ = "a";
  witness::Record record_;
  std::int64_t revision_ = 1;
};

}  // namespace systole::simulation
