#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/facts/source.h"
#include "lib/model/records.h"

namespace systole::crmd::drill_command {

/// A drill, as the property set model::kDrillSet has it. The CIB holds all that another node needs
/// to finish the drill or to clean up after it, and the history keeps each version.
struct Record {
  std::int64_t time = 0;  ///< when it began, in seconds since the epoch; it identifies the drill
  std::string result{model::kDrillRunning};
  std::string summary{};
  std::vector<std::string> steps{};  ///< sentences with the measured and predicted times
  base::Milliseconds power_off{};    ///< the longest fencing

  // Only while it runs:
  std::string driver{};   ///< the node that takes the steps
  std::string fencing{};  ///< the node that is being fenced
  std::string pending{};  ///< an earlier driver, which cannot fence itself and has asked for that
  std::map<std::string, std::string> homes{};  ///< where each service ran at the beginning

  bool is_running() const { return result == model::kDrillRunning; }
};

/// These take a `<configuration>`.
std::optional<Record> find_record(xml::Element configuration);
void write_record(xml::Element configuration, const Record& record);

/// The cluster at one moment.
struct Scene {
  policy::view::View view;
  Record record;  ///< its time is 0 if there has been no drill
  bool has_temporary = false;

  /// False for a node that does not exist.
  bool is_online(const std::string& node) const;
  bool has_unclean_node() const;
};

base::Result<Scene> read_scene(const facts::Source& source);

}  // namespace systole::crmd::drill_command
