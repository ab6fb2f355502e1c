#pragma once

#include <string_view>

#include "lib/cli/output.h"

namespace systole::crmd {

/// Prints a document: unchanged as text, and in XML or JSON as the text of the element `name`.
inline void print_document(std::string_view name, std::string_view text, cli::Output& output) {
  if (output.is_structured()) {
    output.root().add(name).set_cdata(text);
  } else if (output.is_text()) {
    output.raw(text);
  }
}

}  // namespace systole::crmd
