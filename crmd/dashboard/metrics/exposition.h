#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

/// Prometheus's text format, version 0.0.4.
namespace systole::crmd::dashboard {

struct Label {
  std::string_view name;
  std::string_view value;  ///< any UTF-8 text
};
using Labels = std::initializer_list<Label>;

/// Counts durations.
class Histogram {
 public:
  /// `bounds` are the ascending upper limits of the buckets, in milliseconds. They must outlive it.
  explicit Histogram(std::span<const std::int64_t> bounds)
      : bounds_(bounds), counts_(bounds.size()) {}

  /// A negative duration counts as 0, so that the sum never goes down.
  void observe(std::chrono::milliseconds duration);

 private:
  friend class Family;

  std::span<const std::int64_t> bounds_;
  std::vector<std::int64_t> counts_;  ///< cumulative, one for each bound
  std::int64_t count_ = 0;
  double sum_ms_ = 0;
};

enum class MetricType : std::uint8_t { kGauge, kCounter, kHistogram, kUntyped };

/// Appends the series of one metric to a text. Nothing else may be appended between two of them.
/// A metric without series leaves the text unchanged. The arguments must outlive it.
class Family {
 public:
  Family(std::string& out, std::string_view name, MetricType type, std::string_view help)
      : out_(out), name_(name), type_(type), help_(help) {}

  /// Of several series with the same labels only the first is written, as the format requires.
  void add(Labels labels, double value);
  void add_flag(Labels labels, bool value) { add(labels, value ? 1 : 0); }
  void add(Labels labels, const Histogram& histogram);

 private:
  /// Returns false if the series has been written already.
  bool begin_series(const std::string& labels);
  void write(std::string_view suffix, std::string_view labels, double value);

  std::string& out_;
  std::string_view name_;
  MetricType type_;
  std::string_view help_;
  std::unordered_set<std::string> written_;
};

}  // namespace systole::crmd::dashboard
