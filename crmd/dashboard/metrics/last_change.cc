#include "crmd/dashboard/metrics/last_change.h"

#include <chrono>
#include <ctime>

#include "crmd/dashboard/metrics/exposition.h"
#include "lib/base/strings.h"
#include "lib/client/cib_client.h"

namespace systole::crmd::dashboard {
namespace {

std::string configuration_version(xml::Element cib) {
  return base::cat(cib.attribute_or("admin_epoch", ""), '.', cib.attribute_or("epoch", ""));
}

std::string_view last_written(xml::Element cib) {
  return cib.attribute_or("cib-last-written", "");
}

}  // namespace

void LastChange::follow(xml::Element cib) {
  const std::scoped_lock lock(mutex_);
  if (version_ == configuration_version(cib) && in_copy_ == last_written(cib)) return;
  version_ = configuration_version(cib);
  in_copy_ = last_written(cib);
  confirmed_.clear();
}

base::Result<void> LastChange::confirm() {
  if (const std::scoped_lock lock(mutex_); !confirmed_.empty()) return {};
  const auto client = client::open_cib({.client_name = "systole-dashboard"});
  if (!client && client.error().code == base::Errc::kNotConnected) return {};
  if (!client) return client.error();
  const auto answer = (*client)->call(
      {.options = cib::CallOption::kNoChildren, .timeout = std::chrono::seconds(10)});
  if (!answer) return answer.error();
  if (!answer->verdict || !answer->data) return answer->verdict;
  const xml::Element root = answer->data->root();
  const std::scoped_lock lock(mutex_);
  if (version_ == configuration_version(root)) confirmed_ = last_written(root);
  return {};
}

std::string LastChange::text() const {
  const std::scoped_lock lock(mutex_);
  const std::string& written = confirmed_.empty() ? in_copy_ : confirmed_;
  std::tm fields{};
  if (strptime(written.c_str(), "%a %b %d %H:%M:%S %Y", &fields) == nullptr) return {};
  // The text has no time zone, and the exporter reads it as UTC. It declares a counter, for which
  // promtool demands the suffix _total.
  std::string out;
  Family(out, "ha_cluster_pacemaker_config_last_change", MetricType::kUntyped,
         "When the configuration was last changed, in seconds since the epoch.")
      .add({}, static_cast<double>(timegm(&fields)));
  return out;
}

}  // namespace systole::crmd::dashboard
