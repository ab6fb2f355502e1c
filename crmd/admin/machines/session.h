#pragma once

#include "crmd/admin/machines/machine.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::machines {

/// What sudo is told to print when it wants a password.
inline constexpr std::string_view kSudoPrompt = "systole-sudo-prompt:";

/// A connection to `systole cluster serve` on one machine.
class Session final : public Machine {
 public:
  /// Starts `argv`, which leads to the server. `backup_folder` takes the files that are replaced.
  static base::Result<std::unique_ptr<Session>> start(std::string name,
                                                      std::vector<std::string> argv,
                                                      std::string backup_folder);
  ~Session() override;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Waits for the server's first message. `password` is called for each prompt of sudo.
  base::Result<void> greet(base::Milliseconds timeout,
                           const std::function<base::Result<std::string>()>& password);

 private:
  Session(std::string name, std::string backup_folder)
      : Machine(std::move(name), std::move(backup_folder)) {}
  base::Result<void> send_request(const Message& request) override { return send(encode(request)); }
  base::Result<Message> receive_answer(base::Milliseconds timeout) override {
    return receive(timeout);
  }
  base::Result<void> send(const std::string& bytes);
  base::Result<Message> receive(base::Milliseconds timeout,
                                const std::function<base::Result<std::string>()>& password = {});
  base::Error lost(std::string_view what);

  pid_t pid_ = 0;
  process::UniqueFd socket_;
  process::UniqueFd errors_;  ///< what ssh prints
  std::string buffer_;
};

}  // namespace systole::crmd::machines
