#pragma once

#include <optional>
#include <string>
#include <string_view>

/// The POSIX extended regular expressions and the byte strings of health checks.
namespace systole::importer {

/// A pattern that matches exactly `text`.
std::string literal_pattern(std::string_view text);

/// The Perl pattern `perl` as a POSIX extended one that matches the same texts. Nothing if it is
/// malformed or uses a feature that POSIX lacks, such as a look-ahead or a back reference.
std::optional<std::string> posix_pattern(std::string_view perl);

/// `bytes` in the notation of the parameter check_send.
std::string escaped_bytes(std::string_view bytes);

}  // namespace systole::importer
