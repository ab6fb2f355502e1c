#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "lib/model/witness.h"

/// The part of `cluster unblock` and `fence confirm` that starts a mirror with only one copy.
namespace systole::crmd::mirrors {

struct LoneCopy {
  enum class Data : std::uint8_t {
    kComplete,    ///< it has every completed write, and needs no consent
    kWasPrimary,  ///< of these two, only a person can know whether the peer went on
    kWasStandby,
    kOutdated,  ///< the peer has gone on
    kHalfCopied,
    kUnreadable,
  };
  std::string mirror;
  std::string node;
  std::string peer;
  Data data = Data::kUnreadable;

  bool operator==(const LoneCopy&) const = default;
};

/// Judges the output of `drbdadm get-gi`.
LoneCopy::Data judge_metadata(std::string_view identifiers);

/// Loads DRBD's module, finds the node's disk, and judges its metadata.
LoneCopy::Data read_copy(machines::Machine& node, const std::string& mirror);

/// Says whether writes can be lost if the copy is started.
std::string risk_sentence(const LoneCopy& copy, bool is_forced);

/// Beside a witness, only its list proves that a copy is complete. `report` is that of the guard on
/// the copy's node.
LoneCopy::Data judge_with_witness(LoneCopy::Data metadata, std::string_view mirror,
                                  const model::WitnessReport& report);

class LoneCopies {
 public:
  /// With --force, an outdated copy is started too.
  explicit LoneCopies(const cli::Call& call) : call_(call) {}

  /// Finds the copies whose peer is on an absent node. Without absent nodes, it finds those on this
  /// node that wait for a person. It changes nothing, and a mirror never makes it fail.
  void survey(const std::vector<std::string>& absent);

  const std::vector<LoneCopy>& copies() const { return copies_; }
  std::size_t complete_copies() const;
  /// Says for each copy whether writes can be lost.
  void explain(machines::Runner& runner) const;
  /// Whether start() would use a copy that may lack writes.
  bool risks_writes() const;

  void decline() { is_declined_ = true; }
  bool is_declined() const { return is_declined_; }

  /// The user has agreed, the peers are off, and the cluster has quorum.
  base::Result<void> start(machines::Runner& runner);
  /// An error names the copies that start() leaves out, and that cannot start by themselves.
  base::Result<void> require_all_started() const;

 private:
  bool gets_consent(const LoneCopy& copy) const;
  base::Result<machines::RunningCluster*> cluster();
  base::Result<machines::Machine*> session(const std::string& node);
  LoneCopy::Data read_metadata(const LoneCopy& copy);

  const cli::Call& call_;
  std::optional<machines::RunningCluster> cluster_;
  std::vector<LoneCopy> copies_;
  bool is_declined_ = false;
};

}  // namespace systole::crmd::mirrors
