"""Find a changed Corosync address, or a line that differs from a peer's file and that the error message confirms."""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial

from pcmklog.common.times import is_after, is_before, unknown_first
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.harms import describe_lone_start
from pcmklog.incidents.causes.judging.judge import Condition, judge_condition
from pcmklog.incidents.causes.judging.reach import MIN_WORD_CHARS, WORD, Strength
from pcmklog.incidents.causes.judging.rulings import Suspect
from pcmklog.incidents.causes.questions import Case, WhyNotJoined
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import FileDiffers, conclude
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.reasons import classify_reason, list_named_things
from pcmklog.incidents.failures.subjects import Subject, find_stems
from pcmklog.state.host.collected.inventory import HostsEntry, find_inventory
from pcmklog.state.host.network.bound_addresses import BoundAddress, find_own_entry, list_bound_addresses
from pcmklog.state.host.peers.own_values import Identity, generalize_line, identify_node
from pcmklog.state.host.peers.peer_files import FileDifference, FileLine, compare_peer_files
from pcmklog.state.host.peers.quoted_lines import locate_line, word_peer_line
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.store import Store
from pcmklog.words import listing

HOSTS = "/etc/hosts"


# ---------------------------------------------------------------------- the startup of Corosync


def select_changed_address(
    bound: Sequence[BoundAddress], at: float, joined: Sequence[float | None]
) -> tuple[BoundAddress, BoundAddress | None] | None:
    """Return an address of the run at a time that no good run had, with that of the last good run on the same link.

    `joined` are the begins of the runs that had other members.  Without one, only a loopback address stands out.
    """
    earlier = [one for one in bound if (one.run_began or one.ts) <= at]
    run = earlier[-1].run_began if earlier else None
    if not earlier or run in joined:
        return None
    good = [one for one in earlier if one.run_began in joined]
    present = [one for one in earlier if one.run_began == run]
    gone = [old for old in good if old.address not in {one.address for one in present}]
    for one in (one for one in present if one.address not in {old.address for old in good}):
        before = next((old for old in reversed(gone) if old.link == one.link), None)
        if before or one.is_loopback:
            return one, before
    return None


def compare_startup(case: Case, question: WhyNotJoined) -> Suspect | None:
    """Return that Corosync took another address than when it last joined, and the line of /etc/hosts that gives it."""
    store, node = case.store, question.node
    bound = list_bound_addresses(store, node)
    found = select_changed_address(bound, question.at + 1, _list_joined_runs(store, node, bound)) if bound else None
    if found is None or len(store.table("node")) < 2:
        return None
    new, old = found
    entry = _find_hosts_entry(store, node, new.address)
    if entry and not new.is_loopback and _is_known_to_peers(store, node, entry):  # it was renumbered on purpose
        return None
    if not (entry or new.is_loopback):  # nothing shows that the peers expect another address
        return None
    ruling = judge_condition(Condition(Strength.FITS, [node], new.ts), describe_lone_start(store, node, new.ts))
    support = cite("inferred", new.proof, new.ts, node)
    own = find_own_entry(store, node)
    before = old.address if old else None
    if own is not None and new.address in own.addresses:  # no name was resolved
        claim = conclude("AddressConfigured", support, new=new.address, old=before, is_loopback=new.is_loopback)
        return Suspect(ruling, [claim])
    claim = conclude("AddressChanged", support, new=new.address, old=before, is_loopback=new.is_loopback)
    values = {"node": node, "new": new.address, "old": old.address if old else "", "path": HOSTS}
    if entry is None:
        return Suspect(ruling, [claim], [make_remedy("check-address", node, values)])
    difference = next((one for one in compare_peer_files(store, node) if one.path == HOSTS), None)
    modified = difference.modified if difference else None
    if not (old and is_after(modified, old.ts) and is_before(modified, new.ts)):
        modified = None
    support = cite("inferred", entry.proof, modified, node)
    source = FileDiffers(path=HOSTS, quote=f"{entry.address} {entry.name}", **support)
    of_peers = {} if old else _find_address_on_peers(store, node, entry)
    step = "restore-address" if old else "take-address-of-peers" if of_peers else "correct-address"
    return Suspect(ruling, [claim, source], [make_remedy(step, node, values | of_peers | {"name": entry.name})])


