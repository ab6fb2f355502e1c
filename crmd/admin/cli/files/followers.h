#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "lib/cli/command.h"
#include "lib/model/rows.h"

namespace systole::crmd::files_command {

using Rows = std::vector<model::Row>;
using Words = std::vector<std::string>;

/// The observers of the nodes, which let the changes follow. lib/model/followed.h has their
/// requests.
class Followers {
 public:
  Followers(cli::Call& call, machines::RunningCluster& cluster) : call_(call), cluster_(cluster) {}

  /// Waits while the observer is busy. An empty name stands for this node.
  base::Result<Rows> ask(const std::string& node, const Words& words);
  base::Result<std::string> name_of(const std::string& node);

  struct Answer {
    std::string node;
    Rows rows;
  };
  /// The answers of all nodes that take part in the comparison, this one first. `missing` gets a
  /// sentence for each other node.
  base::Result<std::vector<Answer>> ask_all(const Words& words, std::vector<std::string>& missing);

  base::Result<machines::Machine*> session(const std::string& node);

 private:
  cli::Call& call_;
  machines::RunningCluster& cluster_;
};

/// The key for a word of the command line, which is a path or an entry such as "user:ann".
std::string key_of(const std::string& word);

base::Result<int> list_differences(cli::Call& call, Followers& followers);
base::Result<int> list_history(cli::Call& call, Followers& followers, const std::string& key);

inline constexpr cli::CommandOption kFrom{"from", 0, "NODE",
                                          "The node whose versions count\n(default: this one)"};
inline constexpr cli::CommandOption kBefore{
    "before", 0, "TIME", "A time that 'systole files history' shows\n(default: the last one)"};

base::Result<int> keep_versions(cli::Call& call, Followers& followers, const Words& keys);
base::Result<int> restore_version(cli::Call& call, Followers& followers, const std::string& key);

}  // namespace systole::crmd::files_command
