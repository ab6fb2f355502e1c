#include "agents/native/health/attempt.h"

#include <optional>
#include <utility>

#include "agents/native/health/echo.h"
#include "agents/native/lvs/checks/http_probe.h"
#include "agents/native/lvs/checks/socket_probe.h"

namespace systole::health {

lvs::Verdict attempt(const Target& target, const netlink::IpAddress& address,
                     base::Milliseconds timeout) {
  if (target.protocol == Protocol::kEcho) return echo(address, timeout);
  lvs::Check check{
      .target = {address, target.port}, .path = target.path, .statuses = {{200, 399}, {401, 401}}};
  if (target.protocol == Protocol::kHttp) check.kind = lvs::CheckKind::kHttp;
  if (target.protocol == Protocol::kHttps) check.kind = lvs::CheckKind::kHttps;
  if (!netlink::IpAddress::parse(target.host)) check.host = target.host;
  daemon::EventLoop loop;
  std::optional<lvs::HttpProbes> http;
  std::optional<lvs::Verdict> result;
  const auto done = [&](lvs::Verdict verdict) { result = std::move(verdict); };
  const lvs::StartedProbe started = target.protocol == Protocol::kTcp
                                        ? lvs::start_socket_probe(loop, check, done)
                                        : http.emplace(loop).start(check, done);
  if (const auto* verdict = std::get_if<lvs::Verdict>(&started)) return *verdict;
  loop.run_until([&] { return result.has_value(); }, timeout);
  return result.value_or(std::get<std::unique_ptr<lvs::Probe>>(started)->at_timeout());
}

}  // namespace systole::health
