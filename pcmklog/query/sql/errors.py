"""What DuckDB says of a question that it cannot answer, as one sentence with the names that may have been meant."""

import re
from collections.abc import Mapping, Sequence
from difflib import get_close_matches

from pcmklog.common.lazy_regex import compile_lazily

TABLE = compile_lazily(r"Table with name (\S+) does not exist")
COLUMN = compile_lazily(r"[Cc]olumn (?:named |with name )?\"([^\"]+)\"")
PLACE = compile_lazily(r"\n\nLINE (\d+): (.*)\n( *)\^")
HINT = compile_lazily(r"\n*(Did you mean|Candidate).*", re.DOTALL)
KIND = compile_lazily(r"^(?:[A-Z][A-Za-z ]+ Error: )+")
OTHER_NAMES = {
    "at": "time", "date": "time", "host": "node", "hostname": "node", "message": "text", "msg": "text", "path": "file",
    "process": "daemon", "program": "daemon", "start": "began", "end": "ended", "timestamp": "time", "ts": "time",
    "type": "kind", "life": "processes", "sequence": "startups", "service": "resources", "raw": "log", "lines": "log",
}  # fmt: skip
"""What people, and the tables behind the views, call these things."""
CLOSED = "file system operations are disabled"


def explain_sql_error(text: str, known: Mapping[str, Sequence[str]]) -> str:
    """Turn a DuckDB error into one sentence that suggests similar names; `known` has the columns of each view."""
    if CLOSED in text:
        return "No file can be read or written from SQL; `--format csv --output FILE` writes the answer to a file."
    place = PLACE.search(text)
    said = HINT.sub("", KIND.sub("", text.partition("\n\nLINE")[0])).strip().rstrip("!.")
    if table := TABLE.search(text):
        return f"DuckDB says: {said}. {_nearest(table[1], [*known], 'The views are')}"
    if column := COLUMN.search(text):
        asked = place[2] if place else ""
        inside = [name for name in known if re.search(rf"\b{name}\b", asked)] or [*known]
        columns = [*dict.fromkeys(each for name in inside for each in known[name])]
        every = f"The columns of {inside[0]} are" if len(inside) == 1 else ""
        return f"DuckDB says: {said}. {_nearest(column[1], columns, every)}"
    if place:
        begin = len(place[3]) - len(f"LINE {place[1]}: ")
        near = place[2][begin:][:30].strip()
        said += f" (line {place[1]}, near `{near}`)" if near else ""
    return f"DuckDB says: {said}."


def _nearest(name: str, names: Sequence[str], every: str) -> str:
    """Names that are like this one; all where none is."""
    plain = name.strip('"').rpartition(".")[2].lower()
    near = [OTHER_NAMES[plain]] if OTHER_NAMES.get(plain) in names else []
    near = [*dict.fromkeys([*near, *get_close_matches(plain, names, 3, 0.6)])]
    if near:
        return f"Nearest: {', '.join(near)}."
    return f"{every} {', '.join(names)}." if every else "`describe VIEW` lists the columns of a view."
