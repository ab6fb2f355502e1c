#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "lib/cib/version.h"
#include "lib/history/feed.h"
#include "lib/history/state_table.h"

namespace systole::recorder {

/// Stores the controller's feed (lib/history/feed.h): it masks secrets, adds the diffs of
/// configuration changes, and keeps track of the stream. Call its functions inside a transaction,
/// and replace the object if that fails.
class Ingestion {
 public:
  /// Returns how long Corosync takes to notice a lost node.
  using DetectionTime = std::function<history::Milliseconds()>;

  struct Outcome {
    history::feed::Receipt receipt{};
    std::vector<history::Record> for_peers{};  ///< that other nodes lack, or have another view of
    bool events_added = false;
    bool members_changed = false;  ///< so some node may have missed events
  };

  /// `database` outlives this.
  Ingestion(history::Database& database, DetectionTime detection_time)
      : database_(database), detection_time_(std::move(detection_time)) {}

  /// Items that are stored already are skipped.
  Outcome store(std::span<const history::feed::Item> items);

  /// The feed was interrupted: the stream is known to have lasted until `time`, if that is given.
  void interrupt(std::optional<history::Time> time);

  /// The newest CIB, masked. Null while no stream is live. Valid until the next call of any member.
  xml::Element current_cib();

  /// Stores the current CIB if restoring it has become expensive, and frees it from memory unless
  /// it has changed since the last call. Returns whether it is still in memory.
  bool compact();

 private:
  struct LiveStream {
    history::StreamId id = 0;
    std::uint64_t sequence = 0;  ///< of its last item
    history::Time last;
    std::optional<cib::Version> version{};       ///< of the CIB after its last patch
    std::vector<history::TimedPatch> patches{};  ///< not written yet
    std::uint64_t patch_sequence = 0;            ///< of the last of them
    std::optional<xml::Document> cib{};          ///< kept only while the cluster is busy
    bool is_busy = false;                        ///< it has had a patch since compact()
  };

  void begin(const history::feed::Item& item, const history::feed::Begin& content);
  /// Makes the item's stream the live one. False if the item does not continue it.
  bool advance(const history::feed::Item& item, Outcome& outcome);
  bool add_patch(const std::string& patchset);
  void add_event(const history::feed::NewEvent& content, bool in_stream, Outcome& outcome);
  void write_patches();
  void write_stream();

  history::Database& database_;
  DetectionTime detection_time_;
  std::optional<LiveStream> live_;
};

}  // namespace systole::recorder
