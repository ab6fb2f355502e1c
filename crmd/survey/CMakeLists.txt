# The survey: what a node has, and what a service uses.
systole_core_library(crmd_survey_core
  SOURCES core/account_comparison.cc core/accounts.cc core/comparison.cc core/foreign_programs.cc core/host_named_data.cc
          core/hosts_file.cc core/memory.cc core/paths.cc core/profile.cc core/serving_node.cc core/unit.cc
  DEPS lib_base lib_model
)

# The units of the configuration, and their start conditions.
systole_library(crmd_survey_conditions
  SOURCES conditions/plan.cc conditions/unit_list.cc
  DEPS crmd_survey_core lib_cib lib_ocf
)

# What the commands need to ask for it.
systole_library(crmd_survey_request
  SOURCES configuration.cc request.cc
  DEPS agents_native_health_target crmd_survey_core lib_cib lib_netlink lib_ocf
)

systole_library(crmd_survey
  SOURCES node/answer.cc node/contents.cc node/disk.cc node/docker.cc node/file_collector.cc node/foreign_programs.cc
          node/host_name.cc node/launchers.cc node/libvirt.cc
          node/memory_store.cc node/owners.cc node/packages.cc node/processes.cc node/queries.cc node/serving_side.cc
          node/session_folders.cc node/standby_side.cc node/survey.cc
  DEPS agents_native_mirror_control crmd_survey_request lib_mounts lib_remote
)
