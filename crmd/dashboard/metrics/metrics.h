#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "lib/xml/element.h"
#include "policy/plan.h"
#include "policy/view/view.h"

namespace systole::crmd::dashboard {

/// The content of /metrics, as doc/api/metrics.md describes it. Any thread may call any function;
/// update() and unavailable() never wait for a scrape.
class Metrics {
 public:
  static constexpr std::string_view kContentType = "text/plain; version=0.0.4; charset=utf-8";

  Metrics();
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  /// Takes a new state of the cluster. It keeps no reference to its arguments.
  void update(xml::Element cib, const policy::Plan& plan, const policy::view::View& view);

  /// The CIB cannot be read. Its series are left out until the next update(), as they are before
  /// the first one.
  void unavailable();

  /// One scrape in Prometheus's text format. It asks the local daemons, and blocks while
  /// they answer, so do not call it on an event loop. A gauge reports a source that fails.
  std::string render();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace systole::crmd::dashboard
