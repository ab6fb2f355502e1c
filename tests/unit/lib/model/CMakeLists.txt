systole_test(lib_model_test SOURCES holds_test.cc left_monitors_test.cc scalars_test.cc DEPS lib_model)
