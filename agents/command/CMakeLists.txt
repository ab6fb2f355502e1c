# Agents that run commands from the configuration.
systole_library(agents_command SOURCES check_result.cc shell.cc state_file.cc DEPS agents_native_common lib_process_child lib_base)
systole_native_agent(agents_command_check AGENT check SOURCES check.cc DEPS agents_command)
systole_native_agent(agents_command_hooks AGENT hooks SOURCES hooks.cc vrrp_role.cc DEPS agents_command lib_netlink)
systole_native_agent(agents_command_route AGENT route SOURCES route.cc DEPS agents_command)
systole_native_agent(agents_command_script AGENT script SOURCES auto_status.cc script.cc DEPS agents_command lib_ocf_init_script)
