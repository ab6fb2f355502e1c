#pragma once

#include "crmd/health/judge.h"

namespace systole::policy::view {

/// The view with its problems and its health.
inline View judged(View view) {
  crmd::health::judge(view);
  return view;
}

}  // namespace systole::policy::view
