"""Word the changes since the last success from `sentences.toml`."""

from collections.abc import Iterator, Mapping
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common import packaged
from pcmklog.incidents.comparisons.changes import value
from pcmklog.incidents.comparisons.changes.value import RankedChange, SinceSuccess
from pcmklog.incidents.comparisons.objects import WIDE_PARENT, rate_match
from pcmklog.incidents.diagnosis.catalogue import is_named_after
from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.incidents.failures.successes import PLACEMENT
from pcmklog.words import clock, fill_placeholders, join_first, listing

if TYPE_CHECKING:
    from pcmklog.model import Line

MAX_EDITS = 3
UNKNOWN_NODE = "an unknown node"
KEY_BY_ACT: Mapping[type, str] = {
    value.CommandRan: "command", value.UnitChanged: "unit", value.JobRan: "job", value.ClusterConfigured: "cluster",
    value.HostEvent: "event",
}  # fmt: skip


class Sentence(NamedTuple):
    """A sentence of the table with the values of its placeholders.  A placeholder between backticks is a name."""

    template: str
    values: Mapping[str, str]

    @property
    def text(self) -> str:
        """The plain sentence.  Backticks in the values stay."""
        return fill_placeholders(self.template.replace("`", ""), self.values)


class Statement(NamedTuple):
    """Some sentences.  `proof` is the line that proves the first one, or only its file if it `is_about_file`."""

    sentences: tuple[Sentence, ...]
    proof: int | Line | None = None
    at: float | None = None
    is_about_file: bool = False

    @property
    def text(self) -> str:
        """The plain sentences."""
        return " ".join(sentence.text for sentence in self.sentences)


@cache
def load_sentences() -> Mapping[str, Mapping[str, str]]:
    """Return `sentences.toml`."""
    return packaged.table(__package__, "sentences.toml")


def _make_sentence(section: str, key: str, **values: str) -> Sentence:
    return Sentence(load_sentences()[section][key], values)


def describe_opening(since: SinceSuccess) -> Iterator[Statement]:
    """Yield when the failed thing last worked, and the errors that lead back from the failure."""
    yield from _describe_missing_success(since)
    if success := since.success:
        key = "start" if success.operation == "start" else since.failed.kind
        values = {"node": success.node, "time": clock(success.at), "operation": success.operation}
        yield Statement((_make_sentence("opening", key, **values, **_name_failed(since)),), success.proof, success.at)
    yield from describe_errors(since)
    if since.changes:
        yield Statement((_make_sentence("opening", "unproven"),))


def _name_failed(since: SinceSuccess) -> dict[str, str]:
    resource = since.failed.resource
    return {"resource": resource, "daemon": load_footprints()["daemon"].get(resource, {}).get("title", "")}


def _describe_missing_success(since: SinceSuccess) -> Iterator[Statement]:
    failed = since.failed
    if failed.operation != PLACEMENT and (since.success is None or since.is_success_on_peer):
        key = "no-fencing" if failed.operation == "fencing" else f"no-{failed.kind}"
        operation = "start" if failed.operation in ("monitor", "probe") else failed.operation
        yield Statement((_make_sentence("opening", key, node=failed.node, operation=operation, **_name_failed(since)),))


def describe_missing_history(since: SinceSuccess) -> Iterator[Statement]:
    """Yield that the logs lack an earlier success of a failed operation, and which package logs are missing."""
    if since.failed.kind == "operation" and since.failed.operation != "fencing":
        yield from _describe_missing_success(since)
    yield from _describe_missing_package_logs(since)


def _describe_missing_package_logs(since: SinceSuccess) -> Iterator[Statement]:
    if nodes := since.nodes_without_package_log:
        yield Statement((_make_sentence("closing", "no-package-log", nodes=listing(nodes)),))


def describe_errors(since: SinceSuccess) -> Iterator[Statement]:
    """Yield the errors that lead back from the failure."""
    for key, error in (("earlier-error", since.earlier_error), ("collected-error", since.collected_error)):
        if error:
            values = {"program": error.program, "message": error.message, "node": error.node or UNKNOWN_NODE}
            sentence = _make_sentence("opening", key, count=f"{error.times:,}", time=clock(error.at), **values)
            yield Statement((sentence,), error.proof, error.at)


