#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "crmd/shell/history/event_maker.h"
#include "lib/xml/document.h"

namespace systole::simulation {

class Machine;

/// The history's feed of one controller process. It drives the real crmd::EventMaker as
/// crmd::HistoryFeed does, and adds to the events what the recorder adds.
class ControllerHistory {
 public:
  ControllerHistory(Machine& machine, const crmd::Controller& controller);

  crmd::EventMaker& maker() { return maker_; }

  void begin_step(const crmd::Event& event, const crmd::Now& now);
  void record(const crmd::effect::Record& effect);
  /// For an effect that the process did not carry out, because it died in the middle of a step.
  void lose(const crmd::effect::Record& effect);
  void note_patch(const std::string& patchset);
  void end_step();

 private:
  void send(const history::Record& record, const std::string& patchset);

  Machine& machine_;
  const crmd::Controller& controller_;
  crmd::EventMaker maker_;
  history::Time wall_;
  bool changed_ = false;                        ///< the CIB, in this step
  std::optional<xml::Document> configuration_;  ///< as it was before this step
  std::tuple<int, int, std::uint64_t> version_{-1, -1, 0};
};

}  // namespace systole::simulation
