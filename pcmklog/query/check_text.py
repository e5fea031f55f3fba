"""Write the answer of `pcmklog check` as the blocks of a document."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.query.answer_writer import AnswerWriter, describe_origin, format_iso_time
from pcmklog.query.changed_options import format_changed_option
from pcmklog.report.blocks.model import (
    Block,
    Code,
    Piece,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.parts.actions import HEADING
from pcmklog.report.wording import BEFORE_CHANGES, flatten_text
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.words import IN_UTC, NODE_TIME, listing

Row = Mapping[str, Any]
MAX_LISTED = 8  # in each list
STATUSES = ("failed", "passed", "not checked", "not applicable")
AFTER_LOSS = {
    "blocked": "nothing that ran there is recovered, because the node cannot be fenced: {}",
    "unsafe": "resources are started elsewhere while the lost node may still run them: {}",
    "no quorum": "{}, so nothing is fenced or recovered",
    "reset": "the whole cluster goes down: {}",
}
NO_REBOOT_RISK = "pcmklog found no risk. It cannot check a dependency that no resource parameter mentions."
NO_STATUS = "The CIB has no status section, so pcmklog assumes that all nodes are online."
SIMULATE = "pcmklog does not compute scores or capacities. To see Pacemaker's own plan, run this on a cluster node:"


def write_checks(answer: Row) -> list[Block]:
    """Return the problems of each cluster, the effect of losing each node, then the skipped and passed checks."""
    blocks = make_paragraphs(plain(answer.get("unread", "")), tone="warning")
    for cluster in answer["clusters"]:
        writer = _Writer(cluster)
        blocks += (*writer.write_header(answer), *writer.write_problems(), *writer.write_outlook())
        blocks += writer.write_other_checks()
    return blocks


def _describe_cib(cib: Row, zone: str) -> Text:
    """Return which CIB was checked.  Its time is in seconds since 1970, so without the nodes' zone it is in UTC."""
    version = "the CIB" if cib["version"] == "0.0.0" else f"CIB {cib['version']}"  # a listing has none
    when = ""
    if cib["at"]:
        lead = ", whose file is dated" if cib.get("is_file_time") else " from"
        when = f"{lead} {format_iso_time(cib['at'])} {IN_UTC.name if zone == NODE_TIME.name else zone}"
    return [Piece(f"pcmklog checked {version}{when} ("), Piece(cib["file"], "citation"), Piece(").")]


def _list_names(cluster: Row) -> Iterator[str]:
    yield from (loss["node"] for loss in cluster["failover"])
    yield from (roles["resource"] for roles in cluster["roles"])
    groups = (*cluster["blocked"], *(group for loss in cluster["failover"] for group in loss["stranded"]))
    yield from (name for group in groups for name in group["resources"])


def _describe_roles(roles: Row) -> str:
    primaries = roles["promoted_on"]
    others = [node for node in roles["running_on"] if node not in primaries]
    first = f"has its primary on {listing(primaries)}" if primaries else "has no primary, so it is down"
    second = f"a secondary on {listing(others)}" if others else "no secondary"
    return f"Resource {roles['resource']} {first}. It has {second}."


def _describe_stranded(prefix: str, groups: Sequence[Row]) -> Iterator[str]:
    for group in groups[:MAX_LISTED]:
        what = "cannot be promoted" if group["role"] == "promoted" else "cannot run"
        reasons = [reason["text"] for reason in group["reasons"]] or ["no other node is left"]
        reasons[MAX_LISTED:] = [f"and {len(reasons) - MAX_LISTED} more"] if len(reasons) > MAX_LISTED else []
        yield f"{prefix}{listing(group['resources'])} {what} because {'; '.join(reasons)}."
    if len(groups) > MAX_LISTED:
        yield f"{prefix}{len(groups) - MAX_LISTED} more resources are affected. To see all, add --format json."


def _describe_losses(cluster: Row) -> Iterator[str]:
    rest = "the other resources" if cluster["blocked"] else "a resource"
    alike: dict[str, list[str]] = {}  # the nodes of which one sentence says all
    for loss in cluster["failover"]:
        effect = AFTER_LOSS.get(loss["fencing"]["outcome"], "").format(loss["fencing"]["text"])
        if not loss["stranded"]:
            doubt = ", provided that the node can be fenced" if loss["fencing"]["outcome"] == "unknown" else ""
            effect = effect or f"nothing that pcmklog checked keeps {rest} from running elsewhere{doubt}"
            alike.setdefault(effect, []).append(loss["node"])
        elif effect:
            yield f"If {loss['node']} fails, {effect}."
        yield from _describe_stranded(f"If {loss['node']} fails, ", loss["stranded"])
    yield from (f"If {' or '.join(nodes)} fails, {effect}." for effect, nodes in alike.items())


def _merge_advice(traps: Sequence[Row]) -> Iterator[str]:
    """Yield each sentence once, with the commands of all risks that have it."""
    steps: dict[str, list[str]] = {}
    for advice in dict.fromkeys(trap["advice"] for trap in traps if trap["advice"]):
        sentence, *commands = (line.strip() for line in advice.splitlines())
        steps.setdefault(sentence, []).extend(commands)
    return ("\n".join((sentence, *commands)) for sentence, commands in steps.items())


