"""Write what each agent of Debian declares to `pcmklog/parsers/software/declared/`: `python -m tools.agent_table`.

It needs root and the programs of the lab.  See docs/contribute/agent-table.md.
"""

import ast
import gzip
import json
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple
from xml.etree import ElementTree as ET

from pcmklog.parsers.cib.values import STARTED, parse_duration_ms, parse_role
from tools.lab.machine import PATH, LabError, call, check_machine
from tools.lab.trees import build_tree, find_mirror, get_tree

TABLE = Path(__file__).parent.parent / "pcmklog/parsers/software/declared"
SUITE = "trixie"
PACKAGES = (
    "resource-agents", "pacemaker", "pacemaker-resource-agents", "resource-agents-paf", "drbd-utils", "fence-virt",
)  # fmt: skip
FENCE_PACKAGES = "fence-agents"  # all that begin so
LIBRARIES = ("pexpect", "pycurl", "requests", "socks", "suds", "xmlschema", "yaml")  # that fence agents import
AGENT_FILE = re.compile(r"usr/lib/ocf/resource\.d/(?P<provider>\w+)/\w[^/]*|usr/sbin/fence_\w+")
NO_AGENTS = ("fence_ack_manual", "fence_legacy", "fence_virtd", "drbd.shellfuncs.sh")
CLOUD_NAME = re.compile(
    r"(?:fence_)?(?:aliyun|aws|azure|gcp|gce|ibm|powervs|oci|osc|openstack|nova|compute|evacuate|ironic|kubevirt|ovh"
    r"|nutanix|skalar|\w*cloud)",
    re.IGNORECASE,
)
CLOUD_TEXT = re.compile(r"169\.254\.169\.254|100\.100\.100\.200|metadata\.google|\bboto3\b|googleapiclient")
"""Shows a cloud's agent whose name is new to us."""
MARK = "pcmklog-mark"  # the name of the host and of the resource, to find the defaults that depend on them
NO_FACT = re.compile(
    rf"{MARK}|[$`\n]|^/(?:home|root)\b|://|^[\w.-]+\.(?:com|net|org)$|[A-Za-z]{{2}} [A-Za-z]+ [A-Za-z]"
)
"""A default that depends on the machine, names a host, or is prose."""
NOT_OF_THE_CLUSTER = ("meta-data", "metadata", "methods", "usage", "help", "manpage")
NAMESPACES = ("--net", "--mount", "--pid", "--uts", "--ipc")
SANDBOX = """set -e
mount -t overlay overlay -o "lowerdir=$1/layer:$2,upperdir=$1/upper,workdir=$1/work" "$1/root"
mount -t proc proc "$1/root/proc"
mount -t tmpfs tmpfs "$1/root/dev"
mknod -m 666 "$1/root/dev/null" c 1 3
mknod -m 666 "$1/root/dev/urandom" c 1 9
hostname "$3"
exec chroot "$1/root" sh /ask.sh
"""

Table = dict[str, Any]


class Agent(NamedTuple):
    """A file of a package; `folder` is its provider, or `stonith`."""

    folder: str
    path: str
    release: str

    @property
    def name(self) -> str:
        return self.path.rpartition("/")[2]


# ---------------------------------------------------------------------- packages


def download_packages(work: Path, tree: Path) -> None:
    """Put the agents' packages into `agents`, and the libraries that the tree lacks into `cache/archives`."""
    for folder in ("state/lists/partial", "cache/archives/partial", "agents", "none"):
        (work / folder).mkdir(parents=True)
    work.chmod(0o755)  # apt reads the keys as a user of its own
    keys = shutil.copy(tree / "usr/share/keyrings/debian-archive-keyring.gpg", work)
    (work / "sources.list").write_text(f"deb [signed-by={keys}] {find_mirror()} {SUITE} main\n")
    settings = {
        "Dir::State": work / "state",
        "Dir::State::status": tree / "var/lib/dpkg/status",
        "Dir::Cache": work / "cache",
        "Dir::Etc::SourceList": work / "sources.list",
        "Dir::Etc::SourceParts": work / "none",
        "Acquire::Check-Valid-Until": "false",
        "APT::Install-Recommends": "false",
    }
    options = [f"-o{name}={value}" for name, value in settings.items()]
    call("apt-get", *options, "update")
    fencing = call("apt-cache", *options, "pkgnames", FENCE_PACKAGES).split()
    call("env", "-C", work / "agents", "apt-get", *options, "download", *PACKAGES, *fencing)
    libraries = [f"python3-{name}" for name in LIBRARIES]
    call("apt-get", *options, "install", "--download-only", "--yes", *libraries, "libnss3")


