"""Compose projects as services, with Debian's Docker."""

from tests.harness import rack, reader
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import engines, founding, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit, findings
from tests.system.package.engines import ADD, DISK, MOUNT, expect_on, write

PACKAGES = "docker.io docker-compose busybox-static procps"
SERVER, WORKER, BYSTANDER = "/busybox httpd", "/busybox sleep 8888", "/busybox sleep 7777"
PROJECT = """\
services:
  setup:
    image: localhost/app
    command: /busybox true
  worker:
    image: localhost/app
    command: /busybox sleep 8888
    stop_grace_period: 1s
    deploy: {restart_policy: {condition: any}}
  web:
    image: localhost/app
    command: /busybox httpd -f -h /www
    restart: unless-stopped
    stop_grace_period: 1s
    ports: ["8080:80"]
    volumes: ["./www:/www:ro"]
    depends_on: {setup: {condition: service_completed_successfully}}
    healthcheck: {test: [CMD, /busybox, test, "!", -e, /dev/sick], interval: 2s, retries: 2}
"""
SIDE_SERVICES = """\
  batch: {image: localhost/app, command: /busybox sh -c "echo >>/runs/log", restart: always, volumes: ["./runs:/runs"]}
  unstartable: {image: localhost/app, command: /absent, restart: always}
  optional: {image: localhost/app, command: /busybox sleep 5555, profiles: [extra], stop_grace_period: 1s}
  sick:
    image: localhost/app
    command: /busybox sleep 4444
    stop_grace_period: 1s
    healthcheck: {test: [CMD, /absent], interval: 1s, retries: 1}
  patient:
    image: localhost/app
    command: /busybox sleep 3333
    stop_grace_period: 1s
    ports: ["8081:80"]
    healthcheck: {test: [CMD, /busybox, "true"], interval: 5m}
"""
WITH_VOLUMES = """\
services:
  db:
    image: localhost/db
    command: /busybox sleep 2222
    stop_grace_period: 1s
    environment: {WORD: "${WORD:-usual}", PRICE: "$$5"}
    volumes: [rows:/rows, /anonymous, "${FILES:-./files}:/files"]
    healthcheck: {test: [CMD, /busybox, "true"], interval: 2s}
  front:
    image: localhost/app
    command: /busybox sleep 1111
    stop_grace_period: 1s
    depends_on: {db: {condition: service_healthy}}
  debug: {image: localhost/app, command: /busybox sleep 1234, stop_grace_period: 1s, profiles: [debug]}
volumes:
  rows: {}
"""
WIKI, DATABASE = "/srv/data/wiki/compose.yml", "/busybox sleep 2222"
PATHS = ("/rows/log", "/anonymous/log", "/declared/log")
FILE = "/srv/app/docker-compose.yml"
UP = "cd /srv/app && docker-compose up -d"
AGENT = f"OCF_RESKEY_file={FILE} OCF_RESKEY_CRM_meta_timeout=20000 /usr/lib/ocf/resource.d/systole/compose"


def container(service: str) -> str:
    """A shell expression for the running container of a service, whose name depends on the version of Compose."""
    return f"$(docker ps --quiet --filter label=com.docker.compose.service={service})"


def prepare(root: roots.Root) -> None:
    """The machines are on an overlay themselves, and may neither load modules nor lower an OOM score."""
    write(root, "/etc/docker/daemon.json", '{"storage-driver": "vfs", "live-restore": true}')
    for unit in ("docker", "containerd"):
        write(root, f"/etc/systemd/system/{unit}.service.d/10-test.conf", "[Service]\nExecStartPre=\nOOMScoreAdjust=0\n")
    write(root, FILE, PROJECT)
    write(root, "/srv/app/www/index.html", "local")