class _Writer(AnswerWriter):
    """Writes the sections on one cluster."""

    def __init__(self, cluster: Row) -> None:
        super().__init__(_list_names(cluster))
        self._cluster = cluster
        self._by_status = {key: [own for own in cluster["checks"] if own["status"] == key] for key in STATUSES}

    def write_header(self, answer: Row) -> list[Block]:
        cluster, zone = self._cluster, answer["display_timezone"]
        counts = ", ".join(f"{len(checks)} {status}" for status, checks in self._by_status.items() if checks)
        title = f"{answer['bundle']}{', cluster ' + cluster['name'] if cluster['name'] else ''}: {counts}"
        cib = cluster["cib"]
        is_zone_named = cib and cib["at"] and zone != NODE_TIME.name
        times = plain(f"Times are in {zone}." if self._by_status["failed"] and not is_zone_named else "")
        notes = (self.read_markup(flatten_text(note)) for note in cluster["notes"])
        scope = join_texts(_describe_cib(cib, zone) if cib else [], *notes, times)
        return [*make_paragraphs(plain(flatten_text(title)), tone="strong"), *make_paragraphs(scope)]

    def write_problems(self) -> Iterator[Block]:
        failed = self._by_status["failed"]
        yield from make_section(BEFORE_CHANGES, self.number_steps(self._cluster["precautions"]))
        for check in (check for check in failed if not check["told_by"]):
            names = ", ".join(one["name"] for one in failed if check["name"] in (one["name"], one["told_by"]))
            yield from make_section(f"Failed: {names}", self._write_risks(check["traps"], check["otherwise"] or ""))
        for check in self._cluster["checks"]:
            yield from make_section(f"Remark: {check['name']}", self._write_risks(check["remarks"], ""))
        yield from make_section("Open decisions", self.number_steps(self._cluster["closing_steps"]))

    def _write_risks(self, traps: Sequence[Row], consequence: str) -> list[Block]:
        shown, rest = traps[:MAX_LISTED], len(traps) - MAX_LISTED
        more = plain(f"To see {rest} more, add --format json." if rest > 0 else "")
        return [
            *list_texts([*map(self._describe_risk, shown), more]),
            *make_paragraphs(self.read_markup(consequence)),
            *make_section(HEADING, self.number_steps(_merge_advice(shown))),
        ]

    def _describe_risk(self, trap: Row) -> Text:
        text = self.cite(self.read_markup(flatten_text(trap["text"])), trap["evidence"][:1])
        return join_texts(text, describe_origin(origin["at"], origin)) if (origin := trap["set_by"]) else text

    def write_outlook(self) -> Iterator[Block]:
        cluster = self._cluster
        yield from make_section(
            "Current roles", list_texts(self.mark(_describe_roles(own)) for own in cluster["roles"])
        )
        if cluster["failover"]:
            heading = (
                "Resources that cannot run now" if cluster["cib"]["has_status"] else "Blocked by the configuration"
            )
            yield from make_section(heading, list_texts(map(self.mark, _describe_stranded("", cluster["blocked"]))))
            yield from make_section("If one node fails", self._write_losses())
        yield from make_section("If a node reboots", list_texts(map(plain, self._describe_reboot())))

    def _write_losses(self) -> Iterator[Block]:
        cluster = self._cluster
        has_status, node = cluster["cib"]["has_status"], cluster["failover"][0]["node"]
        yield from make_paragraphs(plain("" if has_status else NO_STATUS))
        if len(cluster["failover"]) == 1:
            yield from make_paragraphs(self.mark(f"Node {node} is the only node that is online."))
            return
        yield from list_texts(map(self.mark, _describe_losses(cluster)))
        if has_status and is_valid("node", node):
            yield from make_paragraphs(plain(SIMULATE))
            yield Code([f"crm_simulate --live-check --simulate --node-fail {node}"])

    def _describe_reboot(self) -> Iterator[str]:
        """Yield the result of the checks of a reboot, unless none of them could be made."""
        checks = [check for check in self._cluster["checks"] if check["question"] == "reboot"]
        if not any(check["status"] in ("failed", "passed") for check in checks):
            return
        groups = {
            "Expect problems, because {} failed.": [check["name"] for check in checks if check["traps"]],
            "See the remarks on {}.": [check["name"] for check in checks if check["remarks"] and not check["traps"]],
            "pcmklog could not check {}.": [check["name"] for check in checks if check["not_checked"]],
        }
        if not any(check["traps"] or check["remarks"] for check in checks):
            yield NO_REBOOT_RISK
        yield from (template.format(listing(names)) for template, names in groups.items() if names)

    def write_other_checks(self) -> Iterator[Block]:
        options = (plain(format_changed_option(option)) for option in self._cluster["changed_options"])
        yield from make_section("Changed from the defaults", list_texts(options))
        skipped: dict[str, list[str]] = {}
        for check in self._by_status["not checked"]:
            skipped.setdefault(check["not_checked"], []).append(check["name"])
        reasons = (f"pcmklog skipped {listing(names)} because {reason}" for reason, names in skipped.items())
        yield from make_section("Not checked", list_texts(end_sentence(self.read_markup(text)) for text in reasons))
        without_remarks = (check for check in self._by_status["passed"] if not check["remarks"])
        passed = (end_sentence(self.read_markup(check["holds"])) for check in without_remarks)
        yield from make_section("Passed", list_texts(passed))
