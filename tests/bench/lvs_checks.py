"""Measures how soon a dead real server leaves the IPVS table: one of 500 dies while 20 others hang.

usage: python3 -m tests.bench.lvs_checks --stage DIR [--baseline DIR] [--runs N] [--no-ldirectord]

The director is a machine of the lab (user-mode Linux), and the real servers answer HTTP checks. Each victim stops answering just
after it has passed a check, which is the worst moment. Needs root.
The exit status is 1 for a regression.
"""

import argparse
import pathlib
import subprocess
import sys

from tests.bench import comparison
from tests.harness import lab as labs
from tests.harness.uml import image, machines

SERVICE = "192.0.2.1:80"
INTERVAL, TIMEOUT = 2, 1
# The interval and the timeout are nearly all of the time, so the usual margin would hide a slow checker.
MARGIN = 1.05
SERVERS = [f"10.100.{number // 250}.{number % 250 + 1}" for number in range(500)]
HANGING = SERVERS[12::25]
HEALTHY = [server for server in SERVERS if server not in HANGING]

# All real servers in one process. The watcher names a victim on port 81 and closes that connection when the victim has left the
# table, so that one clock measures both the death and the removal.
REAL_SERVERS = """\
import asyncio, sys, time
hanging, doomed = set(sys.argv[1:]), {}
async def serve(reader, writer):
    address = writer.get_extra_info("sockname")[0]
    try:
        await reader.readuntil(b"\\r\\n\\r\\n")
        if address in hanging:
            await reader.read()
        else:
            writer.write(b"HTTP/1.0 200 OK\\r\\nContent-Length: 2\\r\\n\\r\\nok")
            if address in doomed:
                hanging.add(address)
                doomed[address] = time.monotonic()
    except (OSError, EOFError):
        pass
    writer.close()
async def control(reader, writer):
    victim = (await reader.readline()).decode().strip()
    doomed[victim] = None
    await reader.read()
    died = doomed.pop(victim)
    print(time.monotonic() - died if died else "early", flush=True)
    writer.close()
async def main():
    await asyncio.start_server(control, "0.0.0.0", 81)
    server = await asyncio.start_server(serve, "0.0.0.0", 80, backlog=1024)
    print("ready", flush=True)
    await server.serve_forever()
asyncio.run(main())
"""
WATCHER = """\
#!/usr/bin/python3
import socket, sys, time
entry = socket.inet_aton(sys.argv[1]).hex().upper() + ":0050"
with socket.create_connection(("10.99.0.254", 81)) as control:
    control.sendall(sys.argv[1].encode() + b"\\n")
    while entry in open("/proc/net/ip_vs").read():
        time.sleep(0.01)
"""
LDIRECTORD = f"""\
checktimeout={TIMEOUT}
negotiatetimeout={TIMEOUT}
checkinterval={INTERVAL}
quiescent=no
virtual={SERVICE}
    service=http
    request="/"
    receive="ok"
    scheduler=wlc
    protocol=tcp
""" + "".join(f"    real={server}:80 gate\n" for server in SERVERS)
AGENT = ["env", f"OCF_RESKEY_service={SERVICE}", f"OCF_RESKEY_real_servers={' '.join(SERVERS)}", "OCF_RESKEY_check=http",
         "OCF_RESKEY_check_expect=ok", f"OCF_RESKEY_check_interval={INTERVAL}s", f"OCF_RESKEY_check_timeout={TIMEOUT}s",
         "/usr/lib/ocf/resource.d/systole/lvs"]


def measure(director, command, runs):
    """Starts the real servers and a director program, and returns the seconds from each death to the removal."""
    words = ["ip", "netns", "exec", director.lab.switch, sys.executable, "-c", REAL_SERVERS, *HANGING]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as servers:
        try:
            servers.stdout.readline()
            director.run(*command, timeout=900)
            labs.wait_until(lambda: director.run("cat", "/proc/net/ip_vs").stdout.count(" Route ") == len(HEALTHY), 900,
                            "the table has all healthy servers", 1)
            seconds = []
            for victim in HEALTHY[::len(HEALTHY) // runs][:runs]:
                director.run("/srv/watch", victim, timeout=900)
                answer = servers.stdout.readline().strip()
                if answer == "early":
                    raise labs.LabError(f"{victim} left the table while it was healthy; the machine is too busy")
                seconds.append(float(answer))
            return seconds
        finally:
            servers.kill()


def measure_stage(arguments, stage, with_ldirectord):
    """Boots a director with the installed tree `stage`. Returns the seconds of our agent, and those of ldirectord or None."""
    made = image.base(arguments.work.resolve())
    with machines.Machines(arguments.lab, made.kernel, made.disk, count=0, servers=1, stage=stage) as lab:
        director = lab.servers[0]
        director.install("watch", WATCHER)
        (director.directory / "srv/ldirectord.cf").write_text(LDIRECTORD)
        director.start()
        labs.run("ip", "-n", lab.switch, "route", "add", "local", "10.100.0.0/16", "dev", "lo")
        director.wait_for_boot()
        director.run("ip route add 10.100.0.0/16 via 10.99.0.254")
        ours = measure(director, [*AGENT, "start"], arguments.runs)
        director.run(*AGENT, "stop")
        if not with_ldirectord:
            return ours, None
        return ours, measure(director, ["ldirectord /srv/ldirectord.cf start >/dev/null 2>&1"], arguments.runs)


def main(argv=None):
    """Prints the figures and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--runs", type=int, default=5, choices=range(1, 51), metavar="N")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the machine's disk between runs")
    parser.add_argument("--lab", default="lvs-checks", help="name of the lab")
    parser.add_argument("--no-ldirectord", action="store_true", help="leave out ldirectord, which takes minutes")
    arguments = parser.parse_args(argv)
    print(f"one of {len(SERVERS)} real servers dies while {len(HANGING)} hang; interval {INTERVAL} s, timeout {TIMEOUT} s")
    ours, theirs = measure_stage(arguments, arguments.stage, not arguments.no_ldirectord)
    times = {comparison.SYSTOLE: ours, **({"ldirectord": theirs} if theirs else {})}
    worse = False
    if arguments.baseline:
        times[comparison.BASELINE], _ = measure_stage(arguments, arguments.baseline, False)
        worse = comparison.is_regression(ours, times[comparison.BASELINE], margin=MARGIN)
    return 0 if comparison.show("the server leaves the table", comparison.milliseconds(times), worse) else 1


if __name__ == "__main__":
    sys.exit(main())