def without_engine(site: rack.Rack) -> None:
    """The agent sees and stops containers that have outlived Docker."""
    second = site.nodes[1]
    expect_exit(second, f"{AGENT} monitor", 7)
    expect_exit(second, f"{AGENT.replace('20000', '120000')} start && systemctl stop docker.socket docker && {AGENT} monitor", 0)
    second.run(f"kill -KILL {engines.processes(second, SERVER)[0]}")
    expect_exit(second, f"{AGENT} monitor", 1, "web", "has ended")
    expect_exit(second, f"mv /srv/app /srv/away && {AGENT} monitor", 1, "containers are running")
    expect_exit(second, f"{AGENT} stop", 0)
    expect_on(site, WORKER)
    expect_exit(second, f"{AGENT} monitor", 7)
    second.run("mv /srv/away /srv/app && systemctl start docker")


def objections(site: rack.Rack) -> None:
    """A refused command leaves the running project alone."""
    first = site.nodes[0]
    first.run(UP)
    for node in site.nodes:
        write(node.root, "/etc/systemd/system/app.service",
              "[Service]\nType=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/srv/app\n"
              "ExecStart=/usr/bin/docker-compose up -d\n")
        write(node.root, "/srv/db/compose.yml",
              "services: {db: {image: x, volumes: ['rows:/a', './logs:/b', '/etc/absent:/c:ro']}}\nvolumes: {rows: {}}")
        write(node.root, "/srv/bad/compose.yml", "services: [")
    expect_exit(first, f"{ADD} app --unit app", 3, "--compose")
    expect_exit(first, f"systemctl start app && {ADD} app --compose {FILE}", 3, "systemctl disable --now app.service")
    first.run("systemctl stop app && touch /srv/app/.env")
    expect_exit(first, f"{ADD} app --compose {FILE} --dry-run || true", 0, "node2 gets /srv/app/.env")
    site.nodes[1].run("echo A=1 >/srv/app/.env")
    expect_exit(first, f"{ADD} app --compose {FILE}", 3, "systole sync /srv/app/.env")
    first.run("systole sync /srv/app/.env --yes")
    expect_exit(first, f"{ADD} db --compose /srv/db/compose.yml", 3, "volume rows", "/srv/db/logs", "lacks /etc/absent")
    reader.type_example(first, "containers.md#objection", status=3)
    expect_exit(first, f"{ADD} bad --compose /srv/bad/compose.yml", 3, "failed")
    expect_exit(first, f"{ADD} none --compose /srv/none.yml", 3, "/srv/none.yml")
    expect_on(site, SERVER, 1)


def take_over(site: rack.Rack) -> None:
    """The project runs on both nodes at first."""
    first, second = site.nodes
    for node in site.nodes:
        node.run(UP)
    command = f"{ADD} app --address 192.0.2.100 --compose {FILE}"
    engines.fail_at_last_step(site, second, "compose", command)
    expect_on(site, SERVER, 1, 2)
    for node in site.nodes:
        node.run(f"docker inspect {container('web')} | grep unless-stopped")
    expect_exit(first, f"{command} && systole move app node1 {FORCED}", 0)
    server = engines.processes(first, SERVER)
    expect_exit(second, f"{command} --output-as=json", 0, '"unchanged"')
    scenarios.expect(engines.processes(first, SERVER), server, "the process after the same command")
    expect_on(site, SERVER, 1)
    scenarios.expect(site.hub.output("curl --silent http://192.0.2.100:8080/"), "local", "the page")
    scenarios.expect(findings(first), {"single-link:"}, "the findings")
    second.run("docker update --restart always $(docker ps --all --quiet)")
    expect_exit(first, command, 0, "Turning off the autostart")
    scenarios.expect(engines.processes(first, SERVER), server, "the process after the repair")


def expect_lone_restart(node: machines.Machine, pattern: str, other: str, fault: str) -> None:
    """After the fault, the one process is replaced, and the other one runs on."""
    before, untouched = engines.processes(node, pattern), engines.processes(node, other)
    node.run(fault)
    machines.wait_until(lambda: engines.processes(node, pattern) not in ([], before), 180, f"the restart after {fault}")
    scenarios.expect(engines.processes(node, other), untouched, f"the other process after {fault}")


