#!/bin/sh
# Builds the GoogleTest programs of tests/unit for arm64, and runs them. Runs in the root of the cross build: unit_tests.sh JOBS
set -eu

# With the options of the packages, the product comes from the compiler cache.
dpkg-buildpackage --host-arch arm64 --ignore-builtin-builddeps --rules-target=build >../build.log
cmake --build build/release --parallel "$1" --target tests/unit/all
# qemu-user turns a clone() with CLONE_VFORK into a fork(), so a child cannot tell its parent why execve() has failed.
export GTEST_FILTER=-Child.IsAnError_WhenTheProgramDoesNotExist:Child.IsAnError_WhenTheFileIsNotExecutable
GTEST_FILTER=$GTEST_FILTER:Child.IsAnError_WhenTheEnvironmentIsTooLong
programs=$(find build/release/tests -maxdepth 1 -type f -executable -printf '%f|')
ctest --test-dir build/release --parallel "$1" --output-on-failure --no-tests=error --tests-regex "^(${programs%|})\$"