def describe_change(since: SinceSuccess, change: RankedChange) -> Statement:
    """Return what was done, and then how it is linked to the failure."""
    sentences = [describe_act(change)]
    if change.is_linked or not isinstance(change.act, value.NodeRebooted):  # a reboot can bring any fault to light
        sentences.append(describe_link(since, change))
    if change.other_nodes:
        sentences.append(_make_sentence("change", "other-nodes", nodes=listing(change.other_nodes)))
    if change.is_before_success:
        sentences.append(_make_sentence("change", "before-success"))
    is_about_file = isinstance(change.act, value.FileModified) and not change.tool
    return Statement(tuple(sentences), change.proof, change.at, is_about_file)


def describe_act(change: RankedChange, *, has_place: bool = True) -> Sentence:
    """Return who did what.  Without `has_place`, the node and the time are left to the columns of a table."""
    table = load_sentences()
    actor = "tool" if change.tool else "user" if change.user else "unknown"
    opening = table["actor"][f"undated-{actor}" if change.at is None else actor]
    key = _choose_key(change)
    if not has_place:
        opening, key = table["actor"][f"bare-{actor}"], "bare-file" if key == "file" else key
    values = {name: field for name, field in change.act._asdict().items() if isinstance(field, str)}
    if isinstance(change.act, value.ModuleApplied):
        values["command"] = change.act.arguments
    if isinstance(change.act, value.ClusterConfigured):
        values["edits"] = join_first(change.act.edits, MAX_EDITS, "; ")
    values |= {"time": clock(change.at), "node": change.node or UNKNOWN_NODE, "user": change.user, "tool": change.tool}
    return Sentence(fill_placeholders(table["change"][key], {"actor": opening}), values)


def _choose_key(change: RankedChange) -> str:
    act = change.act
    if isinstance(act, value.PackageChanged):
        return _choose_package_key(act)
    if isinstance(act, value.ModuleApplied):
        return "module" if act.arguments else "bare-module"
    if isinstance(act, value.NodeRebooted):
        return "reboot" if "reboot" in act.command else "shutdown"
    if isinstance(act, value.FileModified):
        return "written-file" if change.tool else "file"
    return KEY_BY_ACT[type(act)]


def _choose_package_key(act: value.PackageChanged) -> str:
    if act.verb == "removed" or not act.new_version:
        return "package"
    return "package-versions" if act.old_version and act.verb != "reinstalled" else "package-version"


def describe_link(since: SinceSuccess, change: RankedChange) -> Sentence:
    """Return why a change matters to the failure, or that no link is known."""
    link, shared = change.link, change.shared
    if link.needed is None or shared is None:
        return _make_sentence("link", "none")
    base = link.kind.replace(" ", "-")
    is_near = shared.name != link.needed.name and {shared.kind, link.needed.kind} != {"path"}
    is_beside = shared.kind == link.needed.kind == "path" and rate_match(shared, link.needed) < WIDE_PARENT
    variant = "beside" if is_beside else "near" if is_near else ""
    if not variant and shared.name == link.needed.name and is_named_after(shared.name, link.owner):
        variant = "own"
    keys = (f"{base}-{variant}", f"{base}-{link.needed.kind}", base)
    key = next(key for key in keys if key in load_sentences()["link"])
    values = {"needed": link.needed.name, "shared": shared.name, "owner": link.owner, "source": link.source}
    return _make_sentence("link", key, resource=since.failed.resource, **values)


def describe_differences(since: SinceSuccess) -> Iterator[Statement]:
    """Yield the differences between the nodes that share an object with the failure."""
    for difference in since.differences:
        key = "difference" if difference.name == difference.shared.name else "difference-object"
        sentence = _make_sentence("closing", key, name=difference.name, shared=difference.shared.name)
        yield Statement((sentence,), difference.proof)


def describe_closing(since: SinceSuccess) -> Iterator[Statement]:
    """Yield the differences between the nodes, and what the list lacks."""
    yield from describe_differences(since)
    yield from _describe_missing_package_logs(since)
    if since.has_withheld_lines:
        yield Statement((_make_sentence("closing", "withheld"),))
    if since.left_out:
        key = "one-more" if since.left_out == 1 else "more"
        yield Statement((_make_sentence("closing", key, count=f"{since.left_out:,}"),))
