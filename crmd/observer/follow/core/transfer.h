#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/observer/follow/core/ports.h"

namespace systole::observer::follow {

/// Sorts installations so that what a key needs comes first. It refers to the key.
struct InstallationRank {
  InstallationRank(std::string_view of_key, const State& present, const State& wanted);

  bool operator<(const InstallationRank& other) const;

  std::string_view key;
  int phase = 0;
};

/// Fetches the contents of some installations from their sources, one message at a time.
class Transfer {
 public:
  Transfer(Tree& tree, std::vector<Installation> installations);

  /// The next request; nothing while one is unanswered, and at the end.
  std::optional<std::string> next_request(Now now);
  /// Ignores the messages of other kinds, and those for other nodes.
  void receive(const std::string& source, const std::string& own_name, std::string_view message);

  bool is_finished() const;
  /// A source has not answered, or no longer has a version. What has arrived is then only a part.
  bool is_abandoned() const { return is_abandoned_; }
  /// A key whose version the source no longer has; or an empty text.
  const std::string& lost_key() const { return lost_key_; }
  std::chrono::milliseconds asked_until() const { return asked_until_; }
  /// In the order of the staged contents. A failure to stage one is in its result.
  std::vector<Installation>& installations() { return installations_; }

 private:
  bool is_missing(std::size_t position) const;

  Tree& tree_;
  std::vector<Installation> installations_;
  std::vector<std::int64_t> received_;
  std::chrono::milliseconds asked_until_{};
  bool is_abandoned_ = false;
  std::string lost_key_;
};

/// The answer to a request of another node's Transfer; nothing for any other message.
std::optional<std::string> answer_request(Tree& tree, Ledger& ledger, const std::string& own_name,
                                          const std::string& asker, std::string_view message);

}  // namespace systole::observer::follow
