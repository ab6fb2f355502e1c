// One peer of the remote daemon's listener, with the gateway, the endpoint and the executor's core
// behind it. No agent runs. The first byte selects what the rest is: bytes instead of a handshake,
// bytes inside TLS, or messages, one on each line. A peer without the key must never reach the
// endpoint, and every connection must be gone once its peer has closed it.

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <variant>

#include "agents/executor/core/step.h"
#include "agents/executor/shell/endpoint.h"
#include "agents/remote/gateway.h"
#include "agents/remote/tool_proxy.h"
#include "agents/remote/watchdog_check.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/unit/agents/remote/raw_peer.h"

namespace systole::fuzz {
namespace {

enum Mode : char { kWithoutKey, kBytes, kMessages, kModes };

remote::SharedKey key() {
  return {"lrmd", "the key"};
}

const remote::Tls& client_tls() {
  static const std::shared_ptr<const remote::Tls> tls = remote::Tls::create(key()).value();
  return *tls;
}

/// Holds the session "old" at the start of each input.
class StateFolder {
 public:
  StateFolder() { std::filesystem::create_directories(path_); }
  ~StateFolder() { std::filesystem::remove_all(path_); }
  StateFolder(const StateFolder&) = delete;
  StateFolder& operator=(const StateFolder&) = delete;

  remoted::SessionStore session() const {
    CHECK(process::replace_file(path_ / "session", "systole-remote-session 1\nold").ok());
    return remoted::SessionStore(path_);
  }

 private:
  std::filesystem::path path_ =
      std::filesystem::temp_directory_path() / base::cat("remote-listener-fuzz-", getpid());
};

class Node {
 public:
  explicit Node(const StateFolder& folder) : session_(folder.session()) {
    CHECK(endpoint_.start(gateway_).ok());
  }

  void serve(Mode mode, std::string_view input) {
    remoted::RawPeer peer(loop_, gateway_->listener());
    if (mode != kWithoutKey) CHECK(peer.start_tls(client_tls()));
    if (mode == kMessages) {
      std::uint64_t id = 0;
      for (const std::string_view line : base::split(input, "\n")) {
        peer.write(remote::make_frame(++id, line).value_or(""));
        finish_one_run();
      }
    } else {
      peer.write(input);
    }
    peer.end_output();
    CHECK(peer.wait_until_closed());
    CHECK(gateway_->listener().connections() == 0);
    CHECK(state_.clients.empty() && !gateway_->controller());
    if (mode == kWithoutKey) CHECK(calls_ == 0 && session_.name() == "old");
  }

 private:
  void feed(const executor::Event& event) {
    for (const executor::Effect& effect : executor::step(state_, event, {})) {
      if (const auto* reply = std::get_if<executor::Reply>(&effect)) endpoint_.reply(*reply);
      if (const auto* news = std::get_if<executor::Announce>(&effect)) endpoint_.announce(*news);
      if (const auto* result = std::get_if<executor::Deliver>(&effect)) endpoint_.deliver(*result);
    }
  }

  /// Lets the daemon read what was sent, and sometimes ends an agent.
  void finish_one_run() {
    int turns = 0;
    const daemon::Timer pause = loop_.call_after(std::chrono::microseconds(1), [&] { ++turns; });
    loop_.run_until([&] { return turns > 0; }, std::chrono::seconds(30));
    if (calls_ % 2 == 0 && !state_.runs.empty()) {
      feed(executor::RunEnded{.run = state_.runs.begin()->first});
    }
  }