def failures(site: rack.Rack) -> None:
    """A container is restarted alone, twice. The third failure of the server is one of the project, and the status names it."""
    first = site.nodes[0]
    expect_lone_restart(first, WORKER, SERVER, f"docker rm --force {container('worker')}")
    expect_lone_restart(first, SERVER, WORKER, f"docker kill {container('web')}")
    expect_lone_restart(first, SERVER, WORKER, f"docker exec {container('web')} /busybox touch /dev/sick")
    assert "Failed" not in first.output("crm_mon -1")
    worker = engines.processes(first, WORKER)
    first.run(f"docker kill {container('web')}")
    reader.await_example(first, "containers.md#failure")
    engines.settle(first)
    assert engines.processes(first, WORKER) not in ([], worker)
    first.run(f"systole cleanup {FORCED}")


def side_faults(site: rack.Rack) -> None:
    """No side container disturbs the server, however often it fails. The status reports the lasting fault."""
    first = site.nodes[0]
    write(first.root, "/srv/app/.env", "COMPOSE_PROFILES=extra\n")
    write(first.root, FILE, PROJECT + SIDE_SERVICES)
    first.run(f"systole restart app {FORCED}", check=False)
    server = engines.processes(first, SERVER)
    expect_lone_restart(first, "/busybox sleep 5555", SERVER, f"docker kill {container('optional')}")
    founding.expect_status(first, "DEGRADED.*(sick|unstartable)")
    runs = first.root.file("/srv/app/runs/log")
    machines.wait_until(lambda: len(runs.read_text()) > 4, 180, "the container that ends by design has run five times")
    scenarios.expect(engines.processes(first, SERVER), server, "the server beside the faulty containers")
    scenarios.expect(first.output("crm_failcount --resource app-compose --query --quiet"), "0", "the failures")

    write(first.root, FILE, PROJECT + "  typo: [")
    expect_exit(first, f"systole restart app {FORCED}", 3, "app-compose could not start again")
    expect_exit(site.nodes[1], f"systole restart app-compose {FORCED}", 3, "could not start again")
    scenarios.expect(engines.processes(first, SERVER), server, "the server after the refused restarts")
    write(first.root, "/srv/app/.env", "")
    write(first.root, FILE, PROJECT)
    expect_exit(first, f"rm -r /srv/app/runs && systole restart app {FORCED} && systole cleanup {FORCED}", 0)
    engines.settle(first)
    assert "DEGRADED" not in first.output("crm_mon -1")


def unmanaged(site: rack.Rack) -> None:
    """The monitor reports the stopped server, but does not start it."""
    first = site.nodes[0]
    first.run("crm_resource --resource app --meta --set-parameter is-managed --parameter-value false")
    first.run(f"docker kill {container('web')}")
    founding.expect_status(first, "has ended with status 137")
    expect_on(site, SERVER)
    first.run("crm_resource --resource app --meta --delete-parameter is-managed")
    engines.settle(first)
    first.run(f"systole cleanup {FORCED}")
    expect_on(site, SERVER, 1)


def housekeeping(site: rack.Rack) -> None:
    """A prune, a switched link and a renamed service with a fixed name do not disturb a project."""
    first = site.nodes[0]
    agent = AGENT.replace("20000", "120000").replace(FILE, "/srv/current/compose.yml")
    for release in ("old", "new"):
        write(first.root, f"/srv/{release}/.env", "COMPOSE_PROJECT_NAME=deployed\n")
        write(first.root, f"/srv/{release}/compose.yml", f"""services:
  once: {{image: localhost/app, command: /busybox true}}
  {release}: {{image: localhost/app, command: /busybox sleep 6666, container_name: fixed, stop_grace_period: 1s}}\n""")
    first.run("ln -s old /srv/current && cd /srv/old && docker-compose -f compose.yml up -d")
    first.run("docker wait $(docker ps --all --quiet --filter label=com.docker.compose.service=once)")
    expect_exit(first, f"{agent} monitor && docker container prune --force && {agent} monitor", 0)
    expect_exit(first, f"ln -sfn new /srv/current && {agent} monitor && {agent} stop", 0)
    expect_on(site, "/busybox sleep 6666")
    expect_exit(first, f"{agent} start && {agent} stop", 0)


