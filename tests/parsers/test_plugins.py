"""Format modules can be dropped into pcmklog/parsers, and an ordinary log loads few parsers."""

import json
import shutil
import subprocess
import sys

import pytest

from pcmklog.parsers.plugins import load_plugins
from tests.support.paths import ROOT
from tests.support.shapes import LOG

MODULES = {
    "shop_header": r"""
import re
from pcmklog.parsers._parts import HOST, PROGRAM
from pcmklog.parsers.timestamps.stamps import FACES
NAME, STAMP, ORDER = "shop", "iso", 99
HEADER = re.compile(rb"shop~(?P<ts>[\dT:-]+)~" + HOST + PROGRAM)
assert STAMP in FACES
""",
    "shop_reversed": r"""
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import chunks
from pcmklog.parsers.timestamps.times import parse_time
NAME, ORDER, BINARY, DATED = "reversed", 1, False, True
def wants(head):
    return b"~pohs" in head
def rewrite(blocks, when=None):
    assert when and parse_time(b"10:15:01") and Finder().find(b"no record") is None
    for block in chunks(blocks):
        yield b"".join(line[::-1] + b"\n" for line in block.split(b"\n")[:-1])
def told(head, when):
    return "Its lines were reversed."
""",
    "shop_spelling": """
NAME, MARKS = "spelling", (b"Kworum",)
def tidy(block):
    return block.replace(b"Kworum", b"Quorum")
""",
}
READ = """
import json, sys
from pathlib import Path
from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.state.status import output
from pcmklog.store import Store
store = Store()
read_bundle(open_bundle([Path("log")]), store, Catalog.load(), jobs=1)
output.read(store)
rows = store.rows("select format, note, daemon, kind from source join raw_event on id = source")
print(json.dumps([[[*row] for row in rows], [name for name in sys.modules if name.startswith("pcmklog.parsers.")]]))
"""


def read_in_process(folder, log):
    (folder / "log").write_text(log)
    return json.loads(subprocess.run([sys.executable, "-c", READ], cwd=folder, capture_output=True, check=True).stdout)


@pytest.mark.slow
def test_a_header_format_a_rewriter_and_a_tidier_can_be_dropped_in(tmp_path):
    package = shutil.copytree(ROOT / "pcmklog", tmp_path / "pcmklog")
    for name, code in MODULES.items():
        (package / "parsers" / f"{name}.py").write_text(code)
    line = "shop~2026-11-02T10:15:01~node1 pacemaker-controld[7]: warning: Kworum lost"
    rows, _ = read_in_process(tmp_path, line[::-1] + "\n")
    assert rows == [["reversed", "Its lines were reversed", "pacemaker-controld", "quorum.lost"]]


def test_the_package_has_no_dropped_in_module_of_its_own():
    assert load_plugins() == ((), ())


@pytest.mark.slow
def test_an_ordinary_log_loads_no_parser_of_pastes_exports_status_or_configuration(tmp_path):
    rows, modules = read_in_process(tmp_path, "\n".join(LOG * 20) + "\n")
    assert rows
    heavy = ("exports.", "records", "pasted.prefixed", "pasted.wrapped", "status", "config.cib_xml")
    assert [name for name in modules if name.removeprefix("pcmklog.parsers.").startswith(heavy)] == []


@pytest.mark.slow
def test_a_long_message_with_another_time_loads_no_parser_of_exports(tmp_path):
    line = "Nov 02 10:15:01 node1 pacemaker-controld[7]: warning: Quorum lost\n"
    long = f"Nov 02 10:15:02 node1 pacemaker-controld[7]: notice: {'word ' * 60} at Nov  2 10:15:00 2026\n"
    _, modules = read_in_process(tmp_path, line * 60 + long)
    assert [name for name in modules if ".exports" in name or name.endswith(".records")] == []
