"""Run Pacemaker's tools, pcs and crmsh on a CIB in a file.  No daemon is needed, and none is started."""

import os
import re
import shlex
import subprocess
from collections import Counter
from functools import cache, lru_cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from xml.etree.ElementTree import Element, ParseError, SubElement, fromstring, tostring

TOOLS = ("crm_simulate", "cibadmin", "crm_attribute", "crm_resource", "pcs", "crm")
MAX_TRANSITIONS = 6
TIMEOUT_S = 300
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
GONE_AFTER_RESTART = re.compile(
    r"(fail-count|last-failure|master)-.*|shutdown|terminate|standby|#.*(unfenced|digest).*"
)
PROMOTED = ("Promoted", "Master")


class ToolError(Exception):
    """A tool has refused a CIB or a command; the message is its output."""


class Settled(NamedTuple):
    """A cluster in which the scheduler has nothing more to do; `instances` counts by resource and role."""

    cib: str
    instances: Counter[tuple[str, str]]
    interrupted: frozenset[str] = frozenset()  # the primitives that were stopped or demoted on the way


def run_command(cib: str, line: str, *, force: bool = False) -> str:
    """Return the CIB after a printed command.  No shell is used, so the command can write no other file."""
    words, typed = shlex.split(re.sub(r"^CIB_file=\S+ ", "", line)), ""
    if words[0] == "printf":
        pipe = words.index("|")
        words, typed = words[pipe + 1 :], "".join(f"{word}\n" for word in words[2:pipe])
    tool, *arguments = words
    options = ["-f", "cib.xml"] if tool == "pcs" else []  # pcs does not pass CIB_file on
    done, changed = _run_on_file(cib, [tool, *options, *(["--force"] if force else []), *arguments], typed)
    if done.returncode:
        raise ToolError(done.stderr + done.stdout)
    return changed


def print_status(cib: str, *options: str) -> str:
    """Return what crm_mon prints of a CIB, with inactive resources, fail counts and attributes."""
    shown = ("--one-shot", "--inactive", "--failcounts", "--show-node-attributes")
    done, _ = _run_on_file(cib, ["crm_mon", *shown, *options])
    if done.returncode:
        raise ToolError(done.stderr + done.stdout)
    return done.stdout


def adapt_cib(cib: str, at: float | None = None) -> str:
    """Return a CIB in a form that the installed release reads, with its rules evaluated at the time `at`."""
    root, empty = _parse(cib), _make_empty_cib()
    if root.find("configuration") is None:
        raise ToolError("no configuration")
    root.set("crm_feature_set", empty.attrib["crm_feature_set"])
    if at is not None:
        root.attrib.setdefault("execution-date", str(int(at)))
    if root.find("status") is None:
        SubElement(root, "status")
    for state in root.iter("node_state"):  # newer releases write the time of the join, or 0
        for name, absent in (("in_ccm", "false"), ("crmd", "offline")):
            if state.get(name, "").isdigit():
                state.set(name, ONLINE[name] if int(state.attrib[name]) else absent)
    for schema in (empty.attrib["validate-with"], root.get("validate-with", "none"), "none"):
        root.set("validate-with", schema)
        if not _run_on_file(_write(root), ["cibadmin", "--query"])[0].returncode:
            break
    return _write(root)


@lru_cache(32)
def settle(cib: str) -> Settled:
    """Simulate transitions from the present state until they change nothing."""
    return _run_transitions(_parse(cib), None)


@lru_cache(32)
def start_all_nodes(cib: str) -> Settled:
    """Simulate a start of all nodes, outside maintenance mode.  Tickets and the attributes of agents stay.

    As with real agents, an instance has a promotion score only after it has started.
    """
    root = _parse(cib)
    root.set("have-quorum", "1")
    for pair in root.iterfind("configuration/crm_config//nvpair[@name='maintenance-mode']"):
        pair.set("value", "false")
    (status,) = root.findall("status")
    pairs = {state.get("uname"): [*state.iter("nvpair")] for state in status.findall("node_state")}
    status[:] = status.findall("tickets")
    for node in root.iterfind("configuration/nodes/node"):
        if node.get("type") not in ("remote", "ping"):
            state = SubElement(status, "node_state", ONLINE, id=node.attrib["id"], uname=node.get("uname", ""))
            for pair in pairs.get(node.get("uname"), ()):
                if not GONE_AFTER_RESTART.fullmatch(pair.attrib["name"]):
                    _add_attribute(state, pair.attrib["name"], pair.get("value", ""))
    return _run_transitions(root, promotion_score="100")


def has_status(cib: str) -> bool:
    return _parse(cib).find("status/node_state") is not None


def copy_status(cib: str, source: str) -> str:
    """Return a configuration with the status of another CIB, which has quorum."""
    root = _parse(cib)
    root.set("have-quorum", "1")
    root[:] = [*root.findall("configuration"), *_parse(source).findall("status")]
    return _write(root)


def has_same_content(cib: str, other: str) -> bool:
    """Return whether two CIBs differ only in their layout and version."""
    first, second = ([(part.tag, part.attrib) for part in _parse(text).iterfind(".//*")] for text in (cib, other))
    return first == second


