# Services: their value, their resources, their file, and their work on machines.
# The shared library would load the node's C++ library beside the one in the program.
find_library(SYSTOLE_YAML_CPP libyaml-cpp.a REQUIRED)
file(GLOB kinds CONFIGURE_DEPENDS kinds/*.cc)
systole_library(crmd_admin_services
  SOURCES
    agent_text.cc
    candidates.cc
    claims.cc
    client_addresses.cc
    cluster_files.cc
    description.cc
    edit_review.cc
    engine.cc
    file_copies.cc
    first_copy.cc
    first_start.cc
    follower_request.cc
    job_copy.cc
    jobs.cc
    following.cc
    kinds.cc
    large_file.cc
    mirror_directories.cc
    metadata_cache.cc
    needed_files.cc
    node_work.cc
    optional_members.cc
    project_volumes.cc
    relations.cc
    renaming.cc
    restart_review.cc
    service.cc
    service_change.cc
    service_index.cc
    settings_copy.cc
    stopping.cc
    unit_takeover.cc
    unused_mount_points.cc
    way_back.cc
    wishes.cc
    witness_cover.cc
    words.cc
    writing.cc
    file/file_change.cc
    file/further_settings.cc
    file/object_settings.cc
    file/renamed_entries.cc
    file/services_file.cc
    file/yaml_tree.cc
    ${kinds}
    comparison.cc
    guest_definition.cc
    own_folders.cc
    standby_review.cc
  DEPS agents_native_health_target crmd_admin_mirrors crmd_observer_jobs_core crmd_survey_request
  SYSTEM ${SYSTOLE_YAML_CPP}
)
systole_sources_with_exceptions(file/yaml_tree.cc)
