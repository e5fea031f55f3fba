"""Write the texts around a step table: its caption, the log line that shows the first fault, and some remarks."""

from collections.abc import Iterator, Sequence

from pcmklog.incidents.sequences.units import ShownUnit
from pcmklog.model import Evidence, Finding, Line
from pcmklog.report import wording
from pcmklog.report.data.step_table.column import Column, Mark, Proof, Title
from pcmklog.report.data.step_table.marks import COROSYNC_STOPPED
from pcmklog.report.data.step_table.subjects import split_units
from pcmklog.report.narrative.prose import add_citation, cite, list_prose, name, quote_line, say, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.report.sequences.timing import format_seconds
from pcmklog.state.nodes.run_index import find_next_run, find_run_at
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store
from pcmklog.words import format_iso, listing

MAX_SEARCHED_LINES = 20  # of the evidence of a finding
MAX_NAMED_UNITS = 6
STACKS = {"plugin-v0": "the plugin", "plugin-v1": "the plugin", "cman": "CMAN"}


def list_versions(column: Column) -> list[str]:
    """Return the versions of Corosync and Pacemaker that ran in a sequence, as far as they are known."""
    sequence = column.sequence
    corosync = column.corosync or find_run_at(column.store, sequence.node, MESSAGING, sequence.began)
    versions = {"Corosync": corosync and corosync.version, "Pacemaker": sequence.version}
    return [f"{product} {version}" for product, version in versions.items() if version]


def have_different_versions(columns: Sequence[Column]) -> bool:
    """Return whether two columns ran different versions of one product."""
    # Some messages have the version with the package's release number, and others without it.
    versions = {version.partition("-")[0] for column in columns for version in list_versions(column)}
    products = {version.partition(" ")[0] for version in versions}
    return len(versions) > len(products)


def write_caption(columns: Sequence[Column], main: Column) -> str:
    """Return the day of the table, and the software if all columns share it."""
    day = wording.format_timestamp(format_iso(main.sequence.began)).partition(" ")[0]
    caption = f"{main.sequence.kind.capitalize()}{'s' * (len(columns) > 1)} on {day}."
    versions = sorted({version.partition("-")[0] for column in columns for version in list_versions(column)})
    if not versions or have_different_versions(columns):
        return caption
    stacks = {STACKS.get(column.sequence.stack) for column in columns}
    stack = stacks.pop() if len(stacks) == 1 else None
    return f"{caption} {listing(versions)}{f', with {stack}' if stack else ''}."


def quote_mark(store: Store, mark: Mark, nodes: Sequence[str]) -> list[Evidence]:
    """Return the line that shows a fault.  If the fault is a difference between nodes, return one for each."""
    finding = mark.finding
    if finding is None or not finding.evidence:
        return [*filter(None, [_read_line(store, mark.proof)])]
    if finding.node is None and finding.nodes:
        return _quote_each_node(store, finding, nodes)
    proofs = finding.evidence[: MAX_SEARCHED_LINES if finding.quote else 1]
    lines = [evidence[0] for evidence in store.evidences(proofs, most=1) if evidence]
    # The program's own message is the shortest of the lines that repeat it.
    quoting = (line for line in lines if finding.quote and finding.quote in line.text)
    return [min(quoting, key=lambda line: len(line.text), default=lines[0])] if lines else []


def _quote_each_node(store: Store, finding: Finding, nodes: Sequence[str]) -> list[Evidence]:
    """Return for each node the setting that a finding cites, or else its first message."""
    settings_first = sorted(finding.evidence, key=lambda proof: not isinstance(proof, Line))
    by_node: dict[str | None, Evidence] = {}
    for lines in store.evidences(settings_first, most=1):
        if lines and lines[0].node in nodes:
            by_node.setdefault(lines[0].node, lines[0])
    return [*by_node.values()]


def _read_line(store: Store, proof: Proof | None) -> Evidence | None:
    return None if proof is None else next(iter(store.evidences([proof], most=1)[0]), None)


def describe_wait(column: Column, title: Title) -> Prose:
    """Return the finding about a step that never came.  No single line shows such a fault."""
    cell = column.cells[title]
    finding = cell.mark.finding if cell.mark and cell.awaited_until is not None else None
    return unmarked(finding.title) if finding else []


def write_remarks(column: Column, units: Sequence[ShownUnit]) -> Iterator[Prose]:
    """Yield the facts about a failing column that have no cell."""
    yield from _describe_later_corosync(column)
    yield from _describe_early_exit(column)
    yield from _describe_other_ends(column)
    shown, others = split_units(units)
    for unit in (unit for unit in shown if unit.provides and not unit.is_cause):
        yield say("`<unit>` mentions `<thing>`, which the failed software uses", unit=unit.name, thing=unit.provides)
    for unit in (unit for unit in shown if unit.link):
        yield say("`<link>` is a symbolic link that leads to `<thing>`", link=unit.link, thing=unit.provides)
    if others:
        names: list[Prose] = [[name(unit.name)] for unit in others[:MAX_NAMED_UNITS]]
        verb = "include" if len(others) > MAX_NAMED_UNITS else "are"
        yield say("The other units <verb> <names>", verb=verb, names=list_prose(names))


def _describe_later_corosync(column: Column) -> Iterator[Prose]:
    """Yield when Corosync did start, if it was missing from a startup."""
    sequence, cell = column.sequence, column.cells.get(Title("Corosync started"))
    was_missing = cell is not None and cell.mark is not None and column.corosync is None
    run = find_next_run(column.store, sequence.node, MESSAGING, sequence.began) if was_missing else None
    if run and run.began is not None:
        delay = format_seconds(run.began - sequence.began)
        sentence = say("Corosync's next start on `<node>` came <delay> later", node=sequence.node, delay=delay)
        yield add_citation(sentence, _read_line(column.store, run.began_event))


def _describe_early_exit(column: Column) -> Iterator[Prose]:
    """Yield the last two daemons that were still running when Corosync exited."""
    steps, cell = column.sequence.steps, column.cells.get(COROSYNC_STOPPED)
    exit_step = column.sequence.find_step("Corosync ended")
    if not (exit_step and cell and cell.mark):
        return
    ends = {run.ended_event: run.daemon for run in column.runs}
    later = [step.event for step in steps[steps.index(exit_step) + 1 :] if step.event in ends]
    if later:
        daemons = list_prose([name(ends[event]), *cite(_read_line(column.store, event))] for event in later[-2:])
        place = cite(_read_line(column.store, exit_step.event))
        yield say("Corosync exited<place> before <daemons>", place=place, daemons=daemons)


def _describe_other_ends(column: Column) -> Iterator[Prose]:
    """Yield the daemons that died in a startup without a row of their own, with the line that shows the first end."""
    if column.sequence.kind != "startup":
        return
    without_row = (run for run in column.runs if run.role not in column.named_roles)
    ended = [run for run in without_row if run not in column.parents and column.has_ended_badly(run)]
    ended = [run for run in ended if run.ended_event is not None and run.how != "lost"]
    if ended and (line := _read_line(column.store, ended[0].ended_event)):
        daemons = [run.daemon for run in ended]
        sentence = say("`<daemons>` ended during this startup: <message>", daemons=daemons, message=quote_line(line))
        yield add_citation(sentence, line)
