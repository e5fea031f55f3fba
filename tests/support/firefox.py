"""One headless Firefox for the tests that also run there, driven over WebDriver BiDi on the loopback address."""

import asyncio
import base64
import json
import subprocess
import time
from contextlib import suppress
from itertools import count

from tornado.websocket import websocket_connect

from tests.support.browser import SETTLE, TIMEOUT_S, PageActions, select_visible

PREFERENCES = {
    # Firefox looks up no name and uses no proxy, so its own services cannot reach the network.
    "network.dns.disabled": True,
    "network.proxy.type": 0,
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    # Spare processes only cost time.
    "dom.ipc.processPrelaunch.enabled": False,
    "browser.newtabpage.enabled": False,
    "browser.startup.page": 0,
    "ui.systemUsesDarkTheme": 0,
}
KEYS = {
    "Tab": "\ue004",
    "Enter": "\ue006",
    "Escape": "\ue00c",
    "Delete": "\ue017",
    "ArrowLeft": "\ue012",
    "ArrowUp": "\ue013",
    "ArrowRight": "\ue014",
    "ArrowDown": "\ue015",
}
"""The code points by which WebDriver knows the keys that have no character."""
LOADED, LOGGED = "browsingContext.load", "log.entryAdded"
MAX_MESSAGE_BYTES = 1 << 28


class FirefoxReader(PageActions):
    """Uses a page as `Reader` does in Chromium, but always with scripts and in the light colour scheme."""

    def __init__(self, program, folder):
        self._folder, self._ids, self._events = folder, count(1), []
        self._loop, self._socket = asyncio.new_event_loop(), None
        profile = folder / "profile"
        profile.mkdir()
        lines = (f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in PREFERENCES.items())
        (profile / "user.js").write_text("".join(lines), encoding="utf-8")
        command = [program, "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port=0"]
        with (folder / "firefox.log").open("wb") as log:
            self._process = subprocess.Popen(
                ["env", f"HOME={folder}", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        try:
            self._connect(self._wait_for_port(profile / "WebDriverBiDiServer.json"))
        except BaseException:
            self.close()
            raise

    def _wait_for_port(self, file):
        """Return the port that Firefox has chosen, which it writes into its profile."""
        deadline = time.monotonic() + TIMEOUT_S
        while self._process.poll() is None and time.monotonic() < deadline:
            with suppress(FileNotFoundError, json.JSONDecodeError):
                return json.loads(file.read_text("utf-8"))["ws_port"]
            time.sleep(0.05)
        raise AssertionError(f"Firefox did not start, see {self._folder / 'firefox.log'}")

    def _connect(self, port):
        url = f"ws://127.0.0.1:{port}/session"
        self._socket = self._run(lambda: websocket_connect(url, max_message_size=MAX_MESSAGE_BYTES))
        self._call("session.new", capabilities={})
        self._call("session.subscribe", events=[LOADED, LOGGED])
        self._tab = self._call("browsingContext.create", type="tab")["context"]

    def open(self, page, *, size=(1400, 900), query=""):
        file = self._folder / f"{next(self._ids)}.html"
        file.write_text(page, encoding="utf-8")
        self._call("browsingContext.setViewport", context=self._tab, viewport={"width": size[0], "height": size[1]})
        self._call("browsingContext.navigate", context=self._tab, url=file.as_uri() + query, wait="complete")
        self.evaluate(SETTLE)

    def reload(self):
        self._call("browsingContext.reload", context=self._tab, wait="complete")
        self.evaluate(SETTLE)

    def follow(self, selector):
        """Click something that loads the page again, and wait for that."""
        old = len(self._events)
        self.evaluate(f"{select_visible(selector)}[0].click()")
        while all(event["method"] != LOADED for event in self._events[old:]):
            self._receive()
        self.evaluate(SETTLE)

    def evaluate(self, script):
        result = self._call("script.evaluate", expression=script, target={"context": self._tab}, awaitPromise=True)
        assert result["type"] == "success", result
        return _read_value(result["result"], {})

    def use_mouse(self, *points):
        """Press the button at the first point, and release it at the last."""
        first, *others = ({"type": "pointerMove", "x": round(x), "y": round(y)} for x, y in points)
        actions = [first, {"type": "pointerDown", "button": 0}, *others, {"type": "pointerUp", "button": 0}]
        self._perform({"type": "pointer", "id": "mouse", "actions": actions})

    def press(self, *keys):
        for key in keys:
            actions = [{"type": kind, "value": KEYS.get(key, key)} for kind in ("keyDown", "keyUp")]
            self._perform({"type": "key", "id": "keyboard", "actions": actions})

    def _perform(self, source):
        self._call("input.performActions", context=self._tab, actions=[source])
        self._call("input.releaseActions", context=self._tab)  # or the next click could count as a double click
        self.evaluate(SETTLE)

    def take_screenshot(self):
        return base64.b64decode(self._call("browsingContext.captureScreenshot", context=self._tab)["data"])

    def leave(self):
        """Forget the page and its draft, and return what it wrote to the console."""
        self.evaluate("location.protocol === 'file:' && localStorage.clear()")
        self._call("browsingContext.navigate", context=self._tab, url="about:blank", wait="complete")
        logged = [event["params"] for event in self._events if event["method"] == LOGGED]
        self._events = []
        for page in self._folder.glob("*.html"):
            page.unlink()
        return "\n".join(json.dumps(entry) for entry in logged if entry["source"].get("context") == self._tab)

    def close(self):
        if self._socket:
            self._loop.call_soon(self._socket.close)  # after `asyncio.run` in another test, the thread has no loop
            with suppress(TimeoutError):
                while self._run(self._socket.read_message) is not None:
                    pass
        self._loop.close()
        with self._process as process:
            process.terminate()
            with suppress(subprocess.TimeoutExpired):
                process.wait(timeout=10)
            process.kill()

    def _call(self, method, **params):
        number = next(self._ids)
        self._run(lambda: self._socket.write_message(json.dumps({"id": number, "method": method, "params": params})))
        while (message := self._receive()).get("id") != number:
            pass
        assert message["type"] == "success", (method, message)
        return message["result"]

    def _receive(self):
        text = self._run(self._socket.read_message)
        assert text is not None, f"Firefox has ended, see {self._folder / 'firefox.log'}"
        message = json.loads(text)
        if message["type"] == "event":
            self._events.append(message)
        return message

    def _run(self, start):
        """Wait for an operation of the WebSocket, which has to be started within the event loop."""

        async def wait():
            return await asyncio.wait_for(start(), TIMEOUT_S)

        return self._loop.run_until_complete(wait())


def _read_value(remote, known):
    """Convert a value of BiDi to plain data.  An array or object that occurs again has only its `internalId`."""
    if remote["type"] == "number" and isinstance(remote["value"], str):  # such as "-0" and "NaN"
        return float(remote["value"])
    if remote["type"] not in ("array", "object"):
        return remote.get("value")
    if "value" not in remote:
        return known.get(remote.get("internalId"), {})
    if remote["type"] == "array":
        value = [_read_value(item, known) for item in remote["value"]]
    else:
        value = {key: _read_value(item, known) for key, item in remote["value"]}
    if "internalId" in remote:
        known[remote["internalId"]] = value
    return value
