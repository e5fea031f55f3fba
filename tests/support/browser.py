"""One headless Chromium for all browser tests, driven over the DevTools protocol on a pair of pipes."""

import base64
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
KEY_CODES = {"Enter": 13, "Tab": 9, "Escape": 27}
SETTLE = """(async () => {
  await window.report?.logReady;
  do await new Promise((done) => requestAnimationFrame(() => setTimeout(done, 20)));
  while (document.querySelector('[aria-busy=true]'));
})()"""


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
        file = self._prepare(page, size, dark=dark)
        self._call("Emulation.setVirtualTimePolicy", policy="pause")
        self._events.clear()
        self._call("Page.navigate", url=file.as_uri() + query)
        policy = {"policy": "pauseIfNetworkFetchesPending", "budget": VIRTUAL_TIME_MS}
        self._call("Emulation.setVirtualTimePolicy", maxVirtualTimeTaskStarvationCount=9999, **policy)
        self._wait_for("Page.loadEventFired", "Emulation.virtualTimeBudgetExpired")
        dom = self._call("Runtime.evaluate", expression="document.documentElement.outerHTML")
        file.unlink()
        return dom["result"]["value"], self.read_console()

    def read_console(self):
        return "\n".join(json.dumps(event["params"]) for event in self._events if event["method"] in CONSOLE_EVENTS)

    def _prepare(self, page, size, *, dark):
        file = self._folder / f"{next(self._ids)}.html"
        file.write_text(page, encoding="utf-8")
        self._call(
            "Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1, mobile=False
        )
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self._call("Emulation.setEmulatedMedia", features=[scheme])
        return file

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


class PageActions:
    """What a reader does in any browser, by way of the browser's own `evaluate` and `use_mouse`."""

    def go_back(self):
        self.evaluate("new Promise((done) => { addEventListener('popstate', () => done()); history.back(); })")
        self.evaluate(SETTLE)

    def read(self, selector):
        """Return the texts of the elements that are not hidden."""
        return self.evaluate(f"{select_visible(selector)}.map((one) => one.innerText ?? one.textContent)")

    def locate(self, selector, text="", *, scroll=False):
        """Return the box of the first such element with this text, in the window."""
        return self.evaluate(f"""{{
          const one = {select_visible(selector)}.find((one) => one.textContent.includes({json.dumps(text)}));
          if ({json.dumps(scroll)}) one.scrollIntoView({{ block: 'nearest' }});
          one.getClientRects()[0].toJSON(); }}""")

    def click(self, selector, text=""):
        box = self.locate(selector, text, scroll=True)
        self.use_mouse((box["x"] + box["width"] / 2, box["y"] + box["height"] / 2))

    def drag(self, selector, *shares):
        """Drag across an element, between shares of its width."""
        box = self.locate(selector, scroll=True)
        self.use_mouse(*((box["x"] + box["width"] * share, box["y"] + box["height"] / 2) for share in shares))

    def fill(self, selector, text):
        """Replace the text of a field, or choose an option."""
        self.evaluate(f"""{{
          const field = {select_visible(selector)}[0];
          field.focus();
          field.value = {json.dumps(text)};
          for (const name of ['input', 'change']) field.dispatchEvent(new Event(name, {{ bubbles: true }})); }}""")
        self.evaluate(SETTLE)


class Reader(Browser, PageActions):
    """Uses a page in real time, with the mouse and the keyboard.  After each action it waits for the page."""

    def open(self, page, *, size=(1400, 900), dark=False, query="", scripts=True):
        file = self._prepare(page, size, dark=dark)
        self._call("Emulation.setScriptExecutionDisabled", value=not scripts)
        self._call("Emulation.setFocusEmulationEnabled", enabled=True)
        self._navigate("Page.navigate", url=file.as_uri() + query)
        if scripts:
            self.evaluate(SETTLE)

    def reload(self):
        self._navigate("Page.reload")
        self.evaluate(SETTLE)

    def evaluate(self, script):
        result = self._call("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        assert "exceptionDetails" not in result, result
        return result["result"].get("value")

    def follow(self, selector):
        """Click something that loads the page again, and wait for that."""
        self._navigate("Runtime.evaluate", expression=f"{select_visible(selector)}[0].click()")
        self.evaluate(SETTLE)

    def allow_pasting(self):
        self._call("Browser.grantPermissions", permissions=["clipboardReadWrite", "clipboardSanitizedWrite"])

    def use_mouse(self, *points):
        """Press the button at the first point, and release it at the last."""
        self._call("Input.dispatchMouseEvent", type="mouseMoved", x=points[0][0], y=points[0][1])
        moves = [("mouseMoved", point) for point in points[1:]]
        for kind, (x, y) in [("mousePressed", points[0]), *moves, ("mouseReleased", points[-1])]:
            self._call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)
        self.evaluate(SETTLE)

    def press(self, *keys):
        for key in keys:
            for kind in ("keyDown", "keyUp"):
                self._call("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=KEY_CODES.get(key, 0))
            self.evaluate(SETTLE)

    def download(self, selector):
        """Click a button, and return the text of the file that it saves."""
        self._call("Browser.setDownloadBehavior", behavior="allowAndName", downloadPath=str(self._folder))
        old = len(self._events)
        self.click(selector)
        while not (done := [one["params"] for one in self._events[old:] if one["params"].get("state") == "completed"]):
            self._receive()
        return (self._folder / done[0]["guid"]).read_text("utf-8")

    def preview_print(self):
        self._call("Emulation.setEmulatedMedia", media="print")

    def take_screenshot(self):
        return base64.b64decode(self._call("Page.captureScreenshot")["data"])

    def _navigate(self, method, **params):
        self._events = [event for event in self._events if event["method"] in CONSOLE_EVENTS]
        self._call(method, **params)
        self._wait_for("Page.loadEventFired")

    def leave(self):
        """Forget the page and its draft, and return what it wrote to the console."""
        self.evaluate("location.protocol === 'file:' && localStorage.clear()")
        self._navigate("Page.navigate", url="about:blank")
        console, self._events = self.read_console(), []
        for page in self._folder.glob("*.html"):
            page.unlink()
        return console


def select_visible(selector):
    """Return the script that lists the visible elements of a selector."""
    return f"[...document.querySelectorAll({json.dumps(selector)})].filter((one) => one.checkVisibility())"
