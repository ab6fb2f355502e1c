#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Splitting and quoting of words. Text from a source reaches a command line only through these
/// functions.
namespace systole::importer {

using Words = std::vector<std::string>;
using Duration = std::chrono::milliseconds;

/// Whether `word` is one of the words in `list`, which are separated by spaces.
bool is_one_of(std::string_view word, std::string_view list);

/// Whether `text` is not empty and has only ASCII letters, digits and the characters in `others`.
bool is_made_of(std::string_view text, std::string_view others);

/// The pieces between spaces and tabs.
Words split_at_spaces(std::string_view text);

/// The pieces between occurrences of `separator`, including empty ones.
Words split_fields(std::string_view text, std::string_view separator);

/// The inverse of split_fields(). base::join() would lose empty fields at the front.
std::string join_fields(const Words& fields, std::string_view separator);

/// Splits a command line at spaces, with single quotes, double quotes and backslashes as in the
/// shell. It expands nothing. Nothing if a quote is not closed.
std::optional<Words> split_command(std::string_view text);

/// `text` without the double quotes around it, if it has them.
std::string_view unquoted(std::string_view text);

/// `word` as one word for /bin/sh, and also for the lists of ocf:systole:lvs.
std::string quoted_word(std::string_view word);

/// A command line in which each of `words` is one word.
std::string command_line(const Words& words);

/// Seconds with an optional fraction. Nothing for other text or more than a year.
std::optional<Duration> parse_seconds(std::string_view text);

/// The number of checks, `interval` apart, whose first and last are at least `time` apart.
std::int64_t checks_in(Duration time, Duration interval);

/// `text` in single quotes for a message, shortened if it is long. It is only for options: any word
/// of a source can be a misplaced password.
std::string excerpt(std::string_view text);

/// The folder of `path` with its final slash; empty for a path without one.
std::string_view folder_of(std::string_view path);

}  // namespace systole::importer
