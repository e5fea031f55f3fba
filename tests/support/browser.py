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
    "--remote-debugging-pipe",
)
VIRTUAL_TIME_MS = 8000  # the timers of a page run this far, without waiting
TIMEOUT_S = 120


class Browser:
    """Loads each page in a new tab."""

    def __init__(self, program, folder):
        self._folder, self._ids, self._events, self._unread = folder, count(1), [], b""
        # Chromium reads commands from descriptor 3 and answers on 4.
        command = ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh", program, *OPTIONS]
        with (folder / "chromium.log").open("wb") as log:
            self._process = subprocess.Popen(
                [*command, f"--user-data-dir={folder / 'profile'}", "about:blank"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
            )

    def load(self, page, *, size=(1400, 3000), dark=False):
        """Return the document after its scripts ran, and what was written to the console, errors included."""
        file = self._folder / "report.html"
        file.write_text(page, encoding="utf-8")
        tab = self._call("Target.createTarget", url="about:blank")["targetId"]
        try:
            session = self._call("Target.attachToTarget", targetId=tab, flatten=True)["sessionId"]
            self._call("Runtime.enable", session)
            self._call("Log.enable", session)
            screen = {"width": size[0], "height": size[1], "deviceScaleFactor": 1, "mobile": False}
            self._call("Emulation.setDeviceMetricsOverride", session, **screen)
            scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
            self._call("Emulation.setEmulatedMedia", session, features=[scheme])
            self._call("Page.enable", session)
            self._events.clear()
            self._call("Emulation.setVirtualTimePolicy", session, policy="pause")
            self._call("Page.navigate", session, url=file.as_uri())
            policy = {"policy": "pauseIfNetworkFetchesPending", "budget": VIRTUAL_TIME_MS}
            self._call("Emulation.setVirtualTimePolicy", session, maxVirtualTimeTaskStarvationCount=9999, **policy)
            self._wait_for("Page.loadEventFired", "Emulation.virtualTimeBudgetExpired")
            dom = self._call("Runtime.evaluate", session, expression="document.documentElement.outerHTML")
            console = ("Log.entryAdded", "Runtime.consoleAPICalled", "Runtime.exceptionThrown")
            logged = [json.dumps(event["params"]) for event in self._events if event["method"] in console]
            return dom["result"]["value"], "\n".join(logged)
        finally:
            self._call("Target.closeTarget", targetId=tab)

    def close(self):
        """Let the browser end, as it does when its pipe is closed."""
        with self._process as process:
            with suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=10)
            process.kill()

    def _call(self, method, session=None, **params):
        number = next(self._ids)
        request = {"id": number, "method": method, "params": params} | ({"sessionId": session} if session else {})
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
