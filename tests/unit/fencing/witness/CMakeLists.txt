# Some of its tests move the process into a new network namespace.
systole_test(fencing_witness_test
  SOURCES formats_test.cc guard_test.cc lease_test.cc leased_addresses_test.cc record_life_test.cc
          rights_test.cc scope_test.cc
  DEPS agents_guard
)
