#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "crmd/admin/change/application.h"
#include "lib/model/records.h"
#include "lib/process/unique_fd.h"

/// Location constraints that last only as long as a move or a restart.
namespace systole::crmd::change {

using model::kTemporaryPrefix;

struct TemporaryLocation {
  std::string node{};  ///< empty for all nodes
  bool is_ban = false;
  bool promoted_role = false;
  bool bans_others = false;  ///< instead of preferring the node
};

void remove_temporary(xml::Element configuration, std::string_view resource);

/// Removes the temporary constraints of all resources, and the temporary attributes of all nodes.
void remove_all_temporary(xml::Element configuration);

/// Makes a rule false some time after `timeout`.
void append_expiry(xml::Element rule, base::Milliseconds timeout);

/// The change that replaces the temporary constraint of `resource`, or removes it. The constraint
/// expires by itself some time after `timeout`, in case this machine loses power before it is
/// removed.
ChangeRequest set_temporary(base::Milliseconds timeout, const std::string& resource,
                            const std::optional<TemporaryLocation>& location);

/// What the cluster does when the constraint of `preview` has had its effect and is removed.
base::Result<prediction::Prediction> predict_removal(const Preview& preview);

/// A detached process that removes the temporary constraint if this one ends without doing so, even
/// by SIGKILL. It first lets the cluster settle, so an interrupted move is completed.
class Guardian {
 public:
  /// The history names `client` as the author of the removal; by default it names the command.
  explicit Guardian(std::string client = "") : client_(std::move(client)) {}

  /// Adds the step that starts the process. Both objects must outlive the run of the plan.
  void add_to(Plan& plan, const Application& application, const std::string& resource);
  /// The constraint has been removed.
  void dismiss();
  /// Removes the constraint, and reports only a failure. The process then tries again later.
  void remove_now(Application& application, const std::string& resource);

 private:
  base::Result<void> start(const Application& application, const std::string& resource);

  std::string client_;
  process::UniqueFd socket_;
};

}  // namespace systole::crmd::change
