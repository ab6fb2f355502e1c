# shellcheck shell=bash
# Runs the stages of stages.sh for `./dev long`, and keeps the log and the result of each.

long_results=build/long

# Prints the lines of a log that report a skipped test and match no pattern of expected_skips.txt: LOG
unexpected_skips() {
    local marks="\.\.\. skipped ['\"]|^\[  SKIPPED \] .* \([0-9]+ ms\)|\*\*\*Skipped|^a test script has skipped|== SKIPPED"
    grep -aE "$marks" "$1" | grep -vEf <(grep -v '^#\|^$' tests/harness/long/expected_skips.txt) || true
}

run_stage() {
    local name=$1 log=$long_results/$1.log began=$SECONDS result=passed commit product skips
    product=$(product_checksum)
    commit=$(git describe --always --dirty --exclude='*' 2>/dev/null || echo unknown)
    say "stage $name, see $log"
    # This stays if the run is interrupted.
    echo "$commit 0 interrupted" >"$long_results/$name.result"
    # In a process of its own, because `set -e` has no effect on the left of ||.
    ./dev long --inside "$name" >"$log" 2>&1 || { result=failed; tail -n 20 "$log"; }
    skips=$(unexpected_skips "$log")
    # Other stages run these tests.
    [ "$name" != default ] || skips=$(grep -vE "skipped '(a long test|.*\./dev (test --long|upgrade)|it waits for|installs a)" <<<"$skips" || true)
    if [ -n "$skips" ]; then
        result=failed
        printf 'These tests were skipped unexpectedly:\n%s\n' "$skips" | tee -a "$log"
    fi
    echo "$commit $((SECONDS - began)) $result $product" >"$long_results/$name.result"
}

# A pass counts only for the product that the stage has tested.
has_passed() { grep -qsF " passed $(product_checksum)" "$long_results/$1.result"; }

print_summary() {
    local name commit seconds result
    printf '%-16s %-15s %8s  %s\n' stage commit time result
    for name; do
        commit=- seconds=0 result='not run'
        [ ! -f "$long_results/$name.result" ] || read -r commit seconds result _ <"$long_results/$name.result"
        [ "$result" != passed ] || has_passed "$name" || result='passed with another product'
        printf '%-16s %-15s %5d:%02d  %s\n' "$name" "$commit" $((seconds / 60)) $((seconds % 60)) "$result"
    done
}

# Fails unless each chosen stage has passed.
run_long_tests() {
    local all mode=run name
    mapfile -t all < <(list_stages | cut -f 1)
    case ${1:-} in
        --inside) run_inside "$2"; end_step; return ;;
        --list) list_stages | expand -t 17; return ;;
        --resume | --summary) mode=${1#--}; shift ;;
    esac
    for name; do
        [[ " ${all[*]} " == *" $name "* ]] || die "unknown stage or option '$name' of long: './dev long --list' shows the stages"
    done
    [ $# -gt 0 ] || set -- "${all[@]}"
    if [ "$mode" != summary ]; then
        need_root long
        mkdir -p "$long_results"
        # A stage that catches Ctrl-C would otherwise only count as failed.
        trap 'exit 130' INT TERM
        # Otherwise --resume would take the result of an earlier run for one of this run.
        if [ "$mode" = run ]; then for name; do rm -f "$long_results/$name.result"; done; fi
        # A whole run builds the packages anew, because the checksum does not cover the compiler and the libraries.
        if [ "$mode" = run ] && [ $# -eq ${#all[@]} ]; then rm -f build/package/{,*/}sources.sha256; fi
        for name; do has_passed "$name" || run_stage "$name"; done
        end_step
    fi
    print_summary "${all[@]}"
    for name; do has_passed "$name" || return 1; done
}
