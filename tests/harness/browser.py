"""Headless Chromium in the network namespace of a lab node, driven over the WebDriver protocol."""

import base64
import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

from tests.harness import lab as labs

WAIT_SECONDS = 60
CLONE_NEWNET = 0x40000000
FLAGS = ("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage",
         "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
# WebDriver's codes of the keys that have no character.
TAB, ENTER, ESCAPE, END, LEFT, RIGHT, DOWN = "\ue004", "\ue007", "\ue00c", "\ue010", "\ue012", "\ue014", "\ue015"
# Without a shared worker, the page opens the event stream itself.
STATUS_EDITOR = """delete window.SharedWorker;
const listen = EventSource.prototype.addEventListener;
EventSource.prototype.addEventListener = function (name, listener) {
  listen.call(this, name, name !== "status" ? listener : (event) => {
    const status = JSON.parse(event.data);
    EDIT;
    listener({ data: JSON.stringify(status) });
  });
};"""


@contextlib.contextmanager
def network_of(node: labs.Node) -> Iterator[None]:
    """The sockets and processes that this thread creates in the block belong to the node's network namespace."""
    def enter(descriptor: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(descriptor, CLONE_NEWNET) != 0:
            raise labs.LabError(f"setns: {os.strerror(ctypes.get_errno())}")

    with open("/proc/thread-self/ns/net", "rb") as home, open(f"/run/netns/{node.netns}", "rb") as away:
        enter(away.fileno())
        try:
            yield
        finally:
            enter(home.fileno())


class Browser:
    """One window. The node must stay on until the browser is closed."""

    def __init__(self, node: labs.Node) -> None:
        chromium, driver = shutil.which("chromium"), shutil.which("chromedriver")
        if not chromium or not driver:
            raise labs.LabError("browser tests need the packages chromium and chromium-driver")
        # Chromium aborts its requests when an address changes, as the link-local ones do for a second or two after a boot.
        labs.wait_until(lambda: not node.run("ip -6 -o address show tentative").stdout.strip(), WAIT_SECONDS,
                        "the node's addresses are settled")
        self.node = node
        self.path = "/session"
        self.home = pathlib.Path(tempfile.mkdtemp(prefix="systole-browser-"))
        log = self.home / "driver.log"
        with network_of(node), log.open("wb") as output:
            self.driver = subprocess.Popen(  # pylint: disable=consider-using-with
                [driver, "--port=0"], stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True,
                env={**os.environ, "HOME": str(self.home), "TMPDIR": str(self.home)})
        try:
            started = labs.wait_until(lambda: re.search(r"successfully on port (\d+)", log.read_text()), WAIT_SECONDS,
                                      lambda: f"chromedriver starts: {log.read_text()}")
            self.port = int(started[1])
            # Chromium refuses to start as root with its sandbox.
            flags = [*FLAGS, *(["--no-sandbox"] if os.geteuid() == 0 else [])]
            wanted = {"goog:chromeOptions": {"binary": chromium, "args": flags}, "goog:loggingPrefs": {"browser": "SEVERE"}}
            self.path += "/" + self.call("", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
            self.resize(1440, 900)
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Ends the driver and the browser, and removes their files."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.driver.pid, signal.SIGKILL)
        self.driver.wait()
        shutil.rmtree(self.home, ignore_errors=True)

    def call(self, command: str, body: dict[str, Any] | None = None) -> Any:
        """Sends a WebDriver command, with GET if it has no body, and returns its value."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=2 * WAIT_SECONDS)) as connection:
            with network_of(self.node):
                connection.connect()
            connection.request("GET" if body is None else "POST", self.path + command, None if body is None else json.dumps(body))
            response = connection.getresponse()
            value = json.load(response)["value"]
        if response.status != 200:
            raise labs.LabError(f"WebDriver {command}: {value['message']}")
        return value

    def open(self, url: str) -> None:
        """Loads a page."""
        self.call("/url", {"url": url})

    def edit_statuses(self, script: str) -> None:
        """Reloads the dashboard's page. From then on, `script` may change each `status` on its way from the server."""
        self.call("/goog/cdp/execute", {"cmd": "Page.addScriptToEvaluateOnNewDocument",
                                        "params": {"source": STATUS_EDITOR.replace("EDIT", script)}})
        self.call("/refresh", {})

    def resize(self, width: int, height: int) -> None:
        """Sets the size of the viewport, which may be smaller than a window can be."""
        metrics = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.call("/goog/cdp/execute", {"cmd": "Emulation.setDeviceMetricsOverride", "params": metrics})

    def run(self, script: str, *arguments: Any) -> Any:
        """Runs the body of a JavaScript function in the page and returns its result; a promise is awaited."""
        return self.call("/execute/sync", {"script": script, "args": arguments})

    def text(self, selector: str) -> str:
        """The text of the visible elements that match a CSS selector."""
        return str(self.run("return [...document.querySelectorAll(arguments[0])].filter((each) => each.checkVisibility())"
                            ".map((each) => each.innerText).join('\\n')", selector))

    def wait_for(self, selector: str, text: str) -> None:
        """Waits until a visible element that matches the selector contains the text."""
        labs.wait_until(lambda: text in self.text(selector), WAIT_SECONDS,
                        lambda: f"{selector} shows {text!r}; the page shows:\n{self.text('body')[:4000]}\n{self.errors()}", 0.1)

    def click(self, selector: str) -> None:
        """Clicks with the mouse at the centre of an element."""
        with self.pressing(selector):
            pass

    @contextlib.contextmanager
    def pressing(self, selector: str) -> Iterator[None]:
        """Holds the mouse button down at the centre of an element, and releases it at the same point after the block."""
        left, top = self.run(
            "const element = document.querySelector(arguments[0]); element.scrollIntoView({block: 'nearest'});"
            "const box = element.getBoundingClientRect(); return [box.x + box.width / 2, box.y + box.height / 2]", selector)
        steps = [{"type": "pointerMove", "x": int(left), "y": int(top)}, {"type": "pointerDown", "button": 0}]
        self.call("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": steps}]})
        yield
        steps = [{"type": "pointerUp", "button": 0}]
        self.call("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": steps}]})

    def press(self, keys: str) -> None:
        """Presses and releases each key."""
        steps = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.call("/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": steps}]})

    def errors(self) -> list[str]:
        """The errors in the console since the last call: exceptions, policy violations and failed requests."""
        return [entry["message"] for entry in self.call("/se/log", {"type": "browser"})]

    def screenshot(self, path: pathlib.Path) -> None:
        """Saves the viewport as a PNG file."""
        path.write_bytes(base64.b64decode(self.call("/screenshot")))

    def review(self, name: str) -> None:
        """Checks that the view fits a phone's width. If LAB_SCREENSHOTS names a folder, it gets pictures of both themes."""
        folder = os.environ.get("LAB_SCREENSHOTS")
        for width, height in ((400, 800), (1440, 900)):
            self.resize(width, height)
            drawn = "return new Promise((done) => requestAnimationFrame(() => done(document.documentElement.scrollWidth)))"
            if self.run(drawn) > width:
                raise labs.LabError(f"the view {name} is wider than {width} px")
            for theme in ("dark", "light") if folder else ():
                self.run("document.documentElement.dataset.theme = arguments[0]", theme)
                self.screenshot(pathlib.Path(str(folder)) / f"{name}-{width}-{theme}.png")
