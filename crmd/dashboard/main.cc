#include <csignal>
#include <cstdio>
#include <filesystem>

#include "crmd/dashboard/cluster_feed.h"
#include "crmd/dashboard/credentials.h"
#include "crmd/dashboard/http_server.h"
#include "crmd/dashboard/listener.h"
#include "crmd/dashboard/metrics/metrics.h"
#include "crmd/dashboard/options.h"
#include "crmd/dashboard/router.h"
#include "crmd/dashboard/what_if_worker.h"
#include "crmd/tools/input/stream.h"
#include "lib/base/strings.h"
#include "lib/cli/tool.h"
#include "lib/corosync_conf/source.h"
#include "lib/history/subscription.h"

namespace systole::crmd::dashboard {
namespace {

using base::cat;
using policy::input::read_text;

/// Everything that may need root to be opened.
struct Inputs {
  Listener listener;
  Access access{};
  Assets assets{};
  std::optional<TlsIdentity> tls{};
  std::optional<xml::Document> saved_cib{};
};

/// /usr/share/systole for /usr/lib/pacemaker/systole-dashboard, wherever /usr is.
std::filesystem::path share_directory() {
  std::error_code ignored;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return self.parent_path().parent_path().parent_path() / "share/systole";
}

base::Result<void> read_files(const Settings& settings, Inputs& inputs) {
  if (settings.tls_certificate && settings.tls_key) {
    const auto certificate = read_text(*settings.tls_certificate);
    if (!certificate) return certificate.error();
    const auto key = read_text(*settings.tls_key);
    if (!key) return key.error();
    inputs.tls = TlsIdentity{*certificate, *key};
  }
  if (settings.cib_file) {
    const auto text = read_text(*settings.cib_file);
    if (!text) return text.error();
    auto cib = xml::Document::parse(*text);
    if (!cib) return {cib.error().code, cat("'", *settings.cib_file, "': ", cib.error().message)};
    inputs.saved_cib = *std::move(cib);
  }
  auto assets = load_assets(share_directory());
  if (!assets) return assets.error();
  inputs.assets = *std::move(assets);
  return {};
}

base::Result<Inputs> open_inputs(const Settings& settings) {
  auto listener = open_listener(settings.listen);
  if (!listener) return listener.error();
  if (!listener->loopback && !settings.tls_key && !settings.allow_plain_http) {
    return {base::Errc::kUsage,
            "an address other than loopback needs --tls-cert and --tls-key, because the token "
            "would cross the network as plain text; --allow-plain-http accepts that risk"};
  }
  Inputs inputs{.listener = *std::move(listener)};
  if (auto read = read_files(settings, inputs); !read) return read.error();
  const auto token = load_token(settings.token_file);
  if (!token) return token.error();
  // Browsers share cookies between ports, and SSH tunnels put all nodes on localhost.
  inputs.access = {.token = *token,
                   .cookie_name = cat("systole-", host_name(), "-", inputs.listener.port),
                   .tls = inputs.tls.has_value(),
                   .public_metrics = settings.public_metrics};
  return inputs;
}

std::optional<corosync_conf::Settings> running_corosync() {
  auto settings = corosync_conf::read_running();
  return settings ? std::optional(*std::move(settings)) : std::nullopt;
}

/// A saved CIB need not be that of the local cluster.
std::optional<corosync_conf::Settings> unknown_corosync() {
  return std::nullopt;
}

base::Result<void> serve(Inputs inputs, cli::Output& output) {
  daemon::EventLoop loop;
  const auto on_term = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!on_term) return on_term.error();
  const auto on_interrupt = loop.on_signal(SIGINT, [&] { loop.stop(); });
  if (!on_interrupt) return on_interrupt.error();

  EventHub hub;
  Metrics metrics;
  WhatIfWorker what_if({.read_corosync = inputs.saved_cib ? unknown_corosync : running_corosync,
                        .changed = [&] { hub.what_if_changed(); }});
  const ViewObserver observer = [&](xml::Element cib, const policy::Plan& plan,
                                    const policy::view::View& view) {
    metrics.update(cib, plan, view);
    what_if.observe(cib, *plan.status->snapshot);
  };
  std::optional<ClusterFeed> feed;
  if (inputs.saved_cib) {
    SharedState state = evaluate(inputs.saved_cib->root(), Origin::kFile, observer);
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
  Router router(inputs.access, std::move(inputs.assets), hub, scrape,
                [&] { return what_if.answer(); });
  HttpServer server([&](const Request& request) { return router.answer(request); });
  if (auto started = server.start(std::move(inputs.listener.socket), inputs.tls); !started) {
    return started;
  }
  output.line(cat(inputs.tls ? "https://" : "http://", inputs.listener.host, ":",
                  inputs.listener.port, "/?token=", inputs.access.token));
  std::fflush(output.stream());
  loop.run();
  hub.close();
  return {};
}

base::Result<void> start(const cli::CommandLine& line, cli::Output& output) {
  const auto settings = read_settings(line);
  if (!settings) return settings.error();
  auto inputs = open_inputs(*settings);
  if (!inputs) return inputs.error();
  if (auto dropped = drop_privileges(settings->user); !dropped) return dropped;
  return serve(*std::move(inputs), output);
}

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  std::signal(SIGPIPE, SIG_IGN);
  const auto ended = start(line, output);
  return ended ? cli::ExitCode::kOk : cli::fail(output, program_definition(), ended.error());
}

}  // namespace
}  // namespace systole::crmd::dashboard

int main(int argc, char** argv) {
  namespace dashboard = systole::crmd::dashboard;
  return systole::cli::run_tool(dashboard::program_definition(), dashboard::run, argc, argv);
}
