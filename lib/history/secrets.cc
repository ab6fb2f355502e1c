#include "lib/history/secrets.h"

#include <variant>

#include "lib/text/masking.h"

namespace systole::history {
namespace {

using text::mask_text;

struct EventMasker {
  void operator()(Action& action) const { action.exit_reason = mask_text(action.exit_reason); }
  void operator()(Fencing& fencing) const { fencing.reason = mask_text(fencing.reason); }
  void operator()(FenceTest& test) const {
    for (TestedPath& path : test.paths) path.reason = mask_text(path.reason);
  }
  // These take their values from a patchset that is already masked.
  void operator()(ConfigurationChange&) const {}
  void operator()(Notice&) const {}
  // These hold only names and our own words.
  void operator()(NodeChange&) const {}
  void operator()(QuorumChange&) const {}
  void operator()(DcChange&) const {}
  void operator()(Decision&) const {}
  void operator()(LinkChange&) const {}
  void operator()(NearMiss&) const {}
  void operator()(RollCall&) const {}
};

}  // namespace

void mask_event(Event& event) {
  std::visit(EventMasker{}, event.details);
}

}  // namespace systole::history
