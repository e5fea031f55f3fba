"""Describe the cluster, its software and the logs, and give the warnings that apply to all times and results."""

from collections.abc import Iterable

from pcmklog.common.windows import CLOCK_NOISE_S
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Block, Piece, Text, end_sentence, join_texts, make_paragraphs, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.words import IN_UTC, NOBODY, NODE_TIME, listing, natural, version_key

PRODUCTS = ("pacemaker", "corosync", "cman")
MAX_NODES = 16
STACKS = {1: "with the Pacemaker plugin (ver: 0)", 2: "with the Pacemaker plugin (ver: 1)", 3: "on CMAN", 4: ""}
NODE_STACKS = {
    "plugin-v0": "the plugin with ver: 0",
    "plugin-v1": "the plugin with ver: 1",
    "cman": "CMAN",
    "corosync": "Corosync without the plugin",
}


def list_names(names: Iterable[str]) -> Text:
    """Return names as an English list, and count those beyond `MAX_NODES`."""
    ordered = sorted(names, key=natural)
    texts: list[Text] = [[Piece(name, "name")] for name in ordered[:MAX_NODES]]
    texts += [plain(f"{len(ordered) - MAX_NODES} others")] if ordered[MAX_NODES:] else []
    return join_texts(join_texts(*texts[:-1], separator=", "), *texts[-1:], separator=" and ")


def name_cluster(report: Report) -> Text:
    """Return "cluster `name`", or the names of several; nothing if the input has none."""
    if several := facts.get_rows(report, "clusters"):
        return [*plain("clusters "), *list_names(str(row.get("name")) for row in several)]
    name = facts.get_section(report, "cluster").get("name")
    return [*plain("cluster "), Piece(name, "name")] if name else []


def open_with_cluster(report: Report) -> Text:
    """Return the same for the beginning of a sentence."""
    cluster = name_cluster(report)
    return [Piece(cluster[0].text.capitalize()), *cluster[1:]] if cluster else []


def describe_software(report: Report) -> str:
    """Return the products with their versions, and the stack unless it is the current one."""
    found: dict[str, dict[str, None]] = {product: {} for product in PRODUCTS}
    for node in facts.list_members(report):
        for product, version in facts.get_versions(node, " (estimated)").items():
            if product in found and version:
                found[product][version] = None
    if all(version.endswith("(estimated)") for version in found["pacemaker"]):
        found["pacemaker"] |= dict.fromkeys(_list_dc_versions(report) if found["pacemaker"] else ())
    products = [
        f"{facts.format_product_name(name)} {listing(_drop_estimates(own))}" for name, own in found.items() if own
    ]
    software, stack = ", ".join(products), facts.format_cluster_stack(report)
    option = facts.get_section(report, "cluster").get("option")
    if software and option in STACKS and stack != "CMAN":
        return f"{software} {'' if option == 3 and found['cman'] else STACKS[option]}".strip()
    stack = stack if option else _describe_mixture(report) or stack
    if stack == "stack not known":
        return software
    return f"{software} ({stack})" if software else stack


def _list_dc_versions(report: Report) -> list[str]:
    """Return the versions of Pacemaker that the CIB states, without their build numbers."""
    rows = (row for row in facts.get_rows(report, "settings") if row.get("path") == "property.dc-version")
    stated = (str(value).partition("-")[0] for row in rows for value in row["values"].values() if value)
    return [version for version in stated if version_key(version)]


def _describe_mixture(report: Report) -> str:
    """Return which nodes use which stack; nothing if all use the same."""
    nodes: dict[str, list[str]] = {}
    for node in facts.get_rows(report, "nodes"):
        if node.get("stack"):
            nodes.setdefault(node["stack"], []).append(str(node["name"]))
    if len(nodes) < 2:
        return ""
    members = {stack: own for stack, own in sorted(nodes.items()) if stack != "remote"}
    if len(members) == 1:
        return "with remote nodes"
    return ", but ".join(f"{NODE_STACKS.get(stack, stack)} on {listing(own)}" for stack, own in members.items())


def _drop_estimates(versions: Iterable[str]) -> list[str]:
    known = [*versions]
    return [version for version in known if not version.endswith("(estimated)")] or known[:1]


def describe_period(report: Report) -> str:
    """Return the time that the logs cover, with its zone; without logs, the day of the findings."""
    first, last = facts.get_section(report, "bundle").get("span") or (None, None)
    if not (first and last):
        return wording.find_single_date(report)
    (day, began), (last_day, ended) = (wording.format_timestamp(at)[:19].split() for at in (first, last))
    period = f"{day} {began} to {last_day} {ended}"
    if day == last_day:
        period = f"{day}, {began}" if began == ended else f"{day}, {began} to {ended}"
    return f"{period} {wording.get_zone_name()}"


def describe_zones(report: Report) -> str:
    """Return the time zones of the log files, if the report uses another one."""
    zones = wording.format_other_zones(report)
    if zones and "paste" in facts.get_section(report, "postmortem"):
        return f"{_state_zone(report)} The nodes use {zones}."
    return f"Times are given in {wording.get_zone_name()}, but the nodes use {zones}." if zones else ""