def unpack_packages(work: Path) -> list[Agent]:
    """Unpack all packages into `layer`, which runs none of their scripts, and return the agents."""
    for package in (work / "cache/archives").glob("*.deb"):
        call("dpkg-deb", "--extract", package, work / "layer")
    agents: list[Agent] = []
    for package in sorted((work / "agents").glob("*.deb")):
        name, version = call("dpkg-deb", "--show", package).split()
        release = f"{FENCE_PACKAGES if name.startswith(FENCE_PACKAGES) else name} {strip_packaging(version)}"
        paths = call("dpkg-deb", "--vextract", package, work / "layer").splitlines()
        matches = (AGENT_FILE.fullmatch(path.removeprefix("./")) for path in paths)
        agents += (Agent(found["provider"] or "stonith", found[0], release) for found in matches if found)
    return [one for one in agents if one.name not in NO_AGENTS]


def strip_packaging(version: str) -> str:
    """Return the authors' part of a Debian version."""
    return version.rpartition(":")[2].rpartition("-")[0]


# ---------------------------------------------------------------------- agents that are run


def is_of_cloud(file: Path) -> bool:
    """Return whether an agent must only be read: by its name, by that of its link's target, or by its text."""
    if any(CLOUD_NAME.match(one.name) for one in (file, file.resolve())):
        return True
    return CLOUD_TEXT.search(file.read_text(errors="replace")) is not None


def ask_agents(work: Path, tree: Path, agents: Sequence[Agent]) -> None:
    """Have agents write their meta-data to `upper/answers`, over the tree and in namespaces without a network."""
    for folder in ("upper/answers", "work", "root"):
        (work / folder).mkdir(parents=True)
    lines = []
    for one in agents:
        action = "-o metadata" if one.folder == "stonith" else "meta-data"
        answer = f"/answers/{one.folder}-{one.name}"
        lines.append(f"OCF_RESOURCE_TYPE={one.name} timeout 30 /{one.path} {action} >{answer} 2>{answer}.err\n")
    (work / "upper/ask.sh").write_text("".join(lines) + "true\n")
    names = dict.fromkeys(("OCF_RESOURCE_INSTANCE", "HOSTNAME"), MARK)
    subprocess.run(
        ["unshare", *NAMESPACES, "--fork", "sh", "-c", SANDBOX, "sh", work, tree, MARK],
        env={"PATH": PATH, "OCF_ROOT": "/usr/lib/ocf", "LC_ALL": "C.UTF-8", **names},
        stdin=subprocess.DEVNULL,
        check=True,
    )


def parse_meta_data(text: str) -> Table:
    """Return the parameters and actions in meta-data, or in a script that holds it.

    Descriptions are cut out first: they are not wanted, and not always well-formed.
    """
    text = re.sub(r"(?s)<(longdesc|shortdesc)\b[^>]*(?<!/)>.*?</\1>|<!--.*?-->", "", text)
    parameters = {}
    for part in re.findall(r"(?s)<parameter\s[^>]*/>|<parameter\s.*?</parameter>", text):
        element = _parse_element(part)
        content = next(element.iter("content"), ET.Element("content"))
        parameters[element.attrib["name"]] = describe_parameter(
            required=element.get("required") in ("1", "true"),
            type=content.get("type"),
            default=content.get("default"),
            deprecated=element.get("deprecated") == "1" or element.find("deprecated") is not None,
            obsoletes=element.get("obsoletes"),
            values=[option.get("value") for option in content.iter("option")],
        )
    return make_table(parameters, [_parse_element(part).attrib for part in re.findall(r"<action\s[^>]*/>", text)])


def _parse_element(text: str) -> ET.Element:
    return ET.fromstring(re.sub(r"&(?!#?\w+;)", "&amp;", text))  # noqa: S314 - from Debian's signed packages


def describe_parameter(**facts: Any) -> Table:
    """Return the facts that are not the usual ones.  A parameter whose default is left out is not required."""
    if NO_FACT.search(facts.get("default") or ""):
        facts |= {"default": "", "required": False}
    return {key: value for key, value in facts.items() if value and (key, value) != ("type", "string")}


def make_table(parameters: Table, actions: Sequence[Mapping[str, Any]]) -> Table:
    """Return an agent's table.  Of several timeouts for one action and role, that of the lowest depth counts."""
    if not parameters and not actions:
        raise ValueError("no meta-data")
    timeouts: dict[str, int] = {}
    for action in sorted(actions, key=lambda one: str(one.get("depth", 0))):
        role, seconds = parse_role(action.get("role", "")), parse_duration_ms(str(action.get("timeout", ""))) // 1000
        if seconds and action["name"] not in NOT_OF_THE_CLUSTER:
            timeouts.setdefault(action["name"] + ("" if role == STARTED else f":{role}"), seconds)
    own = {key: one for key, one in timeouts.items() if ":" not in key or timeouts.get(key.partition(":")[0]) != one}
    is_promotable = {"promote", "demote"} <= {action["name"] for action in actions}
    return {"promotable": is_promotable, "timeouts": own, "parameters": parameters}


# ---------------------------------------------------------------------- agents that are only read


