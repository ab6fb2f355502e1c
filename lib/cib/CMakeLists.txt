# Where the grammars are at run time; PCMK_schema_directory overrides it.
set(SYSTOLE_SCHEMA_DIRECTORY "/usr/share/pacemaker" CACHE PATH "Folder of the installed schemas")

systole_library(lib_cib
  SOURCES
    access.cc
    apply_changes.cc
    attribute_sets.cc
    compare.cc
    digest.cc
    document.cc
    earlier_grammar.cc
    editor.cc
    empty.cc
    excerpt.cc
    fence_devices.cc
    group_mounts.cc
    services.cc
    merge.cc
    operations.cc
    patch_writer.cc
    patchset.cc
    patchset_text.cc
    query.cc
    request.cc
    schemas.cc
    sections.cc
    storage_notices.cc
    upgrade/language_2.cc
    upgrade/language_3.cc
    upgrade/language_4.cc
    upgrade/tree.cc
    upgrade/upgrade.cc
    version.cc
    upgrade/shared_parts.cc
    value_types.cc
    properties.cc
    transaction.cc
    usability.cc
    witness_scope.cc
    fencing_need.cc
  DEPS lib_base lib_model lib_xml
)
target_compile_definitions(lib_cib PRIVATE
  SYSTOLE_SCHEMA_DIRECTORY="${SYSTOLE_SCHEMA_DIRECTORY}")

# Files are kept apart from the document, which cores link.
systole_library(lib_cib_store
  SOURCES
    store/durable_file.cc
    store/store.cc
  DEPS lib_base lib_xml lib_cib lib_process
)
