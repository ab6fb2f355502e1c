#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "crmd/recorder/catch_up.h"
#include "crmd/recorder/feed_client.h"
#include "crmd/recorder/ingestion.h"
#include "crmd/recorder/query_server.h"
#include "lib/history/paths.h"

namespace systole::recorder {

/// The recorder on its event loop: it stores the controller's feed, exchanges records with its
/// peers, and answers queries. It has no timer while the cluster is idle, but for a daily cleanup.
///
/// While the database cannot be written, the recorder leaves the feed with the controller and tries
/// again every few seconds. It still answers queries.
class Recorder {
 public:
  struct Settings {
    history::Paths paths{};
    history::Limits limits{};
    peer::Id id = 1;
    Ingestion::DetectionTime detection_time;
    std::function<void(std::string)> multicast;  ///< to all recorders, this one included
    /// Asks the cluster for its CIB. It has the access rules while the feed cannot be stored.
    std::function<base::Result<xml::Document>()> query_cib{};
  };

  /// `loop` outlives this.
  Recorder(daemon::EventLoop& loop, Settings settings);
  /// Stores what the controller has sent, and notes the end of the recording.
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  /// Fails if the query socket cannot be opened, or with kVersion for a newer database.
  base::Result<void> start();

  void on_peer_message(std::string_view bytes);
  /// A recorder has joined the group.
  void on_peer_joined() { schedule_inventory(false); }

 private:
  /// The parts that hold state about one open database.
  struct Store {
    std::unique_ptr<history::Database> database;
    Ingestion ingestion;
    CatchUp catch_up;
    process::UniqueFd lock{};  ///< tells readers that the live stream goes on
  };

  base::Result<void> open();
  /// Runs `body` in a transaction. After an error the store is closed, and false is returned.
  bool transact(const std::function<void(Store&)>& body);
  void fail(const base::Error& error);

  void on_items(std::span<const history::feed::Item> items);
  base::Result<history::ask::Reply> answer_query(const cib::Subject& subject,
                                                 const history::ask::Request& request);
  base::Result<history::ask::Reply> answer_without_store(
      const cib::Subject& subject, const history::ask::Request& request) const;
  void announce(std::vector<history::Record> records);
  void schedule_inventory(bool wants_answer);
  void schedule_request();
  void schedule_settling();
  void settle();

  daemon::EventLoop& loop_;
  Settings settings_;
  std::unique_ptr<Store> store_;  ///< null after an error
  FeedClient feed_;
  QueryServer queries_;
  std::string last_error_;  ///< that was logged; empty while the store works
  bool wants_inventories_ = false;
  std::vector<history::Record> unannounced_;
  daemon::Timer announcing_;  ///< pending for a while after an announcement
  daemon::Timer reopening_;
  daemon::Timer inventory_;
  daemon::Timer request_;  ///< for the next request, or for giving up on its answer
  daemon::Timer settling_;
  daemon::Timer aging_;
};

}  // namespace systole::recorder
