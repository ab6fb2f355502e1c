# ocf:systole:url and ocf:systole:reach, for `systole service add --check` and `--needs`.

# `systole` uses this library, so it must not need libcurl.
systole_library(agents_native_health_target SOURCES target.cc DEPS lib_netlink)

systole_library(agents_native_health
  SOURCES accept_queue.cc activity.cc attempt.cc cluster_memory.cc course.cc echo.cc
  DEPS agents_command agents_native_health_target agents_native_lvs_checks agents_native_ping
)
systole_native_agent(agents_native_reach AGENT reach SOURCES reach.cc DEPS agents_native_health)
systole_native_agent(agents_native_url AGENT url SOURCES url.cc DEPS agents_native_health)
