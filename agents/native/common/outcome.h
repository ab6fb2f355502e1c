#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/base/strings.h"

namespace systole::native {

/// The exit codes of the OCF Resource Agent API 1.1.
enum class Exit {
  kSuccess = 0,
  kGeneric = 1,  ///< the cluster may try again on this node
  kArgs = 2,     ///< the parameters do not fit this node; the cluster tries another
  kUnimplemented = 3,
  kPermission = 4,
  kInstalled = 5,   ///< this node lacks a device, program or module; the cluster tries another
  kConfigured = 6,  ///< the parameters are wrong on every node; the cluster tries none
  kNotRunning = 7,
  kPromoted = 8,
  kFailedPromoted = 9,
  kDegraded = 190,  ///< it runs, and the status reports the reason
};

/// The result of an action. The default is success.
struct Outcome {
  Exit exit = Exit::kSuccess;
  std::string reason = {};  ///< the exit reason that the cluster status shows

  bool ok() const { return exit == Exit::kSuccess; }
};

/// An error with the code kInvalidArgument: "Parameter 'NAME' PROBLEM".
inline base::Error bad_parameter(std::string_view name, std::string_view problem) {
  return {base::Errc::kInvalidArgument, base::cat("Parameter '", name, "' ", problem)};
}

/// An error that no node can avoid, such as one from bad_parameter().
inline Outcome misconfigured(const base::Error& error) {
  return {Exit::kConfigured, error.message};
}

/// An error of the system. Missing privileges and missing kernel features get their own codes.
inline Outcome failed(const base::Error& error) {
  if (error.code == base::Errc::kPermission) return {Exit::kPermission, error.message};
  if (error.code == base::Errc::kUnsupported) return {Exit::kInstalled, error.message};
  return {Exit::kGeneric, error.message};
}

inline Outcome outcome_of(const base::Result<void>& result) {
  return result ? Outcome{} : failed(result.error());
}

}  // namespace systole::native
