# shellcheck shell=bash
# shellcheck disable=SC2154  # ./dev sets the variables.
# The stages of `./dev long`, in their order. Each builds what it needs, so that it can run alone. A function long_a_b is the stage
# a-b, and the comment behind its name is its description.

# shellcheck source=tests/harness/long/seeds.sh
. tests/harness/long/seeds.sh

list_stages() { sed -n 's/^long_\([a-z0-9_]*\)() { # \(.*\)$/\1\t\2/; T; y/_/-/; p' tests/harness/long/stages.sh; }

run_inside() {
    # Several stages test the same packages.
    # shellcheck disable=SC2034  # ./dev reads it.
    reuse_packages=1
    running_stage=$1
    local listed words
    listed=$(listed_seeds "$1")
    "long_${1//-/_}"
    # The stage has built the programs for these.
    while read -ra words; do
        [ ${#words[@]} = 0 ] || go_on replay_seed "${words[@]}"
    done <<<"$listed"
    [ -z "$failed_tests" ] || die "these tests have failed:$failed_tests"
}

# Runs a test whose failure fails the stage, but does not end it.
failed_tests=''
go_on() { "$@" || failed_tests+=$'\n'"    $*"; }

prepare_clusters() {
    verb_deps "${test_packages[@]}" debootstrap
    stage cluster_group_probe lib_cluster_corosync_test
}

# Runs the cluster tests that the default run skips, if grep with these arguments picks their names.
run_skipped_cluster_tests() {
    local names
    prepare_clusters
    names=$(env -u LAB_LONG -u LAB_ROOTS python3 -m tests.system.cluster.run --list-skipped | grep -E "$@")
    LAB_LONG=1 LAB_ROOTS=$PWD/build/roots unshare --mount --propagation private \
        xargs python3 -m tests.system.cluster.run --stage build/stage <<<"$names"
}

# CTest prints the output of a passed test only into its log, and that has the skips of its parts: BUILD OPTION...
run_ctest() {
    ctest --test-dir "build/$1" --output-on-failure "${@:2}"
    sed -n '/SKIPPED/p; s/^OK (skipped=/a test script has skipped tests: (/p' "build/$1/Testing/Temporary/LastTest.log"
}

long_default() { # ./dev test
    verb_test
}

long_demo() { # the demo, with its own build
    trap './dev demo stop' EXIT
    ./dev demo
}

long_lint() { # clang-tidy on all new files, and not only on the changed ones
    [ "$debian" = 12 ] || die "the lint needs the linters of Debian 12"
    verb_deps
    install_linters
    python3 -m tests.lint.new_code --all
}

long_unit() { # the unit tests with GCC; then the slow ones and those with the label release, with sanitizers
    verb_deps "${test_packages[@]}"
    build release
    run_ctest release -LE long -j "$jobs"
    # The two exceptions are the slowest, and run only with sanitizers.
    run_ctest release -L long -E '^crmd_(what_if_slices|migration_sequences)$' -j "$jobs"
    build debug
    run_ctest debug -L release -LE 'conformance|long' -j "$jobs"
    run_ctest debug -L long --no-tests=ignore
}

# The first seeds are known to pass, so a failure there is a regression. A fifth as many new ones look for unknown bugs.
simulate() {
    go_on build/release/bin/systole-sim --seeds "$1" "${@:2}"
    go_on try_new_seeds build/release/bin/systole-sim --first "$(first_seed)" --seeds $(($1 / 5)) "${@:2}"
}

long_simulation() { # 7,300 known and 1,460 new simulated clusters, with every quorum mode
    install_packages "${build_packages[@]}"
    build release systole-sim
    local mode
    simulate 1000
    for mode in 2:two-node 2:two-node-no-wait 2:device 3:weighted 3:lowered-votes 4:tie-breaker 4:last-man-standing; do
        say "${mode%:*} nodes with quorum mode ${mode#*:}"
        simulate 500 --nodes "${mode%:*}" --quorum "${mode#*:}"
    done
    say "splits of two nodes and slow fence devices"
    simulate 500 --splits
    simulate 500 --devices
    say "two nodes with a witness"
    simulate 300 --witness
    say "one constant fault"
    simulate 500 --constant-fault
    say "remote nodes"
    simulate 1000 --remotes 2
}

long_scheduler() { # the properties of 100,000 known and 100,000 new clusters, and all takeovers
    install_packages "${build_packages[@]}"
    build release policy_properties policy_takeovers
    go_on build/release/bin/policy_properties --clusters 100000
    # doc/internals/simulation.md derives the ceiling.
    go_on try_new_seeds build/release/bin/policy_properties --first "$(first_seed)" --clusters 100000 --ceiling 25
    build/release/bin/policy_takeovers
}

long_fuzz() { # each fuzzer for half a minute
    verb_fuzz 30
}

long_models() { # the models of the interlock and of the mirror, with Spin
    verb_models
}

long_mutants() { # planted bugs that the tests must find
    install_packages "${build_packages[@]}"
    python3 -m tests.simulation.mutants.run
}

long_cluster() { # the cluster tests that the default run skips, except those of the next two stages
    run_skipped_cluster_tests -v '^test_(recipes|rolling_upgrade)'
}

long_recipes() { # the recipes that need no kernel of their own
    run_skipped_cluster_tests '^test_recipes'
}

long_upgrade() { # rolling upgrades from release 0.6
    verb_upgrade
}

long_generated() { # imports beside keepalived on new generated set-ups
    prepare_clusters
    python3 -m unittest tests.system.generated.keepalived.test_excuses
    go_on try_new_seeds python3 -m tests.system.generated.run keepalived --stage build/stage --first "$(first_seed)" --seeds 30
}

long_packages_12() { # the packages on Debian 12
    verb_package --test --debian 12
}

long_packages_13() { # the packages on Debian 13
    verb_package --test --debian 13
}

long_clients_12() { # real clients, beside the Pacemaker of Debian 12
    verb_clients --debian 12
}

long_clients_13() { # the same on Debian 13, and our schemas judged by those of Pacemaker 3
    verb_clients --debian 13
    # The root with Debian's Pacemaker that the clients' test has made.
    local roots=$PWD/build/roots
    [ "$debian" = 13 ] || roots+=/trixie
    install_packages "${build_packages[@]}"
    build debug schema_oracle_test
    SYSTOLE_ORACLE_SCHEMAS=$roots/clients-debian/upper/usr/share/pacemaker build/debug/tests/schema_oracle_test
}

long_clients_testing() { # the same with the clients of Debian testing
    verb_clients --debian testing
}

long_build_testing() { # the product and its XML tests with the libraries of Debian testing
    install_packages ccache debootstrap python3
    local tree=build/testing/tree
    copy_sources $tree
    cp -a $tree/packaging/debian $tree/debian
    CCACHE_DIR=$(ccache -k cache_dir) python3 -m tests.system.package.build --debian testing --work build/roots --tree $tree sh -ec "
        g++ --version; pkg-config --modversion libxml-2.0
        cmake --preset demo -DSYSTOLE_COMMANDS= -DSYSTOLE_PROGRAMS=
        cmake --build build/demo -j $jobs --target product lib_xml_test lib_cib_test
        ctest --test-dir build/demo --output-on-failure -R '^lib_(xml_test|cib_test|cib_properties)'"
}

long_lab() { # machines with kernels of their own
    verb_lab
}

long_stock() { # the README's cluster on a stock Debian 13 in QEMU, with faults of nodes, networks and disks
    (verb_package --debian 13)
    install_packages debootstrap e2fsprogs iproute2 openssh-client python3 qemu-system-x86 qemu-utils
    python3 -m tests.system.stock.run --packages "$(package_folder 13)"
}

long_arm64() { # the unit tests under qemu-user, and the README's cluster with an arm64 node beside an amd64 one in QEMU
    (verb_package --debian 13 --arch arm64)
    local tree=build/arm64/tree
    copy_sources $tree
    cp -a $tree/packaging/debian $tree/debian
    cc -static -DKEEPER="\"$PWD/build/arm64/keeper\"" -o build/arm64/keeper_launcher tests/system/arm64/keeper_launcher.c
    CCACHE_DIR=$(ccache -k cache_dir) DEB_BUILD_OPTIONS="nocheck parallel=$jobs" \
        go_on in_cross_root 13 $tree --emulate sh tests/system/arm64/unit_tests.sh "$jobs"
    (verb_package --debian 13)
    install_packages debootstrap e2fsprogs iproute2 openssh-client python3 qemu-system-arm qemu-system-x86 qemu-utils
    python3 -m tests.system.arm64.run --amd64 "$(package_folder 13)" --arm64 "$(package_folder 13 arm64)"
}

long_witness() { # faults of a web server and of a mirror whose only fence device is a witness
    (verb_package)
    local days=(./dev bench days --packages build/package --device witness)
    go_on "${days[@]}" hang pulled-plug serving-cable one-returns witness no-fork starved-30 --runs 2 --jobs 4
    go_on "${days[@]}" below above --jobs 4
    "${days[@]}" mirror-pulled-plug mirror-split mirror-witness
}

long_standby() { # drift between the nodes of ten real services, its repair, and events that must raise no alarm
    (verb_package)
    ./dev bench standby --packages build/package
}

long_month() { # a month in the life of an office server with its recipes, and some of its steps on real mirrors
    (verb_package)
    go_on ./dev bench standby month --packages build/package
    ./dev bench standby month --packages build/package --mirror --steps deployment new-customer renewal major-upgrade
}

long_soak() { # the audits of the exerciser, and 50 of its steps on two nodes and on five
    go_on ./dev soak --self-test
    go_on try_new_seeds ./dev soak --seed "$(first_seed)" --steps 50
}

long_leaks() { # 100,000 operations in two hours, and a mirror beside them
    (verb_package)
    install_packages debootstrap e2fsprogs iproute2 nftables python3
    python3 -m tests.system.soak.leaks --mirror >build/long/leaks-mirror.log 2>&1 &
    local mirror=$!
    go_on ./dev soak leaks
    go_on wait "$mirror"
    cat build/long/leaks-mirror.log
}

long_year_ipmi() { # 50 faults and tasks on one cluster with IPMI
    (verb_package)
    go_on try_new_seeds ./dev soak year --packages build/package --device ipmi --seed "$(first_seed)"
}

long_year_witness() { # the same with a witness
    (verb_package)
    go_on try_new_seeds ./dev soak year --packages build/package --device witness --seed "$(first_seed)"
}

long_rpm() { # the RPMs, with rpmlint
    verb_rpm --quick
}
