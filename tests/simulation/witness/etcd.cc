#include "tests/simulation/witness/etcd.h"

#include <memory>
#include <utility>

#include "lib/model/witness.h"

namespace systole::simulation {

void EtcdModel::call(std::size_t side, const witness::RecordCall& request, Done done) {
  const auto waiting = std::make_shared<Done>(std::move(done));
  const auto finish = [waiting](const witness::RecordResult& result) {
    if (*waiting) std::exchange(*waiting, nullptr)(result);
  };
  world_.after(request.timeout,
               [finish] { finish({.trouble = std::string(model::witness_trouble::kSilent)}); });
  if (!passes(side)) return;
  world_.after(latency(), [this, side, request, record = id_, waiting, finish] {
    const witness::RecordResult result = apply(record, request);
    world_.after(latency(), [this, side, result, waiting, finish] {
      const bool arrives = *waiting && passes(side);
      if (arrives) finish(result);
      if (!arrives && result.was_written) room_.note(side, "unacknowledged writes of the record");
    });
  });
}

void EtcdModel::create_record() {
  world_.trace("the witness gets a new record");
  is_wiped_ = false;
  id_ += "a";
  record_ = {};
  revision_ = 1;
}

bool EtcdModel::passes(std::size_t side) {
  return room_.is_on_network(side) && !room_.has(room_.places.at(side).without_witness) &&
         !room_.has(dead) && !(room_.has(slow) && world_.chance(10));
}

Microseconds EtcdModel::latency() {
  if (!room_.has(slow)) return world_.between(200us, 10ms);
  return world_.between(1ms, world_.chance(80) ? 1200ms : 15s);
}

witness::RecordResult EtcdModel::apply(const std::string& record,
                                       const witness::RecordCall& request) {
  using Kind = witness::RecordCall::Kind;
  if (is_wiped_ || record != id_) return {.trouble = std::string(model::witness_trouble::kMissing)};
  if (request.kind != Kind::kRead && room_.has(full))
    return {.trouble = std::string(model::witness_trouble::kReadOnly)};
  const bool writes = request.kind == Kind::kWrite && request.revision == revision_;
  if (writes) {
    const std::optional<witness::Record> stored = witness::parse_record(to_text(request.record));
    if (stored != request.record) world_.violate("a guard has written a damaged record");
    record_ = request.record;
    ++revision_;
    world_.trace("the record is ", to_text(record_));
  }
  return {.was_written = writes, .record = record_, .revision = revision_};
}

}  // namespace systole::simulation
