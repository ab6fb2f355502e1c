#pragma once

#include <memory>

#include "lib/base/result.h"
#include "lib/client/cib_client.h"

namespace systole::crmd {

/// The option of a modification that asks to expand "name++" and "name+=N" in its values (--score).
inline constexpr auto kExpandScores = static_cast<cib::CallOption>(0x800);

/// Opens the CIB for a tool that may change it. If a partition without quorum accepts a change, one
/// warning goes to standard error, in every output format. A tool that connects several times uses
/// one connector, and so warns once. Clients may outlive their connector.
class CibConnector {
 public:
  /// Fails as client::open_cib() does.
  base::Result<std::unique_ptr<client::CibClient>> open(const client::CibSource& source) const;

 private:
  std::shared_ptr<bool> warned_ = std::make_shared<bool>(false);
};

}  // namespace systole::crmd
