"""Run `python -m pcmklog` in processes that are forked from one that has loaded the package.

Each command still has a process, an environment, standard streams and an exit status of its own.  It only skips the
imports and the compilation of the catalogue, which are most of a small analysis.
"""

import atexit
import gc
import json
import os
import pty
import resource
import runpy
import signal
import socket
import subprocess
import sys
import tempfile
import termios
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from importlib import import_module
from pathlib import Path

from tests.support.analysis_log import log_analyses
from tests.support.paths import ROOT, SAMPLES

PRELOADED = ("status/pcs_status-2.1.txt", "bundles/corosync3-killed-and-fenced.tar.gz")
# Read while the interpreter starts or the package is loaded: a fork would not notice another value.
STARTUP_VARIABLES = ("PYTHON", "LC_", "LANG", "TZ", "XDG_CACHE_HOME")


def _startup_variables(environment):
    found = {name: value for name, value in environment.items() if name.startswith(STARTUP_VARIABLES)}
    if found.get("PYTHONPATH") == str(ROOT):  # the package that is loaded anyway
        del found["PYTHONPATH"]
    return found


class ForkServer:
    """The client side: starts the server and runs one command at a time in it."""

    def __init__(self, environment, analysis_log):
        self._variables = _startup_variables(environment)
        self._socket, theirs = socket.socketpair()
        with theirs:
            command = [sys.executable, "-m", __name__, str(theirs.fileno()), analysis_log]
            self._server = subprocess.Popen(
                command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, pass_fds=[theirs.fileno()]
            )
        self._replies = self._socket.makefile()

    def accepts(self, *, env=None, **options):
        """Return whether a fork behaves like a new interpreter under these options of `subprocess.run`."""
        same_start = _startup_variables(os.environ if env is None else env) == self._variables
        return same_start and options.keys() <= {"cwd", "input"}

    def run(self, arguments, *, timeout, env=None, cwd=".", input=None, max_file_bytes=None):  # noqa: A002
        """Run the command line like `subprocess.run(..., capture_output=True, encoding="utf-8")`."""
        (stdin, feed), (out, stdout), (err, stderr) = os.pipe(), os.pipe(), os.pipe()
        if input is None:  # what a child of pytest inherits
            os.close(stdin)
            stdin = os.open(os.devnull, os.O_RDONLY)
        pid = self._start(arguments, [stdin, stdout, stderr], env, cwd, max_file_bytes)
        with ThreadPoolExecutor(4) as pool:
            pool.submit(_write, feed, input or "")
            results = [pool.submit(self._reply), pool.submit(_read, out), pool.submit(_read, err)]
            try:
                if wait(results, timeout).not_done:
                    raise subprocess.TimeoutExpired(arguments, timeout)  # noqa: TRY301
            except BaseException:
                with suppress(ProcessLookupError):
                    os.killpg(pid, signal.SIGKILL)
                raise
        return subprocess.CompletedProcess(arguments, *(result.result() for result in results))

    def run_on_terminal(self, arguments, *, size, env):
        """Return what the command prints on a terminal of so many lines and columns."""
        assert self.accepts(env=env)
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(ours, size)
        self._start(arguments, [theirs, os.dup(theirs), os.dup(2)], env, ".")
        shown = b""
        with suppress(OSError):  # what Linux says at the end
            while part := os.read(ours, 65536):
                shown += part
        os.close(ours)
        self._reply()
        return shown.decode()

    def _start(self, arguments, streams, env, cwd, max_file_bytes=None):
        """Hand the standard streams over to a new process, and return its id."""
        environment = {name: os.fspath(value) for name, value in (os.environ if env is None else env).items()}
        request = json.dumps([arguments, environment, os.path.abspath(cwd), max_file_bytes])  # noqa: PTH100
        socket.send_fds(self._socket, [b"\0"], streams)
        self._socket.sendall(f"{request}\n".encode())
        for number in streams:
            os.close(number)
        return self._reply()

    def _reply(self):
        line = self._replies.readline()
        assert line, "the fork server has ended"
        return int(line)

    def close(self):
        """End the server, which sees the end of its socket."""
        self._replies.close()
        self._socket.close()
        self._server.wait()


