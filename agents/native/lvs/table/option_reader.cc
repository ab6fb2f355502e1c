#include "agents/native/lvs/table/option_reader.h"

#include <utility>

#include "agents/native/common/outcome.h"
#include "agents/native/lvs/table/parameters.h"
#include "agents/native/lvs/table/words.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"

namespace systole::lvs {

OptionReader OptionReader::with_options(const Parameters& options, std::string place) const {
  OptionReader reader(parameters_, error_);
  reader.options_ = &options;
  reader.place_ = std::move(place);
  return reader;
}

std::string_view OptionReader::given(std::string_view name) const {
  if (options_ != nullptr) {
    if (const auto found = options_->find(name); found != options_->end()) return found->second;
  }
  const auto found = parameters_.find(name);
  return found == parameters_.end() ? std::string_view() : found->second;
}

std::string_view OptionReader::text(std::string_view name) const {
  const native::Parameter* row = find_parameter(name);
  CHECK(row != nullptr);
  const base::Result<void> valid = native::check_value(*row, given(name));
  if (!valid) record(name, valid.error());
  return valid && is_set(name) ? given(name) : row->default_value;
}

bool OptionReader::boolean(std::string_view name) const {
  return base::parse_bool(text(name)).value_or(false);
}

std::uint32_t OptionReader::number(std::string_view name) const {
  return base::parse_integer<std::uint32_t>(text(name)).value_or(0);
}

base::Milliseconds OptionReader::duration(std::string_view name) const {
  return base::intended_duration(text(name)).value_or(base::Milliseconds(0));
}

std::uint32_t OptionReader::seconds(std::string_view name) const {
  const auto milliseconds = duration(name).count();
  if (milliseconds % 1000 != 0) reject(name, text(name), "a whole number of seconds");
  return static_cast<std::uint32_t>(milliseconds / 1000);
}

void OptionReader::record(std::string_view name, base::Error error) const {
  if (error_) return;
  if (options_ != nullptr && options_->contains(name))
    error.message += base::cat(" (", place_, ")");
  error_ = std::move(error);
}

void OptionReader::fail(std::string_view name, std::string_view problem) const {
  record(name, native::bad_parameter(name, problem));
}

void OptionReader::reject(std::string_view name, std::string_view value,
                          std::string_view expected) const {
  fail(name, base::cat("has ", in_quotes(value), ", which is not ", expected));
}

}  // namespace systole::lvs
