"""The findings as the report has them: each with its key, its lines of proof, and these in their surroundings."""

from collections.abc import Container, Iterator, Mapping, Sequence
from hashlib import sha256

from pcmklog.common.spans import split_runs
from pcmklog.incidents.findings.caveats import Caveats, compute_confidence
from pcmklog.ingest.time.local_time import LocalTimes
from pcmklog.model import EntryName, Evidence, Finding, Line, Section
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.store import Row, Store
from pcmklog.words import format_iso

CONTEXT = 5  # lines before and after a proof
IN_CONTEXT = 12  # lines of proof that are shown in their surroundings
LONGEST = 2000  # letters of a line


def build_evidence_row(evidence: Evidence) -> Section:
    """Return a line of evidence as an object of the JSON report."""
    return {"node": evidence.node, "file": evidence.file, "line": evidence.line, "text": evidence.text}


def build_finding_rows(store: Store, findings: Sequence[Finding], missed: Sequence[Section]) -> list[Section]:
    """Return the report's key `findings`; `missed` is its key `not_checked`."""
    caveats = Caveats(store, missed)
    faces = LocalTimes(store).format_times([(f.node or next(iter(f.nodes), None), f.at) for f in findings])
    rows = [_finding(*each) for each in zip(findings, _proofs(store, findings), faces, strict=True)]
    for row, finding in zip(rows, findings, strict=True):
        found = caveats.of(finding, row["evidence"])
        row["against"] = [caveat.text for caveat in found]
        row["confidence"] = compute_confidence(finding, row["evidence"], found)
    taken: dict[str, int] = {}
    for row in rows:
        again = taken[row["key"]] = taken.get(row["key"], 0) + 1
        row["key"] += f"-{again}" if again > 1 else ""
    return rows


def build_context(store: Store, findings: Sequence[Section], abridged: Container[str] = ()) -> dict[str, list[Section]]:
    """Return the report's key `context`: for each finding, its evidence with the lines around it.

    The findings whose ids are in `abridged` get an empty list.
    """
    chosen = [finding for finding in findings if finding["id"] not in abridged]
    paths = {line["file"] for finding in chosen for line in finding["evidence"][:IN_CONTEXT]}
    sources = {row.path: row for row in store.sources if row.path in paths}
    # In the order of the text, so that each part of it is unpacked once.
    ordered = sorted(chosen, key=lambda finding: [(line["file"], line["line"]) for line in finding["evidence"][:1]])
    told = {finding["id"]: _context(store, sources, finding["evidence"]) for finding in ordered}
    return {finding["id"]: told.get(finding["id"], []) for finding in findings}


def _finding(finding: Finding, evidence: list[Section], face: str | None) -> Section:
    return {
        "id": finding.id,
        "code": finding.code,
        "name": finding.name,
        "severity": finding.severity,
        "node": finding.node,
        "nodes": list(dict.fromkeys(n for n in (finding.node, *finding.nodes) if n)),
        "at": format_iso(finding.at),
        "until": format_iso(finding.until),
        "title": finding.title,
        "explanation": finding.explanation,
        "advice": finding.advice,
        "confidence": finding.confidence,
        "caused_by": list(finding.caused_by),
        "link": finding.link._asdict() if finding.link else None,
        "evidence": evidence,
        "key": _key(finding, evidence),
        "local": face,
        "resources": list(finding.resources),
        "operation": finding.operation or None,
        "daemon": finding.daemon or None,
        "pid": finding.pid,
        "other_pids": list(finding.other_pids),
        "variant": finding.variant or None,
        "quote": finding.quote or None,
        "omits_node": finding.omits_node,
        "timeline_entry": _name_entry(finding.entry) if finding.entry else None,
    }


def _name_entry(entry: EntryName) -> Section:
    return {"kind": entry.kind, "node": entry.node, "at": format_iso(entry.ts)}


def _key(finding: Finding, evidence: Sequence[Section]) -> str:
    """The same for the same bundle, whatever else is found in it: code, node and the strongest proof make it."""
    proof = next((f"{line['file']}:{line['line']}" for line in evidence), finding.title)
    digest = sha256("\n".join((finding.code, finding.node or "", proof)).encode("utf-8", "surrogatepass"))
    return f"{finding.code}-{digest.hexdigest()[:8]}"


def _proofs(store: Store, findings: Sequence[Finding]) -> Iterator[list[Section]]:
    """The lines behind the proofs of each finding: first the best line of each, then their further witnesses."""
    wanted: dict[int | Line, None] = dict.fromkeys(proof for f in findings for proof in _strongest(f))
    known = dict(zip(wanted, store.evidences([*wanted]), strict=True))
    for finding in findings:
        by_proof = [known[proof] for proof in _strongest(finding)]
        ordered = [lines[0] for lines in by_proof if lines] + [line for lines in by_proof for line in lines[1:]]
        lines = [build_evidence_row(line) for line in dict.fromkeys(ordered)][:MAX_EVIDENCE]
        yield [line | {"node": line["node"] or finding.node} for line in lines]


def _strongest(finding: Finding) -> list[int | Line]:
    """As many proofs as are shown, and some more, for two may stand on one line."""
    return list(dict.fromkeys(finding.evidence))[: 2 * MAX_EVIDENCE]


def _context(store: Store, sources: Mapping[str, Row], evidence: list[Section]) -> list[Section]:
    """Proofs that stand near each other share one excerpt."""
    by_file: dict[str, list[Section]] = {}
    for line in evidence[:IN_CONTEXT]:
        by_file.setdefault(line["file"], []).append(line)
    excerpts = []
    for path, lines in by_file.items():
        source = sources[path]
        above = source.first_line - 1
        parts = (n + above for line in lines for n in store.find_line_parts(source.id, line["line"] - above))
        for group in split_runs(sorted(parts), lambda last, number: number - last <= 2 * CONTEXT + 1):
            first = max(source.first_line, group[0] - CONTEXT)
            inside = store.quote_lines(
                source.id, first - source.first_line + 1, group[-1] + CONTEXT - source.first_line + 1
            )
            excerpts.append(
                {
                    "file": path,
                    "node": lines[0]["node"],
                    "first_line": first,
                    "marked": group,
                    "lines": [text[:LONGEST] for text in inside],
                }
            )
    return excerpts
