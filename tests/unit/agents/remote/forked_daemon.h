#pragma once

#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include "agents/remote/remote_daemon.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/remote/client.h"

namespace systole::remoted {

inline constexpr std::chrono::seconds kTestPatience{30};

/// A remote daemon in a process of its own, on a loopback port. Its agent ocf:test:log appends its
/// parameter `name` to the file `runs`.
class ForkedDaemon {
 public:
  ForkedDaemon() {
    static int number = 0;
    endpoint = base::cat("remoted-test-", getpid(), "-", ++number);
    folder = std::filesystem::temp_directory_path() / endpoint;
    std::filesystem::create_directories(folder / "ocf/resource.d/test");
    EXPECT_TRUE(process::create_file(folder / "ocf/resource.d/test/log",
                                     "#!/bin/sh\necho \"$OCF_RESKEY_name\" >>runs\n",
                                     {.mode = S_IRWXU}));
    start();
  }
  ~ForkedDaemon() {
    if (pid_ > 0) crash();
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  }
  ForkedDaemon(const ForkedDaemon&) = delete;
  ForkedDaemon& operator=(const ForkedDaemon&) = delete;

  /// Returns when it listens. It keeps its port when it is started again.
  void start() {
    std::array<int, 2> ready{};
    ASSERT_EQ(pipe(ready.data()), 0);
    pid_ = fork();
    if (pid_ == 0) serve(ready[1]);
    close(ready[1]);
    EXPECT_EQ(read(ready[0], &port_, sizeof port_), 2) << "the daemon did not start";
    close(ready[0]);
  }

  void signal(int number) const { kill(pid_, number); }

  /// Waits for its end, and returns its exit code.
  int wait() {
    int status = 0;
    waitpid(std::exchange(pid_, 0), &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  void crash() {
    signal(SIGKILL);
    wait();
  }

  base::Result<std::unique_ptr<remote::Client>> connect() const {
    return remote::Client::connect({.host = "127.0.0.1", .port = base::cat(port_), .key = key()},
                                   kTestPatience);
  }

  std::string endpoint;  ///< the only one that it passes through
  std::filesystem::path folder;

 private:
  static remote::SharedKey key() { return {"lrmd", "the key"}; }

  [[noreturn]] void serve(int ready) const {
    constexpr int kReady = 3;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    dup2(ready, kReady);
    closefrom(kReady + 1);
    daemon::EventLoop loop;
    const auto started = RemoteDaemon::start(
        loop, {.address = "127.0.0.1",
               .port = port_,
               .listener = {.read_key = key},
               .endpoints = {endpoint},
               .executor = {.state_folder = folder / "state",
                            .keeper_path = SYSTOLE_BINARY_DIR "/bin/systole-agent-keeper",
                            .working_directory = folder,
                            .roots = {.ocf = folder / "ocf"}},
               .on_end = [](base::EndCode code) { _exit(static_cast<int>(code)); }});
    if (!started) std::cerr << started.error().message << "\n";
    const auto terminate = loop.on_signal(SIGTERM, [&] { (*started)->shut_down(); });
    const std::uint16_t port = started ? (*started)->port() : 0;
    if (started && terminate && write(kReady, &port, sizeof port) > 0) loop.run();
    _exit(1);
  }

  pid_t pid_ = 0;
  std::uint16_t port_ = 0;
};

}  // namespace systole::remoted
