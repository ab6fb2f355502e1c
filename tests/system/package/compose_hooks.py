"""The hooks and providers of a Compose that is newer than Debian's. LAB_COMPOSE names its program."""

import os
import shutil

from tests.harness import rack
from tests.harness import root as roots
from tests.system.package import containers, scenarios
from tests.system.package.cluster_commands import expect_exit
from tests.system.package.containers import FILE, container
from tests.system.package.engines import write

COMPOSE = os.environ.get("LAB_COMPOSE")
PLUGIN = "/usr/local/lib/docker/cli-plugins/docker-compose"
AGENT = containers.AGENT.replace("20000", "120000")
PROJECT = """\
services:
  web:
    image: localhost/app
    command: /busybox sleep 6666
    stop_grace_period: 1s
    network_mode: none
    volumes: ["./www:/www"]
    depends_on: [database]
    healthcheck: {test: [CMD, /busybox, test, "!", -e, /dev/sick, -a, a, "=", a], interval: 1s, retries: 1}
    post_start:
      - command: /busybox sh -c 'echo "started $$WORD" >>log'
        working_dir: /www
        environment: {WORD: "for $$5"}
    pre_stop:
      - command: [/busybox, sh, -c, "echo stopping >>/www/log"]
      - command: /busybox false
  database:
    provider: {type: rented}
"""
STARTED, STOPPING = "started for $5", "stopping"


def prepare(root: roots.Root) -> None:
    """A provider is a program that reports its success."""
    containers.prepare(root)
    write(root, FILE, PROJECT)
    write(root, PLUGIN, "")
    shutil.copy(str(COMPOSE), root.file(PLUGIN))
    write(root, "/usr/bin/rented", """#!/bin/sh\necho '{"type": "info", "message": "ready"}'\n""")
    root.file("/usr/bin/rented").chmod(0o755)


def run_hooks(lab: scenarios.Lab) -> None:
    """Each start and stop of the container runs its hooks, and a hook that fails does not prevent the stop."""
    with rack.new_rack(lab, 1, containers.PACKAGES + (" docker-cli" if lab.debian != "12" else ""), prepare) as site:
        node, = site.nodes

        def expect_log(*lines: str) -> None:
            scenarios.expect(node.output("cat /srv/app/www/log; : >/srv/app/www/log").splitlines(), list(lines), "the hooks")

        monitor = f"OCF_RESKEY_CRM_meta_interval=10000 {AGENT} monitor"
        node.run("tar -C /bin -c busybox | docker import - localhost/app")
        expect_exit(node, f"{AGENT} start && {AGENT} monitor && {monitor}", 0)
        expect_log(STARTED)
        node.run(f"docker exec {container('web')} /busybox touch /dev/sick; until docker ps | grep unhealthy; do sleep 1; done")
        expect_exit(node, monitor, 0)
        expect_log(STOPPING, STARTED)
        expect_exit(node, f"docker kill {container('web')} && {monitor}", 0)
        expect_log(STARTED)
        expect_exit(node, f"{AGENT} stop", 0, "pre_stop")
        expect_log(STOPPING)
        expect_exit(node, f"{AGENT} start && mv {FILE} /srv && {AGENT} stop", 0)
        expect_exit(node, f"{AGENT} monitor", 7)


TESTS = {"compose-hooks": run_hooks} if COMPOSE else {}