def _write(number, text):
    with suppress(BrokenPipeError), os.fdopen(number, "w", encoding="utf-8") as stream:
        stream.write(text)


def _read(number):
    with os.fdopen(number, encoding="utf-8") as stream:
        return stream.read()


# ---------------------------------------------------------------------- the server

_exit_statuses = []  # that of the command, once a fork has run it


def _preload_typer():
    """Run a command that does nothing: typer loads its validators when it parses the first option."""

    def do_nothing(number: int = 0):
        pass

    app = import_module("typer").Typer()
    app.command()(do_nothing)
    app(["--number", "1"], standalone_mode=False)


def _preload_queries():
    """Save a database and ask it with redaction, which loads the fingerprints, the SQL views and the vocabulary."""
    functions, stand_ins = import_module("pcmklog.analyze"), import_module("pcmklog.privacy.standins").StandIns()
    with tempfile.TemporaryDirectory() as folder:
        database = Path(folder, "case.db")
        functions.analyze([SAMPLES / "rules/ORD101/bad"], jobs=1, database=database, redact=stand_ins)
        functions.timeline([database], import_module("pcmklog.timeline").Wanted())


def _preload():
    """Analyse samples, which loads the parsers, rules and views.  The commands themselves stay unloaded."""
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
    _preload_typer()
    for sample in PRELOADED:
        report = import_module("pcmklog.analyze").analyze([SAMPLES / sample], jobs=1)
    for view in ("html", "json", "md", "postmortem", "text"):
        import_module("pcmklog.report").render(report, view)
    _preload_queries()
    gc.collect()  # closes the databases, whose temporary folders all forks would share
    gc.freeze()
    tempfile.tempdir = None  # each command looks at its own TMPDIR


def _serve(connection):
    """Fork for each request.  Returns the request in the child, and None in the server when the client is gone."""
    while streams := socket.recv_fds(connection, 1, 3)[1]:
        with connection.makefile() as lines:
            request = json.loads(lines.readline())
        if (pid := os.fork()) == 0:
            os.setpgid(0, 0)
            connection.close()
            return streams, *request
        for number in streams:
            os.close(number)
        connection.sendall(b"%d\n" % pid)
        connection.sendall(b"%d\n" % os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
    return None


def _become_command(streams, arguments, environment, cwd, max_file_bytes):
    for target, name in enumerate(("stdin", "stdout", "stderr")):
        os.dup2(streams[target], target)
        os.close(streams[target])
        old = getattr(sys, name)
        buffering = 1 if name == "stderr" or os.isatty(target) else -1
        new = open(target, old.mode, buffering, old.encoding, old.errors, "\n", closefd=False)  # noqa: SIM115
        setattr(sys, name, new)
        setattr(sys, f"__{name}__", new)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(cwd)
    if max_file_bytes:
        sys.dont_write_bytecode = True  # the limit must not cut a file of the repository
        resource.setrlimit(resource.RLIMIT_FSIZE, (max_file_bytes, max_file_bytes))
    sys.argv[1:] = arguments
    try:
        runpy.run_module("pcmklog", run_name="__main__", alter_sys=True)
    except SystemExit as end:
        _exit_statuses.append(end.code or 0)
        raise


def _skip_teardown():
    """End a command after its other exit handlers: to free the server's objects, a fork has to copy their pages."""
    if _exit_statuses and isinstance(_exit_statuses[0], int):
        with suppress(OSError, ValueError):  # a stream that is broken or closed is left to the interpreter
            sys.stdout.flush()
            sys.stderr.flush()
            os._exit(_exit_statuses[0])


if __name__ == "__main__":
    atexit.register(_skip_teardown)  # the first to be registered is the last to run
    _preload()
    with log_analyses(Path(sys.argv[2])):
        if forked := _serve(socket.socket(fileno=int(sys.argv[1]))):
            _become_command(*forked)