def list_interrupted(cib: str, node: str) -> set[str]:
    """Return the primitives that the scheduler stops or demotes when an offline node joins."""
    done, _ = _run_on_file(
        cib, ["crm_simulate", "--xml-file=cib.xml", f"--node-up={node}", "--simulate", "--output-as=xml"]
    )
    if "<cluster_status" not in done.stdout:
        raise ToolError(done.stderr + done.stdout)
    return _list_stopped(_parse(done.stdout))


def _list_stopped(result: Element) -> set[str]:
    actions = result.findall("transition/rsc_action")
    return {action.attrib["resource"].partition(":")[0] for action in actions if action.get("op") in ("stop", "demote")}


def inject_failure(cib: str, operation: str, node: str, result: int) -> str:
    """Return a CIB in which an operation such as `db_monitor_10000` has failed, before the scheduler reacts."""
    words = ["crm_simulate", "--xml-file=cib.xml", f"--op-inject={operation}@{node}={result}", "--save-input=cib.xml"]
    done, changed = _run_on_file(cib, words)
    if done.returncode:
        raise ToolError(done.stderr + done.stdout)
    return changed


def _run_transitions(root: Element, promotion_score: str | None) -> Settled:
    for pair in root.iterfind("configuration/crm_config//nvpair"):  # the names of Pacemaker 3.0.2
        pair.set("name", re.sub("^fencing-", "stonith-", pair.get("name", "")))
    if root.get("validate-with") == _make_empty_cib().get("validate-with"):
        root.set("validate-with", "none")  # the tools have validated it, and crm_simulate is much faster without
    interrupted: set[str] = set()
    for _ in range(MAX_TRANSITIONS):
        done, cib = _run_on_file(_write(root), ["crm_simulate", "--xml-file=cib.xml", "--in-place", "--output-as=xml"])
        if "<cluster_status" not in done.stdout:
            raise ToolError(done.stderr + done.stdout)
        root, result = _parse(cib), _parse(done.stdout)
        status = [*result.findall("cluster_status"), *result.findall("revised_cluster_status")][-1]
        active = _list_active(status)
        interrupted |= _list_stopped(result)
        if promotion_score:
            _set_promotion_scores(root, status, promotion_score)
        if result.find("transition/rsc_action") is None:
            break
    instances = Counter((name, "started") for name, _ in active)
    promoted = Counter((name, "promoted") for name, role in active if role in PROMOTED)
    return Settled(cib, instances + promoted, frozenset(interrupted))


def _list_active(status: Element) -> list[tuple[str, str]]:
    """Return the name and role of each instance that runs and has not failed."""
    active = status.iterfind("resources//resource[@active='true'][@failed='false'][@orphaned='false']")
    return [(_name_primitive(instance), instance.attrib["role"]) for instance in active]


def _set_promotion_scores(root: Element, status: Element, score: str) -> None:
    states = {state.get("uname"): state for state in root.iter("node_state")}
    for path in ("clone[@multi_state='true']", "bundle"):
        for instance in status.iterfind(f"resources/{path}//resource"):
            for node in instance.findall("node"):
                if node.get("name") in states:
                    _add_attribute(states[node.get("name")], f"master-{_name_primitive(instance)}", score)


def _name_primitive(instance: Element) -> str:
    return instance.attrib["id"].partition(":")[0]


def _add_attribute(state: Element, name: str, value: str) -> None:
    node = state.attrib["id"]
    if (pairs := state.find("transient_attributes/instance_attributes")) is None:
        pairs = SubElement(SubElement(state, "transient_attributes", id=node), "instance_attributes", id=f"s-{node}")
    if all(pair.get("name") != name for pair in pairs):
        SubElement(pairs, "nvpair", id=f"s-{node}-{len(pairs)}", name=name, value=value)


@cache
def _make_empty_cib() -> Element:
    return _parse(_run_on_file("", ["cibadmin", "--empty"])[0].stdout)


def _run_on_file(cib: str, words: list[str], typed: str = "") -> tuple[subprocess.CompletedProcess[str], str]:
    """Run a tool in a folder of its own, and return its result and what it has left in the file."""
    with TemporaryDirectory() as folder:
        file = Path(folder, "cib.xml")
        file.write_text(cib, "utf-8")
        variables = dict.fromkeys(("HOME", "TMPDIR", "CIB_shadow_dir"), folder)
        variables |= {"CIB_file": str(file), "PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8"}
        if node := re.search(r'<node [^>]*uname="([^"]+)"', cib):  # crm_attribute has to believe that it is on a node
            variables["OCF_RESKEY_CRM_meta_on_node"] = node[1]
        done = subprocess.run(
            words,
            input=typed,
            env=variables,
            cwd=folder,
            text=True,
            capture_output=True,
            check=False,
            timeout=TIMEOUT_S,
        )
        return done, file.read_text("utf-8")


def _parse(xml: str) -> Element:
    try:
        return fromstring(xml)  # noqa: S314 - test data
    except ParseError as error:
        raise ToolError(str(error)) from error


def _write(root: Element) -> str:
    return tostring(root, encoding="unicode")