def power(site: rack.Rack) -> None:
    """A manual `up` brings the restart policy back just before the power cut."""
    engines.cut_power(site, SERVER, BYSTANDER, f"{UP} && docker inspect {container('web')} | grep unless-stopped")
    engines.power_off(site, "app", SERVER, BYSTANDER)
    expect_exit(site.nodes[0], f"systole service remove app {FORCED}", 0)
    expect_on(site, SERVER)


def on_mount(site: rack.Rack) -> None:
    """Only the active node has the project's file and data."""
    first = site.nodes[0]
    write(first.root, f"{DISK}/shop/compose.yml", PROJECT.replace(":ro", ""))
    write(first.root, f"{DISK}/shop/www/index.html", "shared")
    expect_exit(first, f"{ADD} shop --address 192.0.2.100 {MOUNT} --compose /srv/data/shop/compose.yml", 0)
    expect_exit(first, f"systole move shop node2 {FORCED} && systole move shop node1 {FORCED}", 0)
    engines.cut_power(site, SERVER, BYSTANDER, "echo written >/srv/data/shop/www/index.html")
    scenarios.expect(site.hub.output("curl --silent http://192.0.2.100:8080/"), "written", "the page")
    scenarios.expect(findings(first), {"single-link:"}, "the findings")


def stored(node: machines.Machine, service: str, path: str) -> str:
    """A file in a container."""
    return node.output(f"docker exec {container(service)} /busybox cat {path}")


def store(node: machines.Machine, service: str, path: str, text: str) -> None:
    """Adds a line to a file in a container."""
    node.run(f"docker exec {container(service)} /busybox sh -c 'echo {text} >>{path}'")


def different_containers(site: rack.Rack) -> None:
    """The project was started with options that the cluster would not repeat."""
    first = site.nodes[0]
    expect_exit(first, f"systole service remove shop {FORCED} && mount --bind {DISK} /srv/data", 0)
    for node in site.nodes:
        node.run("tar -C /bin -c busybox | docker import --change 'VOLUME /declared' - localhost/db")
    write(first.root, f"{DISK}/wiki/compose.yml", WITH_VOLUMES)
    write(first.root, "/root/other.env", "FILES=./other\nWORD=other\n")
    compose = "cd /srv/data/wiki && docker-compose"
    first.run(f"{compose} --env-file /root/other.env --profile debug up -d")
    expect_exit(first, f"{ADD} wiki {MOUNT} --compose {WIKI}", 3, "/srv/data/wiki/other at /files", "another value for WORD",
                "COMPOSE_PROFILES")
    first.run(f"{compose} --profile debug down --volumes")


def volumes(site: rack.Rack) -> None:
    """Named and anonymous volumes follow the project with their data, also if its first start is on the other node."""
    first, second = site.nodes
    first.run("cd /srv/data/wiki && docker-compose up -d")
    for path in PATHS:
        store(first, "db", path, "old")
    expect_exit(first, f"{ADD} wiki {MOUNT} --compose {WIKI} --prefer node2", 0, "wiki_rows", "/declared in")
    expect_exit(first, f"systole service change wiki --prefer none {FORCED}", 0)
    for path in PATHS:
        store(second, "db", path, "new")
    # An update adds a volume, and the user's own commands see the same data as the cluster.
    updated = WITH_VOLUMES.replace("rows:/rows", "rows:/rows, later:/later") + "  later: {}\n"
    write(second.root, f"{DISK}/wiki/compose.yml", updated)
    expect_exit(second, f"systole restart wiki-compose {FORCED}", 0)
    store(second, "db", "/later/log", "new")
    second.run("systole maintenance on wiki --yes && cd /srv/data/wiki && docker-compose up -d --force-recreate")
    rows = second.output("docker run --rm -v wiki_rows:/rows localhost/app /busybox cat /rows/log")
    scenarios.expect(rows, "old\nnew", "the volume in another container")
    expect_exit(second, f"systole maintenance off wiki {FORCED} && systole move wiki node1 {FORCED}", 0)
    second.run("docker system prune --force --volumes")
    engines.cut_power(site, DATABASE, BYSTANDER, f"docker exec {container('db')} /busybox sh -c 'echo last >>/rows/log'")
    scenarios.expect([stored(second, "db", path) for path in (*PATHS, "/later/log")],
                     ["old\nnew\nlast", "old\nnew", "old\nnew", "new"], "the files in the volumes")


