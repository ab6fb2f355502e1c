#pragma once

#include <functional>

#include "crmd/admin/fences/devices.h"

namespace systole::crmd::fence_command {

/// Finds the parameters `lanplus` and `cipher` with which IPMI devices answer, and answer quickly.
class IpmiProtocols {
 public:
  /// Asks a device for its status with these parameters, and returns how long that took.
  using Ask = std::function<base::Result<base::Milliseconds>(const change::Parameters&)>;

  /// Adds what the agent has and the user did not give. Returns the answer time with the result,
  /// or the error of the preferred protocol.
  base::Result<base::Milliseconds> choose(change::Parameters& parameters,
                                          const ocf::Metadata& metadata, const Ask& ask);

 private:
  /// The devices of a cluster are usually alike, so the slow attempt is made only once.
  bool needed_cipher_ = false;
};

}  // namespace systole::crmd::fence_command
