"""What the bundle says for or against an entry of `readings.toml`: the state of the node, and how it differs."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from pcmklog.state.config.config_files import read_files
from pcmklog.state.divergence.attempts import LONGEST_S, Attempt
from pcmklog.state.divergence.jobs import find_blocker
from pcmklog.state.divergence.troubles import BEFORE_S, Trouble, describe_blocker
from pcmklog.state.host.peers.peer_files import FileDifference, compare_peer_files
from pcmklog.state.nodes.away import find_last_run
from pcmklog.state.nodes.failed_starts import find_failed_start
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.store import Store
from pcmklog.words import listing

AT_ONCE_S = 10.0
CIB_ATTRIBUTES = {"schema": "cib.validate-with", "features": "cib.crm_feature_set"}
ENVIRONMENT = ("/etc/default/pacemaker", "/etc/sysconfig/pacemaker")
COROSYNC_CONF = "/etc/corosync/corosync.conf"
SETTING = r"[\w .,:/#{}=@\"'-]{1,80}"  # that can be quoted in a sentence
CIB_NAME = r'(?<=<)[\w-]+|\bclass="\w+"|(?<= )[\w-]+=(?=")'  # values may be secret
MAX_QUOTED = 2


def collect_facts(
    store: Store, node: str, attempt: Attempt, troubles: Sequence[Trouble], variables: Mapping[str, str]
) -> dict[str, str]:
    """Return the facts that hold; `variables` has the errors to which each one of Pacemaker's can lead."""
    first = troubles[0]
    facts = {attempt.kind: "yes"} | dict.fromkeys(_list_states(store, node, attempt, first), "yes")
    if dbus := find_blocker(store, node, ["dbus.service"], attempt.at - BEFORE_S, first.line.ts):
        facts |= describe_blocker(dbus)
    others = [row.name for row in store.table("node") if row.name != node and not find_failed_start(store, row.name)]
    if peer := next((name for name in others if find_running_pacemaker(store, name)), None):
        facts["peer"] = peer
    if other := peer or next(iter(others), None):
        facts |= {"other": other, **_compare_cibs(store, node, other)}
        errors = " ".join(trouble.line.message for trouble in troubles if not trouble.end)
        for file in compare_peer_files(store, node):
            if file.path in ENVIRONMENT and first.unit == "pacemaker":
                facts |= next(_list_variables(file, first.line.message, variables), {})
            elif file.path == COROSYNC_CONF and first.unit == "corosync":
                facts["edit"] = describe_edit(file, errors)
    return facts


def _list_states(store: Store, node: str, attempt: Attempt, first: Trouble) -> Iterator[str]:
    if attempt.kind != "startup":
        return
    ready = store.events("corosync.synced" if first.unit == "corosync" else "controller.operational", node=node)
    if any(attempt.at <= (event.ts or 0.0) <= first.line.ts - AT_ONCE_S for event in ready):
        yield "was_up"
    parent = find_last_run(store, node, MCP, first.line.ts) if first.end and not first.end.unit else None
    if parent and (parent.how == "running" or (parent.stopping or 0.0) > first.line.ts + LONGEST_S):
        yield "parent_stays"
    run = find_last_run(store, node, MESSAGING, first.line.ts + BEFORE_S)
    if run and run.how == "running" and run.ready and run.ready >= attempt.at - BEFORE_S:
        yield "corosync_runs"


def _compare_cibs(store: Store, node: str, other: str) -> dict[str, str]:
    files = {file.node: file for file in read_files(store, "cib.xml")}
    if node not in files or other not in files:
        return {}
    facts = {}
    for key, path in CIB_ATTRIBUTES.items():
        if (own := files[node].get(path)) and (theirs := files[other].get(path)):
            facts |= {key: own, f"same_{key}" if own == theirs else f"other_{key}": theirs}
    own, theirs = (_read_configuration(store, files[name].source) for name in (node, other))
    usual = {*re.findall(CIB_NAME, theirs)}
    names = [name for name in dict.fromkeys(re.findall(CIB_NAME, own)) if name not in usual]
    facts["novelty"] = f" (only this copy has {listing(names[:MAX_QUOTED])})" if names else ""
    return facts | {"same_content" if own == theirs else "other_content": "yes"}


def _read_configuration(store: Store, source: int) -> str:
    """Return the configuration of a CIB without its indentation, and without the properties that the DC writes."""
    size = next(row.lines for row in store.sources if row.id == source)
    lines = (line.strip() for line in store.raw_lines(source, 1, size) if '"cib-bootstrap-options-' not in line)
    return "".join(lines).partition("<configuration")[2].partition("</configuration")[0]


def _list_variables(file: FileDifference, error: str, variables: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Yield the settings of Pacemaker's environment that no peer has, and that can lead to an error."""
    for line in file.only_here:
        found = re.fullmatch(r"(?:export )?((\w+)=[\w/.,\"'-]+)", line.text)
        if found and re.search(variables.get(found[2], "(?!)"), error):
            yield {"setting": found[1], "file": file.path}


def describe_edit(file: FileDifference, errors: str) -> str:
    """Return what a corosync.conf has or lacks, unlike the others, if Corosync's errors name its line, key or value."""
    numbers = {*map(int, re.findall(r"\.conf:(\d{1,9}):", errors))}
    said = _split_words(errors.replace("No interfaces defined", "nodelist"))

    def is_named(text: str) -> bool:
        key, _, value = map(_split_words, text.partition(":"))
        return any(len(words.strip()) > 3 and words in said for words in (key, value))

    own = [line.text for line in file.only_here if line.proof.line in numbers]
    own = own or [line.text for line in file.only_here if is_named(line.text)]
    lacking = (re.split("[: {]", line.text)[0] for line in file.only_on_peers if is_named(line.text))
    quoted = [f'"{text}"' for text in own or dict.fromkeys(lacking) if re.fullmatch(SETTING, text)]
    return f"{'has' if own else 'lacks'} {listing(quoted[:MAX_QUOTED])}" if quoted else ""


def _split_words(text: str) -> str:
    return f" {' '.join(re.findall('[a-z0-9]+', text.lower()))} "
