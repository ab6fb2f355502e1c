systole_test(agents_native_mirror_test
  SOURCES cluster_reader_test.cc drbd_state_test.cc repairs_test.cc storage_test.cc witness_test.cc window_rule_test.cc
          disk_choice_test.cc rollback_test.cc tunnel_file_test.cc private_text_test.cc
          resync_pace_test.cc tuning_test.cc upkeep_test.cc journal_mark_test.cc writes_test.cc
  DEPS agents_native_mirror_watcher
)
