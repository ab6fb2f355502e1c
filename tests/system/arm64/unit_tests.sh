#!/bin/sh
# Builds the GoogleTest programs of tests/unit for arm64, and runs them. Runs in the root of the cross build: unit_tests.sh JOBS
# The folder above has keeper_launcher.c as a program for the host, which starts ../keeper.
set -eu

# With the options of the packages, the product comes from the compiler cache.
dpkg-buildpackage --host-arch arm64 --ignore-builtin-builddeps --rules-target=build >../build.log
cmake --build build/release --parallel "$1" --target tests/unit/all
mv build/release/bin/systole-agent-keeper ../keeper
cp ../keeper_launcher build/release/bin/systole-agent-keeper
# qemu-user turns a clone() with CLONE_VFORK into a fork(), so a child cannot tell its parent why execve() has failed.
GTEST_FILTER=-Child.IsAnError_WhenTheProgramDoesNotExist:Child.IsAnError_WhenTheFileIsNotExecutable
GTEST_FILTER=$GTEST_FILTER:Child.IsAnError_WhenTheEnvironmentIsTooLong:AgentRunnerTest.NamesAnAgentThatDoesNotExist
GTEST_FILTER=$GTEST_FILTER:Metadata.IsAnErrorThatNamesTheAgent_WhenItDoesNotExist
# For the same reason, a child may still have its parent's name when the parent goes on.
GTEST_FILTER=$GTEST_FILTER:ProcessGroup.NamesItsLiveMembers
# Of the netlink protocols that we use, qemu-user offers only the one for routing.
export GTEST_FILTER="$GTEST_FILTER:GenericNetlink.FindsAFamily"
# The default processor has pointer authentication, whose emulation slows each call of a function.
export QEMU_CPU=cortex-a72
# Emulated programs are about ten times as slow.
find build/release/tests -name CTestTestfile.cmake -exec sed -i -E 's/TIMEOUT "([0-9]+)"/TIMEOUT "\10"/' {} +
programs=$(find build/release/tests -maxdepth 1 -type f -executable -printf '%f|')
ctest --test-dir build/release --parallel "$1" --output-on-failure --no-tests=error --tests-regex "^(${programs%|})\$"
