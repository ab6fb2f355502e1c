#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agents/native/lvs/table/config.h"

namespace systole::lvs {

/// Reads typed values from the parameters of a resource, or from the options of one server with the
/// parameters as defaults. It records only the first error and then returns harmless values, so
/// that a caller can read many values and check once. Names must be in parameter_table(). A value
/// that is not set and has no default is read as 0, false or an empty text.
class OptionReader {
 public:
  /// Both arguments must outlive the reader and the readers that are derived from it.
  OptionReader(const Parameters& parameters, std::optional<base::Error>& error)
      : parameters_(parameters), error_(error) {}

  /// A reader in which `options` take precedence. An empty option selects the built-in default.
  /// `place` says where they are, for messages: "after 192.0.2.1 in real_servers".
  OptionReader with_options(const Parameters& options, std::string place) const;

  bool is_set(std::string_view name) const { return !given(name).empty(); }
  /// The value, or the default if it is not set or does not fit its row of the table.
  std::string_view text(std::string_view name) const;
  bool boolean(std::string_view name) const;
  std::uint32_t number(std::string_view name) const;
  base::Milliseconds duration(std::string_view name) const;
  /// A duration that must be a whole number of seconds.
  std::uint32_t seconds(std::string_view name) const;

  /// Records an error of the parameter, unless there is one already. `problem` continues the
  /// sentence "Parameter 'NAME' ".
  void fail(std::string_view name, std::string_view problem) const;
  /// The same for a value that is not what `expected` describes: "a number".
  void reject(std::string_view name, std::string_view value, std::string_view expected) const;
  bool failed() const { return error_.has_value(); }

 private:
  std::string_view given(std::string_view name) const;
  void record(std::string_view name, base::Error error) const;

  const Parameters& parameters_;
  std::optional<base::Error>& error_;
  const Parameters* options_ = nullptr;
  std::string place_;
};

}  // namespace systole::lvs
