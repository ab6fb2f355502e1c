#pragma once

#include <expected>
#include <string>
#include <utility>

#include "lib/base/check.h"
#include "lib/base/errc.h"

namespace systole::base {

/// What went wrong, with which thing, and why. `code` is for callers that react differently,
/// `message` for people: it names the thing ("location constraint 'c1' names no resource 'web'").
struct Error {
  Errc code = Errc::kInternal;
  std::string message;
};

/// A value or an Error; the way functions of this project fail across modules. Unlike a plain
/// std::expected, it cannot be ignored, and it checks each access.
///
///   Result<Score> score = parse_score(text);
///   if (!score) return score.error();
///   use(*score);
template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::in_place, std::move(value)) {}
  Result(Error error) : state_(std::unexpect, std::move(error)) {}
  Result(Errc code, std::string message) : Result(Error{code, std::move(message)}) {}

  bool ok() const { return state_.has_value(); }
  explicit operator bool() const { return ok(); }

  /// REQUIRES: ok().
  T& value() & {
    CHECK(ok());
    return *state_;
  }
  const T& value() const& {
    CHECK(ok());
    return *state_;
  }
  T&& value() && {
    CHECK(ok());
    return std::move(*state_);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  T value_or(T fallback) const { return ok() ? value() : std::move(fallback); }

  /// REQUIRES: !ok().
  const Error& error() const {
    CHECK(!ok());
    return state_.error();
  }

 private:
  std::expected<T, Error> state_;
};

/// Success, or an Error.
template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;
  Result(Error error) : state_(std::unexpect, std::move(error)) {}
  Result(Errc code, std::string message) : Result(Error{code, std::move(message)}) {}

  bool ok() const { return state_.has_value(); }
  explicit operator bool() const { return ok(); }

  /// REQUIRES: !ok().
  const Error& error() const {
    CHECK(!ok());
    return state_.error();
  }

 private:
  std::expected<void, Error> state_;
};

}  // namespace systole::base
