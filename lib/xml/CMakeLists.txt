systole_library(lib_xml
  SOURCES
    child_index.cc
    children.cc
    clean_text.cc
    document.cc
    element.cc
    library.cc
    name.cc
    repair.cc
    schema.cc
    write.cc
    xpath.cc
    xpath_work.cc
  DEPS lib_base
  SYSTEM PkgConfig::LIBXML2
)
