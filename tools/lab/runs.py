"""A run: the namespaces in which a cluster lives, and the way into it while it is held."""

import fcntl
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

from tools.lab.cluster import Cluster
from tools.lab.container import build_entry
from tools.lab.guest import agent
from tools.lab.guest.cluster import GuestCluster, check_setup
from tools.lab.guest.image import build_image
from tools.lab.machine import (
    HOME,
    LabError,
    call,
    find_cgroup,
    list_children,
    read_cpu_seconds,
    read_if_there,
    remove_cgroup,
)
from tools.lab.node import wait_until
from tools.lab.setup import Setup
from tools.lab.trees import build_tree

# The run is the first process of its pid namespace: when it ends, the kernel ends the nodes and frees the rest.
ISOLATE = ("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
END_WITH_PARENT = ("setpriv", "--pdeathsig", "KILL")
REQUESTS = ("status", "power-on", "reset", "plug", "restore-gateway", "restore-switch", "release")


def get_folder(name: str) -> Path:
    """Return the folder through which a run is reached."""
    return HOME / "runs" / name


def launch(name: str, setup: Setup, arguments: Sequence[str], grace_s: float = 0) -> int:
    """Build the missing trees, run `python -m tools.lab ARGUMENTS` in new namespaces, and return its exit status.

    At an interrupt, the run gets SIGTERM and `grace_s` to save its work. A second interrupt ends it at once.
    """
    if setup.kind == "guest":
        check_setup(setup)
        build_image()
    else:
        for suite in setup.list_suites():
            build_tree(suite)
    folder = get_folder(name)
    (folder / "work").mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"{name} is running already.") from None
        for number in (signal.SIGTERM, signal.SIGHUP):
            if signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, signal.default_int_handler)
        command = [*END_WITH_PARENT, *ISOLATE, sys.executable, "-m", "tools.lab", *arguments]
        process = subprocess.Popen(command, start_new_session=True)  # Ctrl-C must not reach the nodes
        try:
            (folder / "pid").write_text(str(process.pid))
            return process.wait()
        except KeyboardInterrupt:
            with suppress(ProcessLookupError, subprocess.TimeoutExpired):
                for pid in list_children(process.pid):
                    os.kill(pid, signal.SIGTERM)
                process.wait(grace_s)
            raise
        finally:
            process.kill()
            process.wait()
            print(f"The nodes took {read_cpu_seconds(find_cgroup(name)):.0f} s of CPU.", flush=True)
            remove_cgroup(find_cgroup(name))
            shutil.rmtree(folder)


def create_cluster(name: str, setup: Setup, out: Path) -> Cluster:
    """Make the machines of a run, inside its namespaces."""
    if os.getpid() != 1:
        raise LabError("A cluster is only made inside the namespaces of a run.")
    work = get_folder(name) / "work"
    for folder in (work, Path("/run/netns")):
        folder.mkdir(exist_ok=True)
        call("mount", "-t", "tmpfs", "lab", folder)
    out.mkdir(parents=True, exist_ok=True)
    cluster_class = GuestCluster if setup.kind == "guest" else Cluster
    return cluster_class(setup, work, find_cgroup(name), out)


def hold(name: str, cluster: Cluster, seconds: float, judge: Callable[[Sequence[str]], str] | None = None) -> None:
    """Keep the cluster alive and answer requests, until the time is over or it is released."""
    print(f"held for {seconds:.0f} s", flush=True)
    request, answer = get_folder(name) / "request", get_folder(name) / "answer"
    end = time.monotonic() + seconds
    while wait_until(request.exists, end - time.monotonic(), every_s=0.5):
        action, *names = request.read_text().splitlines()
        if action == "release":
            return
        try:
            request.write_text(judge(names) if judge and action == "judge" else answer_request(cluster, action, names))
        except LabError as error:
            request.write_text(str(error))
        request.rename(answer)


def answer_request(cluster: Cluster, action: str, names: Sequence[str]) -> str:
    """Do what cannot be done from inside a node, and return what is on and up."""
    if action not in REQUESTS:
        raise LabError("Only a play that has reached its end can be judged.")
    machines = {node.name: node for node in (*cluster.nodes, *cluster.hosts)}
    if unknown := set(names) - set(machines):
        raise LabError(f"There is no node {', '.join(sorted(unknown))}.")
    for node in map(machines.__getitem__, names):
        if action == "power-on":
            node.power_on()
        elif action == "reset":
            node.reset()
        elif action == "plug":
            for link in node.links:
                node.plug(link)
    if action == "restore-gateway":
        cluster.set_gateway(answers=True)
    elif action == "restore-switch":
        cluster.power_switch.set_reachable(reachable=True)
    states = [f"{node.name} is {'on' if node.pid else 'off'}" for node in machines.values()]
    clients = [client for client in cluster.clients.values() if not client.is_stopped]
    states += [f"{client.service} is {'up' if client.is_up else 'down'}" for client in clients]
    return "\n".join(states)


def find_run(name: str) -> tuple[Path, int]:
    """Return the folder and the first process of the run whose name begins so."""
    found = [
        (file.parent, pid)
        for file in get_folder("").glob("*/pid")
        if file.parent.name.startswith(name) and (outer := read_if_there(file))
        for pid in list_children(int(outer))
    ]
    if len(found) != 1:
        raise LabError(f"{name!r} begins the names of {len(found)} running clusters.")
    return found[0]


def send_request(name: str, words: Sequence[str], longest_s: float = 90) -> str:
    """Ask something of a held cluster, and return its answer."""
    folder, _ = find_run(name)
    (folder / "answer").unlink(missing_ok=True)
    (folder / "draft").write_text("\n".join(words))
    (folder / "draft").rename(folder / "request")
    if not wait_until(lambda: (folder / "answer").exists() or not folder.exists(), longest_s):
        (folder / "request").unlink(missing_ok=True)
        raise LabError(f"{folder.name} does not answer; its scenario is still running.")
    return read_if_there(folder / "answer") or f"{folder.name} has ended."


def run_on_node(name: str, node: str, command: str) -> int:
    """Run a shell command as root on a node of a running cluster, and return its exit status."""
    folder, pid = find_run(name)
    work = Path(f"/proc/{pid}/root{folder}", "work")
    pid_file = work / "nodes" / node / "pid"
    inner_pid = read_if_there(pid_file)
    if not inner_pid:
        raise LabError(f"{folder.name} has no node {node} that is on.")
    if (mailbox := agent.get_mailbox(work, node)).exists():
        done = agent.run_command(mailbox, command, lambda: read_if_there(pid_file) == inner_pid)
        print(done.stdout, end="")
        return done.returncode
    enter_run = ["nsenter", "--target", str(pid), "--mount", "--pid"]
    return subprocess.run([*enter_run, *build_entry(inner_pid, command)], check=False).returncode
