#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/cli/nodes/agent_check.h"
#include "crmd/cli/nodes/files.h"
#include "lib/base/duration.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::nodes {

inline constexpr base::Milliseconds kUsualTimeout = std::chrono::minutes(2);
/// What sudo is told to print when it wants a password.
inline constexpr std::string_view kSudoPrompt = "systole-sudo-prompt:";

/// A program to run as root on a node. No shell sees its words.
struct Job {
  std::vector<std::string> argv;
  std::string input{};
  base::Milliseconds timeout = kUsualTimeout;
};

struct JobResult {
  int code = 0;
  std::string out;
  std::string err;
};

/// A connection to `systole cluster serve` on one machine. Every error names the machine.
class Session {
 public:
  /// Starts `argv`, which leads to the server. `backup_folder` takes the files that are replaced.
  static base::Result<std::unique_ptr<Session>> start(std::string name,
                                                      std::vector<std::string> argv,
                                                      std::string backup_folder);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Waits for the server's first message. `password` is called for each prompt of sudo.
  base::Result<void> greet(base::Milliseconds timeout,
                           const std::function<base::Result<std::string>()>& password);

  const std::string& name() const { return name_; }
  /// The fields of the first message. Those of Systole are the protocol, the release and the host
  /// name.
  const Message& greeting() const { return greeting_; }
  const std::string& backup_folder() const { return backup_folder_; }

  base::Result<Message> call(const Message& request, base::Milliseconds timeout = kUsualTimeout);

  /// A job's exit code is no error here. With begin() and finish(), several nodes work at once.
  base::Result<JobResult> attempt(const Job& job);
  base::Result<void> begin(const Job& job);
  base::Result<JobResult> finish(const Job& job);
  /// The output of a job; an error if its exit code is not 0.
  base::Result<std::string> run(const Job& job);
  /// The same without the output.
  base::Result<void> execute(const Job& job);
  base::Result<std::string> output_of(const Job& job, base::Result<JobResult> result) const;

  /// Nothing if there is no such file.
  base::Result<std::optional<std::string>> read(const std::string& path);
  base::Result<std::vector<FileInfo>> list(const std::string& path, Depth depth);
  base::Result<void> write(const FileInfo& file, const std::string& content);
  /// Writes a regular file unless it has this content. True if it has written.
  base::Result<bool> update(const FileInfo& file, const std::string& content);
  /// Moves everything in a folder to the backup folder.
  base::Result<void> set_aside(const std::string& folder, const std::string& pattern = "*");

  /// Moves one file or folder to the backup folder.
  base::Result<void> move_aside(const std::string& path);

  base::Result<AgentReport> check_agent(const AgentRequest& request);

 private:
  Session() = default;
  base::Result<void> send(const std::string& bytes);
  base::Result<Message> receive(base::Milliseconds timeout,
                                const std::function<base::Result<std::string>()>& password = {});
  base::Error lost(std::string_view what);

  std::string name_;
  std::string backup_folder_;
  pid_t pid_ = 0;
  process::UniqueFd socket_;
  process::UniqueFd errors_;  ///< what ssh prints
  std::string buffer_;
  Message greeting_;
};

/// Runs a job on all sessions at once, and returns the first failure.
base::Result<void> run_on_all(const std::vector<Session*>& sessions, const Job& job);

}  // namespace systole::crmd::nodes
