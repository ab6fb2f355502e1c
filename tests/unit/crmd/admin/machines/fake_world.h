#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "crmd/admin/machines/machine.h"

/// Machines as values, so that a test can copy and compare them. The package tests run the same
/// commands on real machines.
namespace systole::crmd::fake {

using Words = std::vector<std::string>;
using Facts = std::map<std::string, std::string>;

struct File {
  machines::FileInfo info;
  std::string content{};

  bool operator==(const File&) const = default;
};

struct Host {
  std::set<std::string> addresses{};
  std::map<std::string, File> files{};
  /// These four have the full names of units.
  std::set<std::string> enabled{};
  std::set<std::string> active{};
  std::set<std::string> run_by_cluster{};
  std::set<std::string> found_by_probe{};  ///< running, although the cluster had not started them
  /// What the running programs have loaded, and the state of the disks. A missing entry is empty.
  Facts memory{};

  bool operator==(const Host&) const = default;

  bool runs(const std::string& service) const { return active.contains(service + ".service"); }
  std::string recall(const std::string& key) const {
    return memory.contains(key) ? memory.at(key) : "";
  }
  std::string text(const std::string& path) const {
    return files.contains(path) ? files.at(path).content : "";
  }
  /// These two also create the folders above the file.
  void put(File file);
  void put(const std::string& path, const std::string& content) { put({{path}, content}); }
  /// The path itself and everything below it.
  Words tree(const std::string& path) const;
};

struct World {
  std::map<std::string, Host> hosts{};
  std::string cib{};  ///< empty while no node runs
  Facts shared{};     ///< the state of the shared disk and of the votes

  bool operator==(const World&) const = default;
};

/// One run of a program.
struct Process {
  World& world;
  Host& host;
  Words argv;
  std::string input{};

  bool has(std::string_view word) const;
};

inline machines::JobResult printed(std::string text = "") {
  return {0, std::move(text), ""};
}
inline machines::JobResult exited(int code) {
  return {code, "", ""};
}

using Programs = std::map<std::string, machines::JobResult (*)(const Process&)>;
Programs cluster_programs();
Programs storage_programs();
machines::JobResult fake_observer(const Process& process);

/// A program that the fake does not know fails the test.
machines::JobResult run_program(const Process& process);

/// Lets the nodes join and leave, and carries out the scheduler's plans.
void settle(World& world);

/// What a user could tell about the world, without replaced files and random values.
Facts visible_state(const World& world);

}  // namespace systole::crmd::fake
