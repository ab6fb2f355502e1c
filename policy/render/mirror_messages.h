#pragma once

#include <string>

#include "policy/view/view.h"

namespace systole::policy::render {

/// The part of problem_message() for the problems of mirrors.
std::string mirror_message(const view::View& view, const view::MirrorCopy& copy,
                           view::ProblemKind kind);

/// What the copy's report adds to its state: "primary, 40 % free". Empty without a report.
std::string mirror_notes(const view::MirrorCopy& copy);

}  // namespace systole::policy::render
