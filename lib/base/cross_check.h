#pragma once

namespace systole::base {

/// While this is true, code that computes a result incrementally does so even for small inputs,
/// also computes the result in full, and CHECKs that the two are equal. The simulator and the tests
/// set it before they start any thread.
inline bool cross_checking = false;

}  // namespace systole::base
