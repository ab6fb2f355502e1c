# shellcheck shell=bash
# The seeds of the random stages. A seed that fails goes into a list, and its stage replays it from then on.

failed_seeds=tests/harness/long/failed_seeds.txt

# Each commit has seeds of its own. A repetition on the same commit meets the same failures, so it cannot pass by luck.
first_seed() { echo "${SYSTOLE_FIRST_SEED:-$((16#$(git rev-parse HEAD | cut -c 1-7)))}"; }

# Prints the commands that the list has for the stage $1.
listed_seeds() { sed -n "s/^$1 //p" "$failed_seeds"; }

# Runs a command with new seeds, and lists each command that it prints after "replay:". If it fails without printing one, as after
# a crash or a whole soak test, the list gets the command itself.
try_new_seeds() {
    local output status=0 replays command
    output=$(mktemp)
    (set -o pipefail; "$@" 2>&1 | tee "$output") || status=$?
    replays=$(sed -n 's/^ *replay: \(.*\) --verbose$/\1/p' "$output")
    rm "$output"
    [ -n "$replays" ] || [ "$status" = 0 ] || replays=$*
    while read -r command; do
        if [ -z "$command" ] || listed_seeds "${running_stage:?}" | grep -xF -- "$command" >/dev/null; then continue; fi
        echo "$running_stage $command" >>"$failed_seeds"
        echo "Added to $failed_seeds, which you must commit: $command"
    done <<<"$replays"
    return "$status"
}

# Runs one command of the list.
replay_seed() { PATH=$PWD/build/release/bin:$PATH "$@" </dev/null; }
