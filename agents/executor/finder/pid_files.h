#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

namespace systole::executor::finder {

/// The process id on the first line of a PID file. The process need not exist.
std::optional<pid_t> read_pid_file(const std::string& path);

/// The PID file that a configuration of nginx or one of its includes names; else Debian's default.
std::string nginx_pid_file(const std::string& config);

/// The PID file that a configuration of Apache or one of its includes names; empty without one.
/// `env_files` lists shell files, separated by blanks. They are sourced, as the agent does, to get
/// the values of variables such as ${APACHE_PID_FILE}.
std::string apache_pid_file(const std::string& config, const std::string& env_files);

}  // namespace systole::executor::finder