  daemon::EventLoop loop_;
  remoted::SessionStore session_;
  executor::State state_;
  int calls_ = 0;
  std::shared_ptr<remoted::Gateway> gateway_ = std::make_shared<remoted::Gateway>(
      loop_, remoted::ListenerOptions{.read_key = key}, session_,
      remoted::Gateway::Handlers{
          .on_controller = [](ipc::ConnectionId) {},
          .on_controller_gone = [this](ipc::ConnectionId id) { tools_.on_controller_gone(id); },
          .on_proxy_message = [this](ipc::ConnectionId id,
                                     xml::Element message) { tools_.on_message(id, message); },
          .on_watchdog_check =
              [](std::string_view timeout) {
                (void)remoted::check_watchdog(timeout, std::chrono::seconds(5));
              },
          .is_durable = [] { return true; }});
  remoted::ToolProxy tools_{*gateway_};
  executor::Endpoint endpoint_{{.take_call = [this] { return executor::CallId(++calls_); },
                                .feed = [this](const executor::Event& event) { feed(event); },
                                .state = [this]() -> const executor::State& { return state_; },
                                .run_alert = [](const executor::Alert&) {}}};
};

std::string client_hello() {
  std::array<int, 2> ends{};
  CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
  const process::UniqueFd client(ends[0]);
  const process::UniqueFd server(ends[1]);
  CHECK(client_tls().make_stream(client.get()).value()->handshake().ok());
  std::array<char, remote::Stream::kReadSize> buffer{};
  return {buffer.data(), remote::make_plain_stream(server.get())->read(buffer)->bytes};
}

std::string request(std::string_view op, std::string_view data, std::string_view attributes = "") {
  return base::cat("<lrmd_command lrmd_remote_msg_id='1' lrmd_op='", op, "' ", attributes,
                   "><lrmd_calldata>", data, "</lrmd_calldata></lrmd_command>\n");
}

std::string registration(std::string_view session) {
  return request("register", "",
                 base::cat("lrmd_protocol_version='1.1' lrmd_is_ipc_provider='true' "
                           "systole_session='",
                           session, "'"));
}

std::string operation(std::string_view op, std::string_view action, int interval) {
  return request(
      op,
      base::cat("<lrmd_rsc lrmd_rsc_id='a' lrmd_class='ocf' lrmd_provider='p' "
                "lrmd_type='t' lrmd_timeout='20' lrmd_rsc_start_delay='0' "
                "lrmd_rsc_action='",
                action, "' lrmd_rsc_interval='", interval,
                "'><attributes x='1'><param name='9' value=''/></attributes></lrmd_rsc>"),
      "lrmd_callopt='3'");
}

}  // namespace

std::vector<std::string> seeds() {
  const std::string resource = operation("lrmd_rsc_register", "", 0);
  const std::string monitor = operation("lrmd_rsc_exec", "monitor", 10);
  return {
      base::cat(char{kWithoutKey}, client_hello()),
      base::cat(char{kBytes}, remote::make_frame(1, registration("new")).value(),
                remote::make_frame(2, resource).value(), remote::make_frame(3, monitor).value()),
      base::cat(char{kMessages}, registration("new"), resource, monitor, monitor,
                operation("lrmd_rsc_cancel", "monitor", 10), operation("lrmd_rsc_exec", "stop", 0),
                request("systole_confirm", "<result number='1'/>")),
      base::cat(char{kMessages}, registration("old"), resource, monitor,
                request("lrmd_get_recurring", ""), operation("lrmd_rsc_info", "", 0),
                operation("lrmd_rsc_unregister", "", 0), resource),
      base::cat(char{kMessages}, registration(""), request("lrmd_rsc_poke", ""),
                request("lrmd_check", "<c lrmd_watchdog='10s'/>"),
                request("lrmd_alert_exec", "<lrmd_alert lrmd_alert_id='a' lrmd_alert_path='p'/>"),
                request("ipc_fwd", "", "lrmd_ipc_op='event' lrmd_ipc_session='s'"))};
}

}  // namespace systole::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace fuzz = systole::fuzz;
  static const fuzz::StateFolder folder;
  if (size == 0) return 0;
  fuzz::Node(folder).serve(static_cast<fuzz::Mode>(data[0] % fuzz::kModes),
                           {reinterpret_cast<const char*>(data) + 1, size - 1});
  return 0;
}
