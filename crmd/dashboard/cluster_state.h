#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "crmd/facts/source.h"
#include "lib/base/result.h"
#include "lib/xml/element.h"
#include "policy/plan.h"
#include "policy/view/view.h"

namespace systole::crmd::dashboard {

/// What the dashboard serves for one version of the CIB.
struct ClusterState {
  model::Snapshot snapshot;
  std::string status_json{};  ///< as `systole status --output-as=json` prints it
  bool is_partial = false;    ///< access control hides a part of the CIB
  bool is_quorate = false;
  /// When a rule or a failure timeout can change the state, in seconds since the epoch.
  std::optional<std::int64_t> recheck_by{};
};

/// A state that threads share, or the reason why there is none.
using SharedState = base::Result<std::shared_ptr<const ClusterState>>;

/// Sees each new view. The arguments are valid only during the call.
using ViewObserver =
    std::function<void(xml::Element cib, const policy::Plan&, const policy::view::View&)>;

SharedState evaluate(xml::Element cib, const facts::Source& source, const ViewObserver& observer,
                     const facts::FailedFencings& failed_fencings = {});

/// The state that `systole status --at TIME` shows. It blocks while the recorder answers.
SharedState evaluate_past(const std::string& time);

}  // namespace systole::crmd::dashboard