def read_cloud_agent(layer: Path, agent: Agent) -> Table:
    """Return what a cloud's agent declares, without running it."""
    if agent.folder == "stonith":
        return parse_manual(gzip.decompress((layer / f"usr/share/man/man8/{agent.name}.8.gz").read_bytes()).decode())
    text = (layer / agent.path).read_text()
    if ".add_parameter(" in text:
        return parse_python_calls(text)
    if "common_meta_data" in text:
        text += (layer / "usr/lib/ocf/lib/heartbeat/openstack-common.sh").read_text()
    return parse_script(text)


def parse_script(text: str) -> Table:
    """Return the meta-data in a script, with the variables that have one value; others stay, and are no facts."""
    values: dict[str, set[str]] = {}
    for name, value in re.findall(r"""\b(\w+_default)=("[^"\n]*"|'[^'\n]*'|\S*)""", text):
        values.setdefault(name, set()).add(value.strip("\"'"))
    known = {name: found.pop() for name, found in values.items() if len(found) == 1}
    text = re.sub(r"\$\{?(\w+_default)\}?", lambda found: known.get(found[1], found[0]), text)
    return parse_meta_data(re.sub(r'default="(?:%s|\{\w*\})"', 'default="$"', text))


def parse_python_calls(text: str) -> Table:
    """Return what an agent passes to `add_parameter` and `add_action` of ocf.py."""
    calls = [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Call)]

    def list_arguments(method: str) -> Iterator[Table]:
        for one in (one for one in calls if getattr(one.func, "attr", "") == method):
            given = {"name": one.args[0]} | {keyword.arg or "": keyword.value for keyword in one.keywords}
            yield {key: node.value if isinstance(node, ast.Constant) else "$" for key, node in given.items()}

    parameters = {
        one["name"]: describe_parameter(
            required=one.get("required") is True, type=one.get("content_type"), default=str(one.get("default") or "")
        )
        for one in list_arguments("add_parameter")
    }
    return make_table(parameters, [*list_arguments("add_action")])


def parse_manual(page: str) -> Table:
    """Return the parameters in the manual page of a fence agent, which has no types."""
    section = page.partition(".SH STDIN PARAMETERS")[2].partition("\n.SH")[0]
    parameters = {}
    for name, text in re.findall(r"(?ms)^\.B (\w+)\s*$(.*?)(?=^\.TP|\Z)", section):
        default, old = re.search(r"\(Default Value: (.*?)\)", text), re.search(r"Obsoletes: (\w+)", text)
        is_required = "always required" in text
        parameters[name] = describe_parameter(
            required=is_required, default=default and default[1], obsoletes=old and old[1]
        )
        if old:
            parameters[old[1]] = describe_parameter(
                required=is_required, default=default and default[1], deprecated=True
            )
    return make_table(parameters, [])


# ---------------------------------------------------------------------- the table


def format_table(release: str, table: Table) -> str:
    """Return an agent's table as TOML."""
    lines = [f"release = {_format_value(release)}", *(["promotable = true"] if table["promotable"] else [])]
    lines += [f"timeouts = {_format_value(table['timeouts'])}"] if table["timeouts"] else []
    return "\n".join([*lines, "", "[parameters]", *_format_pairs(table["parameters"]), ""])


def _format_pairs(table: Table) -> list[str]:
    keys = {key: key if re.fullmatch(r"[\w-]+", key) else json.dumps(key) for key in table}
    return [f"{keys[key]} = {_format_value(value)}" for key, value in table.items()]


def _format_value(value: object) -> str:
    if isinstance(value, dict):
        return f"{{ {', '.join(_format_pairs(value))} }}" if value else "{}"
    return json.dumps(value)


def write_tables(work: Path, tree: Path) -> None:
    """Replace the folders of Debian's providers, and print the counts and the agents that gave no meta-data."""
    download_packages(work, tree)
    agents = unpack_packages(work)
    only_read = [one for one in agents if is_of_cloud(work / "layer" / one.path)]
    ask_agents(work, tree, [one for one in agents if one not in only_read])
    for folder in {one.folder for one in agents}:
        shutil.rmtree(TABLE / folder, ignore_errors=True)
        (TABLE / folder).mkdir(parents=True)
    counts: Counter[str] = Counter()
    for one in agents:
        answer = work / f"upper/answers/{one.folder}-{one.name}"
        try:
            table = read_cloud_agent(work / "layer", one) if one in only_read else parse_meta_data(answer.read_text())
        except (OSError, ValueError, SyntaxError) as error:
            said = [] if one in only_read else Path(f"{answer}.err").read_text().splitlines()[-1:]
            print(f"Left out: {one.folder}/{one.name}: {error}", *said, sep="; ")
        else:
            (TABLE / one.folder / f"{one.name}.toml").write_text(format_table(one.release, table))
            counts[one.release] += 1
    print(*(f"{count} agents of {release}" for release, count in counts.items()), sep="\n")
    print(f"{len(only_read)} were only read:", *(one.name for one in only_read))


def main() -> None:
    """Make the table."""
    try:
        check_machine()
        build_tree(SUITE)
        with tempfile.TemporaryDirectory() as work:
            write_tables(Path(work), get_tree(SUITE))
    except (LabError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
