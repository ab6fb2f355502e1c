#include "crmd/dashboard/metrics/exposition.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::array<std::string_view, 4> kTypeNames = {"gauge", "counter", "histogram", "untyped"};
constexpr double kMillisecondsPerSecond = 1000;

std::string number_text(double value) {
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr};
}

void append_escaped(std::string& out, std::string_view value) {
  for (const char c : value) {
    if (c == '\\' || c == '"' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
}

std::string labels_text(Labels labels) {
  std::string text;
  for (const Label& label : labels) {
    if (!text.empty()) text += ',';
    text.append(label.name).append("=\"");
    append_escaped(text, label.value);
    text += '"';
  }
  return text;
}

}  // namespace

void Histogram::observe(std::chrono::milliseconds duration) {
  const std::int64_t milliseconds = std::max<std::int64_t>(duration.count(), 0);
  for (std::size_t i = 0; i < bounds_.size(); ++i) {
    if (milliseconds <= bounds_[i]) ++counts_[i];
  }
  ++count_;
  sum_ms_ += static_cast<double>(milliseconds);
}

void Family::add(Labels labels, double value) {
  const std::string text = labels_text(labels);
  if (begin_series(text)) write("", text, value);
}

void Family::add(Labels labels, const Histogram& histogram) {
  const std::string text = labels_text(labels);
  if (!begin_series(text)) return;
  const auto write_bucket = [&](std::string_view bound, std::int64_t count) {
    write("_bucket", base::cat(text, text.empty() ? "" : ",", "le=\"", bound, '"'),
          static_cast<double>(count));
  };
  for (std::size_t i = 0; i < histogram.bounds_.size(); ++i) {
    write_bucket(number_text(static_cast<double>(histogram.bounds_[i]) / kMillisecondsPerSecond),
                 histogram.counts_[i]);
  }
  write_bucket("+Inf", histogram.count_);
  write("_sum", text, histogram.sum_ms_ / kMillisecondsPerSecond);
  write("_count", text, static_cast<double>(histogram.count_));
}

bool Family::begin_series(const std::string& labels) {
  if (written_.empty()) {
    out_ += base::cat("# HELP ", name_, ' ', help_, "\n# TYPE ", name_, ' ',
                      kTypeNames[static_cast<std::size_t>(type_)], '\n');
  }
  return written_.insert(labels).second;
}

void Family::write(std::string_view suffix, std::string_view labels, double value) {
  out_.append(name_).append(suffix);
  if (!labels.empty()) out_.append("{").append(labels).append("}");
  out_.append(" ").append(number_text(value)).append("\n");
}

}  // namespace systole::crmd::dashboard