def _find_address_on_peers(store: Store, node: str, entry: HostsEntry) -> dict[str, str]:
    """Return the other address to which the peers resolve the name of an entry, if they agree on one."""
    rows = [row for row in store.settings("hosts") if row.node not in (None, node) and row.path == entry.name]
    addresses = {row.value for row in rows}
    if len(addresses) != 1 or entry.address in addresses or rows[0].value.startswith(("127.", "::1")):
        return {}
    return {"address": rows[0].value, "peers": listing(sorted({row.node for row in rows}))}


def _list_joined_runs(store: Store, node: str, bound: Sequence[BoundAddress]) -> list[float | None]:
    """Return the begins of the runs of a node's Corosync in which it saw other members."""
    views = [view.since for view in group_intervals(store, "members")[node] if len(view.value.split()) > 1]
    begins = [*dict.fromkeys((one.run_began, unknown_first(one.run_began)) for one in bound)]
    ends = [*(since for _, since in begins[1:]), float("inf")]
    return [run for (run, since), until in zip(begins, ends, strict=True) if any(since <= at < until for at in views)]


def _find_hosts_entry(store: Store, node: str, address: str) -> HostsEntry | None:
    """Return the entry that gives an address to the name of a node, or to a name in its corosync.conf."""
    links = {row.value for row in store.settings("corosync.conf") if row.path.endswith("_addr")}
    first = {entry.name: entry for entry in reversed(find_inventory(store, node).hosts or ())}
    if links and all(value[0].isdigit() or ":" in value for value in links):  # Corosync resolves no name
        return None
    return next((one for name, one in first.items() if one.address == address and name in (links or {node})), None)


def _is_known_to_peers(store: Store, node: str, entry: HostsEntry) -> bool:
    rows = store.settings("hosts")
    return any(row.node != node and (row.path, row.value) == (entry.name, entry.address) for row in rows)


# ---------------------------------------------------------------------- an operation or a daemon


def select_file(
    differences: Sequence[FileDifference], subject: Subject, errors: Sequence[str], identity: Collection[str] = ()
) -> tuple[FileDifference, FileLine] | None:
    """Return a line in which a file of the failed service differs from a peer's file, if an error confirms it.

    The error must quote a value that only this node's file has or lacks. A line with a name or an address of the node,
    its `identity`, has to differ, so it does not count. Every service uses /etc/hosts.
    """
    for file in differences:
        is_in_error = any(file.path in error for error in errors)
        is_own = is_in_error or file.path in subject.names or not subject.programs.isdisjoint(find_stems(file.path))
        quoted = _list_quoted_lines(file, errors, identity) if is_own else ()
        for line in (*quoted, *_select_hosts_lines(file, errors, identity)):
            return file, line
    return None


def _list_quoted_lines(file: FileDifference, errors: Sequence[str], identity: Collection[str]) -> Iterator[FileLine]:
    """Yield the differing lines of a file that contain a value from an error message."""
    values = {thing.value for error in errors for thing in list_named_things(error)}
    usual = {word for line in file.only_on_peers for word in _list_words(line.text)}
    for line in file.only_here:
        words = _list_words(line.text) - usual
        is_quoted = bool(words & values) or any(file.path in error and names_any(error, words) for error in errors)
        if is_quoted and not names_any(line.text, identity):
            yield line
    present = {word for line in file.only_here for word in _list_words(line.text)}
    for line in file.only_on_peers:
        if (_list_words(line.text) - present) & values and not find_counterpart(line, file.only_here):
            yield line


def _select_hosts_lines(file: FileDifference, errors: Sequence[str], identity: Collection[str]) -> Iterator[FileLine]:
    """Yield the differing lines of /etc/hosts with a name that was not resolved, or an address that was not reached."""
    for error in errors if file.path == HOSTS else ():
        reason = found.name if (found := classify_reason(error)) else None
        named = {one.value for one in list_named_things(error) if one.kind in ("host", "address", "word")}
        changed = [line for line in file.only_here if _gives_other_address(line, file.only_on_peers)]
        for line in {"name lookup": file.only_on_peers, "timeout": changed}.get(reason or "", ()):
            if named & set(line.text.split()) and not names_any(line.text, {*identity, "localhost"}):
                yield line


