#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "crmd/cli/apply/application.h"
#include "lib/process/unique_fd.h"

/// Location constraints that last only as long as a move or a restart.
namespace systole::crmd::verbs {

/// Their ids begin with this.
inline constexpr std::string_view kTemporaryPrefix = "systole-temporary-";

struct TemporaryLocation {
  std::string node{};  ///< empty for all nodes
  bool is_ban = false;
  bool promoted_role = false;
};

void remove_temporary(xml::Element configuration, std::string_view resource);

/// The change that replaces the temporary constraint of `resource`, or removes it. The constraint
/// expires by itself, in case this machine loses power before it is removed.
plan_command::ChangeRequest set_temporary(const apply_command::Application& application,
                                          const std::string& resource,
                                          const std::optional<TemporaryLocation>& location);

/// What the cluster does when the constraint of `preview` has had its effect and is removed.
base::Result<prediction::Prediction> predict_removal(const plan_command::Preview& preview,
                                                     const facts::Source& source);

/// A detached process that removes the temporary constraint if this one ends without doing so, even
/// by SIGKILL. It first lets the cluster settle, so an interrupted move is completed.
class Guardian {
 public:
  base::Result<void> start(const apply_command::Application& application,
                           const plan_command::Preview& preview, const std::string& resource);
  /// The constraint has been removed.
  void dismiss();

 private:
  process::UniqueFd socket_;
};

}  // namespace systole::crmd::verbs
