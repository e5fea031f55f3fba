"""What fills several lines of a paste is one record, and is quoted whole."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.database.wrapped_lines import join_broken_lines
from pcmklog.ingest.files.excerpts import group_lines
from pcmklog.parsers.long_messages import find_deciding_line

HEAD = "Nov  2 10:15:01 alpha "
AGENT = f"{HEAD}VirtualDomain(vm)[2112]: ERROR: Configuration file"
TOKEN = f"{HEAD}corosync[21]:   [TOTEM ] A processor failed."
FAILED = "* web_start_0 on front-02 'unknown error' (1): call=61, status=complete, exitreason='No such device',"


def list_long_records(*lines):
    records = group_lines(1, join_broken_lines(lines, has_status=True))
    return [(one.first, one.last, one.kind, one.text) for one in records if one.last > one.first]


@pytest.mark.parametrize(
    ("lines", "last"),
    [
        ([AGENT, "/etc/vm.xml does not exist."], 2),
        (
            [AGENT, " /etc/vm.xml does not exist.", f"{TOKEN} It is followed by many more words than fit into a mail."],
            2,
        ),
        ([f">>> {AGENT} ", ">", ">> /etc/vm.xml does not exist.", f">>> {TOKEN}"], 3),
        ([AGENT, "/etc/vm.xml", "does not exist.", TOKEN], 3),
    ],
)
def test_a_wrapped_record_is_one(lines, last):
    assert list_long_records(*lines) == [(1, last, "line", f"{AGENT} /etc/vm.xml does not exist.")]


@pytest.mark.parametrize(
    "below", ["Any ideas", "The node was gone then.", "is that normal?", "...", "[snip]", "beta:", "[root@alpha ~]# ls"]
)
def test_what_a_person_wrote_below_a_record_stays_apart(below):
    assert list_long_records(AGENT, below, TOKEN) == []


@pytest.mark.parametrize("width", [70, 76, 81, 84])
def test_a_failed_action_that_was_cut_inside_a_field_is_one_line(width):
    assert list_long_records("Failed Actions:", FAILED[:width], FAILED[width:]) == [(2, 3, "line", FAILED)]


def test_an_oops_reaches_to_the_end_of_its_trace():
    said = ["------------[ cut here ]------------", "kernel BUG at fs/gfs2/glock.c:280!", "Modules linked in: gfs2"]
    said += ["Call Trace:", " gfs2_put_super+0x1/0x20 [gfs2]", "---[ end trace 09c2d4e1a7b3f655 ]---", "eth0: link up"]
    lines = [f"{HEAD}kernel: {text}" for text in said]
    assert list_long_records(*lines, TOKEN) == [(1, 6, "oops", "\n".join(lines[:6]))]


def test_the_output_of_each_operation_is_one_record():
    said = [(7, "Traceback (most recent call last):"), (7, "KeyError: 'plug'"), (8, "Failed"), (8, "Usage: x")]
    lines = [f"{HEAD}stonith-ng[9]: warning: fence_x[{pid}] stderr: [ {text} ]" for pid, text in said]
    assert list_long_records(*lines) == [(1, 2, "output", "\n".join(lines[:2])), (3, 4, "output", "\n".join(lines[2:]))]


@pytest.mark.parametrize(
    ("printed", "deciding"),
    [
        (["Traceback (most recent call last):", '  File "x", line 1', "    raise error", "a.b.Timeout: slow", ""], 3),
        (["Usage: tool [-f]", "  -f  do not fail", "tool: unrecognized option '-x'"], 2),
        (["ocf-exit-reason:Couldn't mount", "mount: unknown filesystem type 'gfs2'"], 1),
        (["starting", "ocf-exit-reason:No address"], 1),
    ],
)
def test_the_deciding_line_of_an_output(printed, deciding):
    assert find_deciding_line(printed) == deciding


def test_evidence_is_the_whole_record(tmp_path):
    above = f"{HEAD}cib[3726]:    error: qb_sys_mmap_file_open: couldn't"
    below = "open file /dev/shm/qb-cib_rw-control-3726-3727-9: Permission denied (13)"
    (tmp_path / "mail.txt").write_text(f"> {above}\n> {below}\n")
    report = analyze([tmp_path / "mail.txt"], jobs=1)
    finding = report["findings"][0]
    assert [piece["marked"] for piece in report["context"][finding["id"]]] == [[1, 2]]
    assert [(line["line"], line["text"]) for line in finding["evidence"]] == [(1, f"{above} {below}")]
