#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "lib/history/source.h"

/// The binary encoding of stored events and of all messages about the history.
///
/// Numbers are LEB128, signed ones zigzag-encoded. Strings, lists and structs begin with their
/// length. A reader ignores fields after the ones that it knows, and gives missing ones their
/// default, so a later release may append fields. A struct takes part by having a function
/// `fields(archive, value)` in its namespace that calls `archive(value.a, value.b, ...)`.
namespace systole::history {

class Writer {
 public:
  template <typename... Values>
  void operator()(const Values&... values) {
    (put(values), ...);
  }
  std::string take() && { return std::move(bytes_); }

 private:
  void number(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7U) bytes_.push_back(static_cast<char>(value | 0x80U));
    bytes_.push_back(static_cast<char>(value));
  }
  void put(const std::string& text) {
    number(text.size());
    bytes_ += text;
  }
  void put(Milliseconds length) { put(static_cast<std::int64_t>(length.count())); }
  void put(Time time) { put(time.time_since_epoch()); }
  void put(EventId id) { number(id.value()); }
  template <typename T>
  void put(const std::vector<T>& list) {
    number(list.size());
    for (const T& item : list) put(item);
  }
  template <typename... Alternatives>
  void put(const std::variant<Alternatives...>& value) {
    number(value.index());
    std::visit([this](const auto& alternative) { this->put(alternative); }, value);
  }
  template <typename T>
  void put(const T& value) {
    if constexpr (std::signed_integral<T>) {
      const auto bits = static_cast<std::uint64_t>(value);
      number(value < 0 ? ~(bits << 1U) : bits << 1U);
    } else if constexpr (std::is_enum_v<T> || std::unsigned_integral<T>) {
      number(static_cast<std::uint64_t>(value));
    } else {
      Writer inner;
      // One function lists the fields for both directions, so it takes a mutable value.
      fields(inner, const_cast<T&>(value));
      put(inner.bytes_);
    }
  }

  std::string bytes_;
};

class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  template <typename... Values>
  void operator()(Values&... values) {
    ((rest_.empty() ? void() : get(values)), ...);
  }
  bool ok() const { return ok_; }

 private:
  void fail() {
    ok_ = false;
    rest_ = {};
  }
  std::uint64_t number() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      value |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return value;
    }
    fail();
    return 0;
  }
  std::string_view sized() {
    const std::uint64_t size = number();
    if (size > rest_.size()) {
      fail();
      return {};
    }
    const std::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return bytes;
  }
  void get(std::string& text) { text = sized(); }
  /// The bound keeps sums and differences of times from overflowing.
  void get(Milliseconds& length) {
    std::int64_t count = 0;
    get(count);
    const std::int64_t bound = kLatest.time_since_epoch().count();
    if (count > bound || count < -bound) return fail();
    length = Milliseconds(count);
  }
  void get(Time& time) {
    Milliseconds since_epoch{};
    get(since_epoch);
    time = Time(since_epoch);
  }
  void get(EventId& id) { id = EventId(number()); }
  template <typename T>
  void get(std::vector<T>& list) {
    for (std::uint64_t count = number(); count > 0 && ok_; --count) get(list.emplace_back());
  }
  template <typename... Alternatives>
  void get(std::variant<Alternatives...>& value) {
    const std::uint64_t index = number();
    if (index >= sizeof...(Alternatives)) return fail();
    std::uint64_t position = 0;
    ((position++ == index ? get(value.template emplace<Alternatives>()) : void()), ...);
  }
  template <typename T>
  void get(T& value) {
    if constexpr (std::signed_integral<T>) {
      const std::uint64_t bits = number();
      value = static_cast<T>((bits & 1U) != 0 ? ~(bits >> 1U) : bits >> 1U);
    } else if constexpr (std::is_enum_v<T> || std::unsigned_integral<T>) {
      value = static_cast<T>(number());
    } else {
      Reader inner(sized());
      fields(inner, value);
      if (!inner.ok()) fail();
    }
  }

  std::string_view rest_;
  bool ok_ = true;
};

template <typename T>
std::string encode(const T& value) {
  Writer writer;
  writer(value);
  return std::move(writer).take();
}

/// kProtocol for bytes that are malformed, or that name an alternative of a later release.
template <typename T>
base::Result<T> decode(std::string_view bytes) {
  T value{};
  Reader reader(bytes);
  reader(value);
  if (bytes.empty() || !reader.ok()) return {base::Errc::kProtocol, "malformed history data"};
  return value;
}

void fields(auto& archive, Position& value) {
  archive(value.time, value.id);
}

void fields(auto& archive, Period& value) {
  archive(value.begin, value.end);
}

}  // namespace systole::history