def volumes_of_release_5(site: rack.Rack) -> None:
    """A project without the parameter keeps its volumes on the node. Its first start with the parameter moves their data."""
    second = site.nodes[1]
    write(second.root, "/srv/early/compose.yml", """services:
  early: {image: localhost/db, command: /busybox sleep 99999, stop_grace_period: 1s, network_mode: none, volumes: ["rows:/rows"]}
volumes: {rows: {}}\n""")
    agent = AGENT.replace("20000", "300000").replace(FILE, "/srv/early/compose.yml")
    expect_exit(second, f"{agent} start && test ! -L /var/lib/docker/volumes/early_rows/_data", 0)
    paths = ("/rows/log", "/declared/log")
    for path in paths:
        store(second, "early", path, "local")
    expect_exit(second, f"{agent} stop && OCF_RESKEY_volumes=/srv/store {agent} start", 0)
    for path in paths:
        store(second, "early", path, "moved")
    scenarios.expect(second.output("cat /srv/store/*/log").split(), ["local", "moved"] * 2, "the files in the store")
    expect_exit(second, f"{agent} stop && cat /var/lib/docker/volumes/early_rows/_data.before-mirror/log", 0, "local")


def replaced_volume(site: rack.Rack) -> None:
    """After a manual `down` and `up`, the new anonymous volume has the current data. The named one has stayed on the disk."""
    second = site.nodes[1]
    agent = "OCF_RESKEY_volumes=/srv/store " + AGENT.replace("20000", "300000").replace(FILE, "/srv/early/compose.yml")
    expect_exit(second, f"{agent} start && cd /srv/early && docker-compose down && docker-compose up -d", 0)
    store(second, "early", "/declared/log", "newest")
    expect_exit(second, f"{agent} stop && {agent} start", 0)
    scenarios.expect([stored(second, "early", path) for path in ("/rows/log", "/declared/log")], ["local\nmoved", "newest"],
                     "the files in the volumes")
    expect_exit(second, f"{agent} stop && cat /srv/store/*declared/log /srv/store/*.replaced/log", 0, "newest\nlocal\nmoved")


def volume_of_a_manual_start(site: rack.Rack) -> None:
    """The monitor moves it to the disk, so it does not wait for the next restart."""
    second = site.nodes[1]
    agent = "OCF_RESKEY_volumes=/srv/store " + AGENT.replace("20000", "300000").replace(FILE, "/srv/early/compose.yml")
    expect_exit(second, f"{agent} start && cd /srv/early && docker-compose down && docker-compose up -d", 0)
    store(second, "early", "/declared/log", "manual")
    monitor = f"OCF_RESKEY_CRM_meta_interval=10000 {agent} monitor"
    expect_exit(second, f"{monitor} && cat /srv/store/*declared/log", 0, "newest")
    expect_exit(second, f"sleep 61 && {monitor}", 0)
    store(second, "early", "/declared/log", "later")
    scenarios.expect(second.output("cat /srv/store/*declared/log"), "manual\nlater", "the file in the store")
    expect_exit(second, f"{agent} stop", 0)


