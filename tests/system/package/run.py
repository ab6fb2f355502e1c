"""Installs the packages on a clean Debian: install, upgrade, remove, purge, and the switch from Pacemaker and back,
of a stopped node and of a running one under systemd. Then pcs and crmsh each make a cluster of such machines,
units of systemd run as resources, and our own commands set up clusters.

Usage: python3 -m tests.system.package.run --packages DIR --work DIR [--debian 12|13] [TEST...].
DIR of --packages has the .deb files; --work keeps the base system and
downloads between runs. Needs root and the mirror that apt on this machine uses.
The tests "upgrade", "upgrade-services", "upgrade-following" and "upgrade-secrets" exist if LAB_RELEASE_6_PACKAGES
names the folder with the packages of release 0.6. The test "compose-hooks" exists if LAB_COMPOSE names Compose 2.36 or later.
"""

import argparse
import pathlib
import sys
import time
import traceback

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.system.package import (bad_days, cluster_commands, containers, fence_devices, fence_levels, first_cluster, first_year,
                                  footprint, foreign_cluster, founding, guests, habits, leaks, live, manual, pair, playbook,
                                  reconfiguring, refusals, remote, scenarios, service_upgrade, service_values, services,
                                  streaming, units, witness)
from tests.system.package import apt_repository, compose_hooks, conditions, following, jobs, patient_checks, updates, written_data

TESTS = {**scenarios.TESTS, **footprint.TESTS, **apt_repository.TESTS,
         "live": live.live, "pair": pair.switch_pair, "pcs": founding.with_pcs,
         "crmsh": founding.with_crmsh, "units": units.units, "remote": remote.remote, "days": bad_days.survive,
         "first": first_cluster.follow_page, "setup": cluster_commands.set_up_cluster, "levels": fence_levels.fence_through_levels,
         "foreign": foreign_cluster.without_names, "foreign-sbd": foreign_cluster.beside_sbd,
         "shipped": services.shipped_units, "health": services.health_checks, "habits": habits.live_with_habits,
         "patience": patient_checks.recover_gently, "written": written_data.find_written_data, "jobs": jobs.follow_service,
         "tasks": first_year.tasks, "drills": first_year.drills, "streaming": streaming.switch_and_fail_over,
         "updates": updates.update_packages, "conditions": conditions.keep_conditions,
         "tutorial": first_cluster.follow_page_only, **fence_devices.TESTS,
         "reconfigure": reconfiguring.reconfigure, "witness": witness.live_with_witness,
         "values": service_values.keep_services_as_values, **service_upgrade.TESTS, **refusals.TESTS,
         "manual": manual.with_ipmi, "manual-witness": manual.with_witness,
         "containers": containers.run_projects, "guests": guests.run_guests, "ansible": playbook.follow_page,
         **leaks.TESTS, **following.TESTS, **compose_hooks.TESTS,
         "qdevice": cluster_commands.with_quorum_device, "sbd": cluster_commands.with_sbd_disk}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--packages", type=pathlib.Path, required=True)
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--debian", choices=["12", "13"], default=roots.host_debian(), help="default: this machine's release")
    parser.add_argument("tests", nargs="*", help="of: " + ", ".join(TESTS))
    arguments = parser.parse_args()
    roots.enter_mount_namespace()
    packages = sorted(arguments.packages.resolve().glob("systole*.deb"))
    if not packages:
        sys.exit(f"no packages in {arguments.packages}: ./dev package builds them")
    work = roots.work_folder(arguments.work.resolve(), arguments.debian)
    lab = scenarios.Lab(work, roots.make_base(work, arguments.debian), packages, arguments.debian)
    failed = 0
    for name in arguments.tests or TESTS:
        started = time.monotonic()
        try:
            TESTS[name](lab)
            word = "ok"
        except (labs.LabError, AssertionError, OSError) as error:
            failed += 1
            word = "FAILED"
            if isinstance(error, labs.LabError):
                print(error)
            else:
                traceback.print_exc()
        finally:
            lab.unmount()
        print(f"{name}: {word} ({time.monotonic() - started:.0f} s)", flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
