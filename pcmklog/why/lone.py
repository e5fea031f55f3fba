"""Answer from a single CIB file.  It needs neither the pipeline nor a database, whatever its size."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pcmklog.model import PcmklogError
from pcmklog.parsers.config import _xml
from pcmklog.placement.cib import parse_cib
from pcmklog.placement.explain import explain
from pcmklog.privacy.cib import hide_secrets
from pcmklog.why.chains import Chains, Json, format_time
from pcmklog.why.present import explain_present, list_names, make_answer, refuse_name, resolve_name
from pcmklog.words import IN_UTC

HEAD_BYTES = 4096
MAX_BYTES = 128 << 20
NEED_PIPELINE = ("redact", "display_tz", "database", "rules", "messages")


def is_lone_cib(paths: Sequence[Path], options: Mapping[str, Any]) -> bool:
    """Return whether the input is one uncompressed CIB, and no option needs the pipeline."""
    if len(paths) != 1 or any(options.get(name) for name in NEED_PIPELINE) or not Path(paths[0]).is_file():
        return False
    with Path(paths[0]).open("rb") as file:
        return _xml.root(file.read(HEAD_BYTES)) == "cib"


def ask_file(path: Path, name: str | None, *, secrets: bool = False) -> Json:
    """Return the answer for a resource, a node or, without a name, the whole cluster."""
    status = path.stat()
    if status.st_size > MAX_BYTES:
        raise PcmklogError(f"{path} is larger than {MAX_BYTES >> 20} MB, the limit for a CIB.")
    placement = explain(parse_cib(path.read_bytes(), status.st_mtime))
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
    explain_present(answer, Chains(placement))
    return answer if secrets else hide_secrets(answer, cib)