def other_files(site: rack.Rack) -> None:
    """The cluster runs the files that Compose reads in the directory, and compares those that they include."""
    first, second = site.nodes
    main = ("services:\n  mode: {image: localhost/app, command: /busybox sleep 9876, stop_grace_period: 1s, network_mode: none,\n"
            "         environment: {SIGN: '='}}\n")
    extra = "services:\n  mode:\n    env_file:\n      - ${VALUES:-conf/values}\n"
    cases = {"stem": {"docker-compose.override.yml": extra},
             "listed": {"live.yaml": extra, "compose.override.yaml": "services: {mode: {environment: {MODE: unused}}}",
                        ".env": "COMPOSE_FILE='compose.yaml:live.yaml'\n"},
             "second": {"base.yaml": extra, ".env": "COMPOSE_FILE=base.yaml:compose.yaml\n"}}
    for name, files in cases.items():
        for node in site.nodes:
            for path, text in {"compose.yaml": main, "conf/values": f"MODE={name}\n", **files}.items():
                write(node.root, f"/srv/{name}/{path}", text)
    expect_exit(first, f"{ADD} second --compose /srv/second/compose.yaml", 3, "does not read the same project")
    for name in ("stem", "listed"):
        expect_exit(first, f"{ADD} {name} --compose /srv/{name}/compose.yaml --prefer node1", 0)
        scenarios.expect(first.output(f"docker exec {container('mode')} /busybox sh -c 'echo $MODE'"), name, "the variable")
        write(second.root, f"/srv/{name}/conf/values", "MODE=other\n")
        write(second.root, f"/srv/{name}/compose.override.yml", "services: {}\n")
        assert {f"file-differs:/srv/{name}/{path}" for path in ("conf/values", "compose.override.yml")} <= findings(first)
        if name == "listed":
            second.run("rm /srv/listed/compose.override.yml && systole sync listed --yes")
            engines.await_standby(first, name, "ready")
            for node in site.nodes:
                write(node.root, "/srv/listed/.env", cases["second"][".env"])
            engines.await_standby(first, name, "unknown", "does not read the same project")
        expect_exit(first, f"systole service remove {name} {FORCED}", 0)
        # The nodes would go on reporting the differences in /srv.
        for node in site.nodes:
            node.run(f"rm -r /srv/{name}")


def hidden_programs(site: rack.Rack) -> None:
    """The observer cannot see what these units run, however they start it."""
    first = site.nodes[0]
    run = "/usr/bin/docker run --rm --init --network none --volume rows:/rows"
    script = "Type=oneshot\nRemainAfterExit=yes\nExecStart=/usr/local/bin/"
    units = {"direct": (f"ExecStart={run} localhost/app /busybox sleep 8765", "docker"),
             "wrapped": ("ExecStart=/usr/local/bin/wrapped", "docker"),
             "detached": (f"{script}detached\nExecStop=/usr/bin/docker stop detached", "docker"),
             "session": (f"{script}session", "a login session"),
             "parent": ("ExecStart=/usr/local/bin/parent", "a login session or another scope")}
    for node in site.nodes:
        write(node.root, "/usr/local/bin/wrapped", f"#!/bin/sh\nexec {run} localhost/app /busybox sleep 8765\n")
        write(node.root, "/usr/local/bin/detached", f"#!/bin/sh\n{run} -d --name detached localhost/app /busybox sleep 8765\n")
        write(node.root, "/usr/local/bin/session", "#!/bin/sh\nsu - root -c true\n")
        # The shell stays in the unit, and only its child leaves.
        write(node.root, "/usr/local/bin/parent", "#!/bin/sh\nsystemd-run --scope timeout 600 sleep 8765\nexit\n")
        for name, (settings, _) in units.items():
            write(node.root, f"/etc/systemd/system/{name}.service", f"[Service]\n{settings}\n")
        node.run("cd /usr/local/bin && chmod +x wrapped detached session parent && systemctl daemon-reload")
    for name in units:
        expect_exit(first, f"{ADD} {name} --unit {name}", 0, f"The standby of {name} stays unknown")
    for name, (_, launcher) in units.items():
        engines.await_standby(first, name, "unknown", f"through {launcher}")
        expect_exit(first, f"systole service remove {name} {FORCED}", 0)


def set_up(site: rack.Rack) -> None:
    """An image on each node, and a container that is not the cluster's."""
    for node in site.nodes:
        node.run("tar -C /bin -c busybox | docker import - localhost/app")
    site.nodes[0].run(f"docker run --detach --restart always --stop-signal KILL --init localhost/app {BYSTANDER}")
    engines.create_cluster(site)


def run_projects(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, PACKAGES + (" docker-cli" if lab.debian != "12" else ""), prepare) as site:
        for part in (set_up, without_engine, objections, take_over, failures, side_faults, unmanaged, housekeeping, power,
                     other_files, hidden_programs, on_mount, different_containers, volumes, volumes_of_release_5,
                     replaced_volume, volume_of_a_manual_start):
            part(site)
