"""Runs `systole dashboard` on a lab node so that programs of the host can reach it."""

import http.client
import json
import pathlib
import socket
import subprocess
import tempfile
import urllib.parse

from tests.harness import lab as labs

# A socket stays in the network namespace in which it was created. The node gets it as sd_listen_fds(3) describes.
SCRIPT = 'echo $$; LISTEN_PID=$$ LISTEN_FDS=1 exec systole dashboard "$@" 3<&0 </dev/null'


class NodeDashboard:
    """A dashboard on a free port of the host's loopback address. It runs until `stop`, or until its node is off."""

    def __init__(self, node, *options, variables=(), port=0):
        """`variables` has NAME=VALUE for its environment. `port` is that of a dashboard that has stopped."""
        self.node = node
        with (socket.create_server(("127.0.0.1", port)) as listener,
              tempfile.NamedTemporaryFile(dir=node.directory, prefix="dashboard-", suffix=".log", delete=False) as log):
            self.log = pathlib.Path(log.name)
            self.process = subprocess.Popen(  # pylint: disable=consider-using-with
                node.command("env", *variables, "sh", "-c", SCRIPT, "sh", *options), stdin=listener, stdout=log, stderr=log,
                start_new_session=True)
        node.lab.children.append(self.process)
        self.url = labs.wait_until(self.printed_url, 30, lambda: f"the dashboard prints its URL: {self.output()}")
        self.pid = int(self.output().split()[0])
        parts = urllib.parse.urlsplit(self.url)
        self.port = parts.port
        self.token = parts.query.removeprefix("token=")

    def output(self):
        """What it has printed so far, after a line with its process id."""
        return self.log.read_text(encoding="utf-8")

    def printed_url(self):
        """None until the server is ready; LabError if it has ended."""
        if self.process.poll() is not None:
            raise labs.LabError(f"the dashboard ended with {self.process.returncode}: {self.output()}")
        return next((line for line in self.output().splitlines() if line.startswith("http")), None)

    def get(self, path):
        """The JSON that the server answers with, whatever the HTTP status."""
        return json.loads(self.read(path))

    def read(self, path):
        """The body of the answer, whatever the HTTP status."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        try:
            connection.request("GET", path, headers={"Authorization": f"Bearer {self.token}"})
            return connection.getresponse().read()
        finally:
            connection.close()

    def stop(self):
        """Sends SIGTERM, and returns the exit status."""
        if self.process.poll() is None:
            self.node.run(f"kill {self.pid}")
        return self.process.wait(30)
