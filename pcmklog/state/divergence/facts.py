"""What the bundle says for or against an entry of `readings.toml`: the state of the node, and how it differs."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

from pcmklog.common.times import is_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.config.config_files import read_files
from pcmklog.state.divergence.troubles import Trouble
from pcmklog.state.host.peers.peer_files import FileDifference, compare_peer_files
from pcmklog.state.nodes.run_index import find_last_run, find_running_pacemaker
from pcmklog.state.sequences.attempts import Attempt
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.record import LONGEST_FAILING_START_S
from pcmklog.store import Store
from pcmklog.words import listing

CONNECT_GIVE_UP_S = 10.0  # in which a daemon that cannot connect to Corosync has given up
CIB_ATTRIBUTES = {"schema": "cib.validate-with", "features": "cib.crm_feature_set"}
SETTING = r"[\w .,:/#{}=@\"'-]{1,80}"  # that can be quoted in a sentence
CIB_NAME = r'(?<=<)[\w-]+|\bclass="\w+"|(?<= )[\w-]+=(?=")'  # values may be secret
MAX_QUOTED = 2
IMPLIED_KEYS = {"No interfaces defined": "nodelist", "failed to parse": "ip_version"}  # by errors of Corosync


def collect_facts(
    store: Store, node: str, attempt: Attempt, troubles: Sequence[Trouble], variables: Mapping[str, str]
) -> dict[str, str]:
    """Return the facts that hold; `variables` has the errors to which each one of the environment can lead."""
    first = troubles[0]
    facts = {attempt.kind: "yes"} | dict.fromkeys(_list_states(store, node, attempt, first), "yes")
    others = [row.name for row in store.table("node") if row.name != node and not find_failed_start(store, row.name)]
    if peer := next((name for name in others if find_running_pacemaker(store, name)), None):
        facts["peer"] = peer
    if other := peer or next(iter(others), None):
        facts |= {"other": other, **_compare_cibs(store, node, other)}
        errors = " ".join(trouble.line.message for trouble in troubles if not trouble.end)
        facts["edit"] = _compare_corosync_files(store, node, other, errors) if first.unit == "corosync" else ""
        for file in compare_peer_files(store, node):
            if file.path in (f"/etc/default/{first.unit}", f"/etc/sysconfig/{first.unit}"):
                facts |= next(_list_variables(file, first.line.message, variables), {})
    return facts


def _list_states(store: Store, node: str, attempt: Attempt, first: Trouble) -> Iterator[str]:
    if attempt.kind != "startup":
        return
    ready = store.dated_events("corosync.synced" if first.unit == "corosync" else "controller.operational", node=node)
    if any(attempt.at <= event.ts <= first.line.ts - CONNECT_GIVE_UP_S for event in ready):
        yield "was_up"
    parent = find_last_run(store, node, MCP, first.line.ts) if first.end and not first.end.unit else None
    if parent and (parent.how == "running" or is_after(parent.stopping, first.line.ts + LONGEST_FAILING_START_S)):
        yield "parent_stays"
    run = find_last_run(store, node, MESSAGING, first.line.ts + SAME_MOMENT_S)
    if run and run.how == "running" and run.ready and run.ready >= attempt.at - SAME_MOMENT_S:
        yield "corosync_runs"
        if (
            run.ready <= first.line.ts - CONNECT_GIVE_UP_S
        ):  # pacemakerd gives up five seconds after its last attempt to connect
            yield "corosync_was_ready"


def _compare_cibs(store: Store, node: str, other: str) -> dict[str, str]:
    files = {file.node: file for file in read_files(store, "cib.xml")}
    if node not in files or other not in files:
        return {}
    facts: dict[str, str] = {}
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
    """Yield the settings of a daemon's environment that no peer has, and that can lead to an error."""
    for line in file.only_here:
        found = re.fullmatch(r"(?:export )?((\w+)=[\w/.,:\"'-]+)", line.text)
        if found and re.search(variables.get(found[2], "(?!)"), error):
            yield {"setting": found[1], "file": file.path, found[2]: "yes"}


def _compare_corosync_files(store: Store, node: str, other: str, errors: str) -> str:
    """Return what is peculiar to the file of a node, if Corosync's errors name its line, key or value."""
    numbers = {*map(int, re.findall(r"\.conf:(\d{1,9}):", errors))}
    differences = (file for file in compare_peer_files(store, node) if file.path == "/etc/corosync/corosync.conf")
    if named := [line.text for file in differences for line in file.only_here if line.proof.line in numbers]:
        return _quote_settings("has", named)
    files = {file.node: {path: file.get(path) for path in file.values} for file in read_files(store, "corosync.conf")}
    return describe_edit(files[node], files[other], errors) if {node, other} <= files.keys() and not numbers else ""


def describe_edit(own: Mapping[str, str], theirs: Mapping[str, str], errors: str) -> str:
    """Return those of the differing settings of two files that the errors name; both have the values by their paths."""
    said = _split_words(" ".join([errors, *(key for text, key in IMPLIED_KEYS.items() if text in errors)]))

    def is_named(*texts: str) -> bool:
        return any(len(text) > 3 and _split_words(text) in said for text in texts)

    def count_keys(paths: Iterable[str]) -> Counter[str]:
        return Counter(path.rpartition(".")[2] for path in paths)

    changed = ((path.rpartition(".")[2], value) for path, value in own.items() if theirs.get(path) != value)
    if named := [f"{key}: {value}" for key, value in changed if is_named(key, value)]:
        is_double = any(f"{path.rpartition('.')[2]}: {value}" in named for path, value in theirs.items())
        return _quote_settings("has another" if is_double else "has", named)
    sections = {path.partition(".")[0] for path in theirs} - {path.partition(".")[0] for path in own}
    fewer = [*filter(is_named, (*sorted(sections), *(count_keys(theirs) - count_keys(own))))]
    return _quote_settings("lacks one" if count_keys(own).keys() & fewer else "lacks", fewer)


def _quote_settings(verb: str, texts: Iterable[str]) -> str:
    quoted = [f'"{text}"' for text in dict.fromkeys(texts) if re.fullmatch(SETTING, text)]
    return f"{verb} {listing(quoted[:MAX_QUOTED])}" if quoted else ""


def _split_words(text: str) -> str:
    return f" {' '.join(re.findall('[a-z0-9]+', text.lower()))} "
