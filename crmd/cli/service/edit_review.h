#pragma once

#include "crmd/cli/service/node_work.h"

namespace systole::crmd::service_command {

/// Gives any change of resources the objections of `service add`, and takes new units over.
class EditReview {
 public:
  EditReview(cli::Call& call, const facts::Source& source, Reach reach)
      : source_(source), steps_(call), work_(call, steps_, reach) {}

  /// For Change::review. It also objects to outages.
  base::Result<void> review(plan_command::Preview& preview, apply_command::Review& found);
  /// For Change::prepare.
  base::Result<void> prepare();

 private:
  const facts::Source& source_;
  nodes::Steps steps_;
  NodeWork work_;
};

}  // namespace systole::crmd::service_command
