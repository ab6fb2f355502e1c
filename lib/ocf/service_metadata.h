#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/ocf/agent.h"

namespace systole::ocf {

/// Metadata of a unit of systemd, made of its unit file: agents of this standard say nothing
/// themselves.
std::string unit_metadata(std::string_view name, std::string_view unit_file);

/// Metadata of an init script, made of the header between BEGIN INIT INFO and END INIT INFO (LSB
/// Core, "Comment Conventions for Init Scripts").
std::string init_script_metadata(std::string_view name, std::string_view script);

/// Metadata of a service of standard lsb, systemd or service, read from where it is installed.
/// kNoSuchFile when it is not, but for standard systemd: a unit needs no file, or has it on other
/// nodes only, and the shells refuse an agent without metadata.
base::Result<std::string> service_metadata(const AgentName& agent, const AgentRoots& roots = {});

/// Names of the units that are installed and can be resources, sorted; services without their
/// suffix. Templates are among them ("getty@").
std::vector<std::string> list_units(const AgentRoots& roots = {});

}  // namespace systole::ocf
