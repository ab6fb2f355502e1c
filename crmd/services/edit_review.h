#pragma once

#include "crmd/services/node_work.h"

namespace systole::crmd::services {

/// Gives any change of resources the objections of `service add`, and takes new units over.
class EditReview {
 public:
  EditReview(cli::Call& call, const facts::Source& source, Reach reach)
      : source_(source), runner_(call), work_(call, runner_, reach) {}

  /// For Change::review. It also objects to outages.
  base::Result<void> review(change::Preview& preview, change::Review& found);
  /// For Change::prepare.
  base::Result<void> prepare();

 private:
  const facts::Source& source_;
  machines::Runner runner_;
  NodeWork work_;
};

}  // namespace systole::crmd::services
