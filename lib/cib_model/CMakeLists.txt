# CIB documents to the snapshots that plans are made from, and transition graphs to XML.
systole_library(lib_cib_model
  SOURCES
    constraints.cc
    graph_writer.cc
    histories.cc
    reader.cc
    references.cc
    resources.cc
    snapshot_reader.cc
    status.cc
    waits_reader.cc
    misread_values.cc
  DEPS lib_cib lib_xml lib_model lib_base
)
