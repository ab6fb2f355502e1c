#pragma once

#include <memory>
#include <optional>
#include <string>

#include "fencing/witness/core/record.h"
#include "lib/base/result.h"
#include "lib/witness/settings.h"

namespace systole::witness {

/// The record in etcd, through the JSON gateway of its version 3 API. Each call blocks for at most
/// its timeout, and a probe for twice that. After a failure it goes on to the next URL.
class Etcd {
 public:
  explicit Etcd(Settings settings);

  RecordResult call(const RecordCall& call);
  base::Result<void> erase();
  /// Fails if this etcd is known to lose acknowledged writes in a crash.
  base::Result<void> check_durability();

  const Settings& settings() const { return settings_; }
  /// Why the last call has failed, for people.
  const std::string& error() const { return error_; }
  /// Of the last connection; empty before the first.
  const std::string& local_address() const { return local_address_; }
  /// The first end of the client's, the authority's and the server's certificates, in Unix time.
  std::optional<std::int64_t> expires() const;

 private:
  base::Result<std::string> post(std::string_view method, const std::string& body);
  base::Result<std::string> post_once(std::string_view method, const std::string& body,
                                      Milliseconds timeout);
  base::Result<std::string> probe(const std::string& key);
  void note_connection();

  Settings settings_;
  std::unique_ptr<void, void (*)(void*)> curl_;
  std::size_t url_ = 0;
  Milliseconds timeout_ = kShortestCallTimeout;  ///< of the present call
  bool was_reached_ = false;                     ///< see RecordResult
  Milliseconds next_trial_write_{};
  std::string error_;
  std::string local_address_;
  std::optional<std::int64_t> own_end_;
  std::optional<std::int64_t> server_end_;
};

/// Reads the body of a successful answer to a range request or a transaction.
RecordResult parse_etcd_answer(std::string_view body);

/// Judges the bodies of the answers about the status and the members. Either may be empty.
base::Result<void> judge_etcd_durability(std::string_view status, std::string_view members);

}  // namespace systole::witness
