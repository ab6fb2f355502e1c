#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"
#include "crmd/admin/machines/running_cluster.h"

/// The actions of `systole mirror`. Each returns the exit code.
namespace systole::crmd::mirror_command {

/// What an action that changes machines gets.
struct Invocation {
  std::string name;                ///< of the mirror
  std::vector<std::string> words;  ///< the arguments after the name
  xml::Element configuration;      ///< when the command began
  cli::Call& call;
  change::Application& application;
  machines::RunningCluster& cluster;
  machines::Runner& runner;
};

/// `name` is empty for all mirrors.
base::Result<int> show_status(cli::Call& call, const std::string& name);

base::Result<int> replace_copy(const Invocation& invocation);
base::Result<int> discard_changes(const Invocation& invocation);
base::Result<int> delete_mirror(const Invocation& invocation);
base::Result<int> choose_link(const Invocation& invocation);
base::Result<int> grow(const Invocation& invocation);
base::Result<int> verify(const Invocation& invocation);
base::Result<int> convert(const Invocation& invocation);

}  // namespace systole::crmd::mirror_command
