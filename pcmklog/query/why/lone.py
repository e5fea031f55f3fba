"""Answer from a single CIB file.  It needs neither the pipeline nor a database, whatever its size."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.display import AUTO
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.pasted.cib import CibText, begins_in, find_cib
from pcmklog.query.why.chains import Chains, Json, format_time
from pcmklog.query.why.present import explain_present, list_names, make_answer, refuse_name, resolve_name
from pcmklog.report.privacy.secrets.cib import hide_secrets
from pcmklog.state.placement.explain import explain
from pcmklog.words import IN_UTC

HEAD_BYTES = 1 << 16
MAX_BESIDE_BYTES = 1 << 16
NEED_PIPELINE = ("redact", "database", "rules", "messages")
# Log lines, a mail, and the output of crm_mon or a like command.
MORE_TO_READ = compile_lazily(rb"\d:\d\d:\d\d|\]: |\((?:ocf|lsb|systemd|stonith):|<resource ")


def find_lone_cib(paths: Sequence[Path], options: Mapping[str, Any]) -> CibText | None:
    """Return the CIB if the input is one uncompressed file with little else, and no option needs the pipeline."""
    if len(paths) != 1 or any(options.get(name) for name in NEED_PIPELINE) or not Path(paths[0]).is_file():
        return None
    if options.get("display_tz") not in (None, "", AUTO):  # a CIB does not say which zone the nodes use
        return None
    with Path(paths[0]).open("rb") as file:

        def peek(size: int) -> bytes:
            file.seek(0)
            return file.read(size)

        head = peek(HEAD_BYTES)
        is_encoded = b"\0" in head or (b"\r" in head and b"\n" not in head)  # an archive, UTF-16, or of an old Mac
        text = find_cib(peek) if not is_encoded and begins_in(head) else None
        if text is None or text.is_part:
            return None
        beside = text.remove_from(peek, text.last + MAX_BESIDE_BYTES)
    return None if len(beside) == text.last + MAX_BESIDE_BYTES or MORE_TO_READ.search(beside) else text


def ask_file(path: Path, text: CibText, name: str | None, *, secrets: bool = False, shell: str | None = None) -> Json:
    """Return the answer for a resource, a node or, without a name, the whole cluster; `text` is the CIB of the file."""
    placement = explain(parse_cib(text, path.stat().st_mtime))
    cib, known = placement.cib, list_names(placement)
    subject = resolve_name(name, known) if name else None
    if name and subject is None:
        raise refuse_name(name, known)
    answer = make_answer(subject, IN_UTC.name)
    answer["input"] = {
        "file": path.name,
        "kind": "scheduler input" if cib.executed else "cib.xml",
        "node": None,
        "time": format_time(cib.executed, IN_UTC),
        "has_status": cib.has_status,
    }
    chains = Chains(placement, shell=shell)
    explain_present(answer, chains)
    answer |= chains.write_frame()
    answer["notes"] += (f"{path.name}: {remark}" for remark in text.remarks)
    return answer if secrets else hide_secrets(answer, cib)