def _state_zone(report: Report) -> str:
    """Return the zone of the report.  The lines of an excerpt are quoted with the times that they contain."""
    exception = ", except in quoted lines" if "paste" in facts.get_section(report, "postmortem") else ""
    return f"Times are given in {wording.get_zone_name()}{exception}."


def write_context(writer: Writer, *, has_period: bool = False) -> list[Block]:
    """Return the line below the title of a post-mortem, and the warnings that apply to all of it.

    A customer needs the period of the logs only in a document that says what did not happen, or that lists all outages.
    """
    report = writer.report
    has_period = has_period or writer.reader == "engineer" or not writer.postmortem["incidents"]
    case = facts.get_section(report, "case_notes").get("case", "")
    sentences = [
        _describe_cluster(report),
        plain(_describe_times(report, has_period=has_period)),
        plain(f"This is case {case}." if case else ""),
    ]
    members = [node for node in facts.list_members(report) if node["name"] != NOBODY]
    unlogged = [node["name"] for node in members if not any(node.get("span") or ())]
    if unlogged and len(unlogged) < len(members):
        sentences.append([*plain("There are no logs from "), *list_names(unlogged), Piece(".")])
    remarks = write_time_remarks(writer)
    return [*make_paragraphs(join_texts(*sentences)), *write_warnings(writer), *remarks]


def _describe_cluster(report: Report) -> Text:
    """Return the name of the cluster, its nodes and its software."""
    nodes = [str(node["name"]) for node in facts.list_members(report) if node["name"] != NOBODY]
    subject = open_with_cluster(report)
    if subject and nodes:
        subject = [*subject, Piece(" ("), *list_names(nodes), Piece(")")]
    elif nodes:
        subject = [*plain("Nodes " if nodes[1:] else "Node "), *list_names(nodes)]
    return end_sentence(join_texts(subject, plain(describe_software(report)), separator=", "))


def _describe_times(report: Report, *, has_period: bool) -> str:
    """Return the time zone, with the date if the logs have only one.  Otherwise the times have their own dates."""
    zone = wording.get_zone_name()
    opening = f"Times are in {zone}"
    if zone == NODE_TIME.name:
        opening = "Times are given as the nodes logged them"
    elif zone != IN_UTC.name and not wording.format_other_zones(report):
        opening = f"Times are the nodes' local time ({zone})"
    if date := wording.find_single_date(report):
        return f"{opening} on {date}."
    period = describe_period(report).removesuffix(f" {zone}")
    if not period:
        return ""
    return f"{opening}. The logs cover {period}." if has_period else f"{opening}."


def write_header(writer: Writer) -> list[Block]:
    """Return the line below the title of a summary."""
    report = writer.report
    subject = join_texts(open_with_cluster(report), plain(describe_software(report)), separator=", ")
    period = describe_period(report)
    has_logs = all(facts.get_section(report, "bundle").get("span") or [None])
    when = f"{'Logs from' if has_logs else 'Input from'} {period}." if period else ""
    if period and not has_logs and wording.get_zone_name() != NODE_TIME.name:
        when += f" {_state_zone(report)}"
    return make_paragraphs(join_texts([*subject, Piece(".")] if subject else [], plain(when)), tone="quiet")


def write_warnings(writer: Writer) -> list[Block]:
    """Return what limits the whole result: unread logs, cut files, and a chosen time range."""
    postmortem = writer.postmortem
    scope = facts.describe_time_range(writer.report)
    warnings = (postmortem.get("unread", ""), postmortem.get("incomplete", ""))
    return [
        *make_paragraphs(*map(writer.mark, warnings), tone="warning"),
        *make_paragraphs(writer.mark(f"{scope}." if scope else "")),
    ]


def describe_corrections(writer: Writer) -> str:
    """Return whose clocks pcmklog corrected, if the report has incidents or other events with a time."""
    if not (writer.postmortem["incidents"] or writer.postmortem.get("other_events")):
        return ""
    findings = [*filter(facts.is_clock_correction, writer.findings.values())]
    nodes = {finding["node"] for finding in findings}
    for node in facts.get_rows(writer.report, "nodes"):
        if abs(facts.get_section(node, "clock").get("offset_s") or 0.0) >= CLOCK_NOISE_S:
            nodes.add(node["name"])
    if not nodes:
        return ""
    clocks = f"the {'clock' if len(nodes) == 1 else 'clocks'} of {listing(sorted(nodes, key=natural))}"
    remark = f"pcmklog corrected {clocks}, so the log lines can show other times."
    return f"{findings[0]['title']} {remark}" if findings else remark


def write_time_remarks(writer: Writer) -> list[Block]:
    """Return what the times of the report rest on, and why cited lines can show other times."""
    remarks = (writer.postmortem["assumed"], describe_corrections(writer), describe_zones(writer.report))
    return make_paragraphs(writer.mark(" ".join(filter(None, remarks))), tone="quiet")
