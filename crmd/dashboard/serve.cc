#include "crmd/dashboard/serve.h"

#include <csignal>

#include "crmd/dashboard/actions/action_api.h"
#include "crmd/dashboard/cluster_api.h"
#include "crmd/dashboard/cluster_feed.h"
#include "crmd/dashboard/fleet/fleet.h"
#include "crmd/dashboard/metrics/metrics.h"
#include "crmd/dashboard/what_if_worker.h"
#include "lib/base/strings.h"
#include "lib/history/subscription.h"
#include "lib/process/descriptor_limit.h"

namespace systole::crmd::dashboard {
namespace {

/// Runs the loop. `close` must end all streams.
base::Result<void> run_server(Inputs& inputs, cli::Call& call, daemon::EventLoop& loop,
                              Router::Api api, const std::function<void()>& close) {
  Router router(inputs.access, std::move(inputs.assets), std::move(api));
  HttpServer server([&](const Request& request) { return router.answer(request); });
  if (auto started = server.start(std::move(inputs.listener.socket), inputs.tls); !started) {
    return started;
  }
  call.print(base::cat(inputs.tls ? "https://" : "http://", inputs.listener.host, ":",
                       inputs.listener.port, "/?token=", inputs.access.token, "\n"));
  loop.run();
  close();
  return {};
}

base::Result<void> serve_fleet(Inputs& inputs, cli::Call& call, daemon::EventLoop& loop) {
  process::raise_descriptor_limit();
  Fleet fleet(inputs.fleet);
  inputs.assets.erase("/index.html");
  inputs.assets["/"] = inputs.assets["/fleet.html"];
  const auto api = [&](const Request& request) -> std::optional<Response> {
    if (request.is_post || request.path != "/api/v1/fleet") return std::nullopt;
    return fleet.answer();
  };
  return run_server(inputs, call, loop, api, [] {});
}

/// A change in a partition without quorum could be overridden by that of the other nodes.
std::string obstacle_to_actions(const SharedState& state) {
  if (!state) return state.error().message;
  return (*state)->is_quorate ? "" : "this node has no quorum; use the dashboard of another node";
}

base::Result<void> serve_cluster(Inputs& inputs, cli::Call& call, daemon::EventLoop& loop) {
  EventHub hub;
  Metrics metrics;
  WhatIfWorker what_if({.source = inputs.source, .changed = [&] { hub.what_if_changed(); }});
  const ViewObserver observer = [&](xml::Element cib, const policy::Plan& plan,
                                    const policy::view::View& view) {
    metrics.update(cib, plan, view);
    what_if.observe(cib, *plan.status->snapshot);
  };
  std::optional<ClusterFeed> feed;
  if (inputs.saved_cib) {
    SharedState state = evaluate(inputs.saved_cib->root(), inputs.source, observer);
    if (!state) return state.error();
    what_if.update(state);
    hub.publish(std::move(state));
  } else {
    feed.emplace(loop, observer, [&](SharedState state) {
      if (!state) metrics.unavailable();
      what_if.update(state);
      hub.publish(std::move(state));
    });
  }
  const history::Subscription subscription(loop, [&] { hub.history_changed(); });

  const auto scrape = [&] {
    return Response{.content_type = std::string(Metrics::kContentType),
                    .body = metrics.render() + what_if.metrics()};
  };
  ClusterApi reading(hub, scrape, [&] { return what_if.answer(); });
  ActionApi acting({std::move(inputs.broker), inputs.login_time,
                    [&] { return obstacle_to_actions(hub.current()); }});
  const auto api = [&](const Request& request) {
    std::optional<Response> response = acting.answer(request);
    return response || request.is_post ? response : reading.answer(request);
  };
  return run_server(inputs, call, loop, api, [&] {
    hub.close();
    acting.close();
  });
}

}  // namespace

base::Result<void> serve(Inputs inputs, cli::Call& call) {
  daemon::EventLoop loop;
  const auto on_term = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!on_term) return on_term.error();
  const auto on_interrupt = loop.on_signal(SIGINT, [&] { loop.stop(); });
  if (!on_interrupt) return on_interrupt.error();
  return inputs.fleet.empty() ? serve_cluster(inputs, call, loop) : serve_fleet(inputs, call, loop);
}

}  // namespace systole::crmd::dashboard
