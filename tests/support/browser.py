"""One headless Chromium for all browser tests, driven over the DevTools protocol on a pair of pipes."""

from __future__ import annotations

import json
import os
import select
import subprocess
from contextlib import suppress
from itertools import count

OPTIONS = (
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-extensions",
    "--no-startup-window",
    "--remote-debugging-pipe",
)
VIRTUAL_TIME_MS = 8000  # the timers of a page run this far, without waiting
TIMEOUT_S = 120
CONSOLE_EVENTS = ("Log.entryAdded", "Runtime.consoleAPICalled", "Runtime.exceptionThrown")


class Browser:
    """Loads one page after the other in the same tab, for a new one costs more than most pages."""

    def __init__(self, program, folder):
        self._folder, self._ids, self._events, self._unread = folder, count(1), [], b""
        self._session = None
        # Chromium reads commands from descriptor 3 and answers on 4.
        command = ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh", program, *OPTIONS]
        with (folder / "chromium.log").open("wb") as log:
            self._process = subprocess.Popen(
                [*command, f"--user-data-dir={folder / 'profile'}"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
            )
        tab = self._call("Target.createTarget", url="about:blank")["targetId"]
        self._session = self._call("Target.attachToTarget", targetId=tab, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self._call(f"{domain}.enable")

    def load(self, page, *, size=(1400, 3000), dark=False, query=""):
        """Return the document after its scripts ran, and what was written to the console, errors included."""
        file = self._folder / f"{next(self._ids)}.html"
        file.write_text(page, encoding="utf-8")
        self._call(
            "Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1, mobile=False
        )
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self._call("Emulation.setEmulatedMedia", features=[scheme])
        self._call("Emulation.setVirtualTimePolicy", policy="pause")
        self._events.clear()
        self._call("Page.navigate", url=file.as_uri() + query)
        policy = {"policy": "pauseIfNetworkFetchesPending", "budget": VIRTUAL_TIME_MS}
        self._call("Emulation.setVirtualTimePolicy", maxVirtualTimeTaskStarvationCount=9999, **policy)
        self._wait_for("Page.loadEventFired", "Emulation.virtualTimeBudgetExpired")
        dom = self._call("Runtime.evaluate", expression="document.documentElement.outerHTML")
        file.unlink()
        logged = [json.dumps(event["params"]) for event in self._events if event["method"] in CONSOLE_EVENTS]
        return dom["result"]["value"], "\n".join(logged)

    def download(self, script):
        """Run a script in the loaded page as a user would, and return the text of the file that it saves."""
        self._call("Browser.setDownloadBehavior", behavior="allowAndName", downloadPath=str(self._folder))
        self._call("Emulation.setVirtualTimePolicy", policy="advance")
        result = self._call("Runtime.evaluate", expression=script, userGesture=True, awaitPromise=True)
        assert "exceptionDetails" not in result, result
        while not (done := [one["params"] for one in self._events if one["params"].get("state") == "completed"]):
            self._receive()
        self._call("Emulation.setVirtualTimePolicy", policy="pause")  # else its timers keep a core busy for good
        return (self._folder / done[0]["guid"]).read_text("utf-8")

    def close(self):
        """Let the browser end, as it does when its pipe is closed."""
        with self._process as process:
            with suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=10)
            process.kill()

    def _call(self, method, **params):
        number = next(self._ids)
        request = {"id": number, "method": method, "params": params}
        if self._session:
            request["sessionId"] = self._session
        self._process.stdin.write(json.dumps(request).encode() + b"\0")
        self._process.stdin.flush()
        while (message := self._receive()).get("id") != number:
            pass
        assert "error" not in message, (method, message["error"])
        return message["result"]

    def _wait_for(self, *methods):
        while not {event["method"] for event in self._events}.issuperset(methods):
            self._receive()

    def _receive(self):
        while b"\0" not in self._unread:
            assert select.select([self._process.stdout], [], [], TIMEOUT_S)[0], "Chromium does not answer"
            data = os.read(self._process.stdout.fileno(), 1 << 20)
            assert data, f"Chromium has ended, see {self._folder / 'chromium.log'}"
            self._unread += data
        raw, _, self._unread = self._unread.partition(b"\0")
        message = json.loads(raw)
        if "method" in message:
            self._events.append(message)
        return message