def _gives_other_address(line: FileLine, others: Sequence[FileLine]) -> bool:
    address, *names = line.text.split()
    return any(words[0] != address and set(names) & set(words[1:]) for words in (one.text.split() for one in others))


def find_counterpart(line: FileLine, others: Sequence[FileLine]) -> FileLine | None:
    """Return the only line of the other file that begins with the same word, or else the only one that ends so."""
    for place in (0, -1):
        key = WORD.findall(line.text)[place:][:1]
        alike = [one for one in others if key and WORD.findall(one.text)[place:][:1] == key]
        if alike and (place == 0 or line.text[0].isdigit()):  # an entry of /etc/hosts has its name last
            return alike[0] if len(alike) == 1 else None
    return None


def _list_words(text: str) -> set[str]:
    return {word for word in WORD.findall(text) if len(word) >= MIN_WORD_CHARS}


def list_differing_files(failure: Failure) -> Iterator[Suspect]:
    """Yield how a file of what failed differs from that of a peer on which it works."""
    store, subject, finding, peer = failure.store, failure.subject, failure.finding, failure.good_peer
    if peer is None or not (files := compare_peer_files(store, finding.node)):
        return
    errors = [telling.line.message for telling in failure.lines] if failure.is_operation else failure.errors
    node = finding.node or ""
    here = identify_node(store, node)
    compared = [
        drop_own_differences(file, partial(identify_node, store)) for file in files if peer in file.peers_modified
    ]
    found = select_file(compared, subject, errors, {node, *here.addresses})
    if found is None:
        return
    file, line = found
    is_missing = line.node != node
    other = None if is_missing else find_counterpart(line, file.only_on_peers)
    quote, place = _quote_line(store, file.path, line)
    peer_quote, peer_place = _quote_line(store, file.path, other)
    claim = FileDiffers(
        path=file.path,
        quote=quote,
        place=place,
        is_missing=is_missing,
        peer=peer,
        peer_quote=peer_quote,
        peer_place=peer_place,
        **cite("inferred", line.proof, None, finding.node),
    )
    values = {"path": file.path, "peer": peer, "node": node}
    if other or is_missing:
        values["line"] = word_peer_line(store, file.path, other or line, node)
    entry = "take-peer-line" if other else "add-peer-line" if is_missing else "review-line"
    remedy = make_remedy(entry, finding, values)
    if entry == "review-line" and failure.reason == "syntax":  # a value that is only wrong here may be needed
        from pcmklog.incidents.causes.undo.edits import advise_commenting  # noqa: PLC0415 - seldom needed

        remedy = advise_commenting(store, remedy, file.path, line.text, [node])
    condition = Condition(Strength.FITS, [node], is_named=True)
    # Each node may rightly bind to an address of its own, so a cause that explains the missing address prevails.
    gives_way = failure.reason == "address missing"
    yield Suspect(judge_condition(condition, failure.outline), [claim], fix=[remedy], gives_way=gives_way)


def drop_own_differences(file: FileDifference, identify: Callable[[str], Identity]) -> FileDifference:
    """Return a difference without the lines that both nodes have, each with its own address, name, device or id."""
    if not (file.only_here and file.only_on_peers):
        return file
    here, there = identify(file.only_here[0].node), identify(file.only_on_peers[0].node)
    forms = {line: generalize_line(line.text, here, there, file.path) for line in file.only_here}
    peer_forms = {line: generalize_line(line.text, there, here, file.path) for line in file.only_on_peers}
    common = {*forms.values()} & {*peer_forms.values()}
    return file._replace(
        only_here=tuple(line for line, form in forms.items() if form not in common),
        only_on_peers=tuple(line for line, form in peer_forms.items() if form not in common),
    )


def _quote_line(store: Store, path: str, line: FileLine | None) -> tuple[str, str]:
    """Return a line's text, or else its place if it has backticks, which mark a command in our sentences."""
    if line is None:
        return "", ""
    return ("", locate_line(store, path, line)) if "`" in line.text else (line.text, "")
