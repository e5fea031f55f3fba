"""A search of large logs finds the same lines as one of small logs."""

from math import inf

import pytest

from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.state.host.logs.search import AUTOMATON_BYTES, search_system_logs
from tests.support.logs import COROSYNC_START, corosync, loaded, text

HEADER = "Nov 22 07:10:00 node1 shopd[7]: "
MARKED = [f"{HEADER}{message}" for message in ("apple", "an apple and a pear", "pearl", "(a.b)")]


@pytest.mark.parametrize("size", [0, AUTOMATON_BYTES // 2])
def test_each_line_with_a_mark_is_found_once(tmp_path, size):
    filler = [f"{HEADER}order paid (axb)"] * (size // 50)
    log = text(corosync(0, COROSYNC_START)) + "".join(f"{line}\n" for line in (*MARKED[:2], *filler, *MARKED[2:]))
    store = loaded(tmp_path, {"node1/messages": log})
    hits = search_system_logs(store, find_chunks(store, -inf, inf), (b"apple", b"pear", b"pearl", b"(a.b)"))
    assert [hit.text for hit in hits] == MARKED
