"""`fleet like` ranks the same fault above one that only took the same course."""

import pytest

from pcmklog.cli.fleet.archive import Archive
from pcmklog.cli.fleet.like import find_similar_incidents
from pcmklog.cli.fleet.rows import add_bundle_id

ERROR = "Unable to connect/login to fencing device"


def make_tables(name, root, title="", **cause):
    incident = {"id": "i1", "title": title, "root": root, "headline": "FEN602", "causes": []} | cause
    finding = {"id": "f1", "incident": "i1", "code": "FEN602", "name": "failed", "severity": "error", "title": title}
    return add_bundle_id(name, {"bundles": [{"name": name}], "incidents": [incident], "findings": [finding]})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("given", "twin", "first"),
    [
        ({"causes": ["concluded (storage-full)"]}, {"reason": "no space"}, "twin"),
        ({"causes": ["unmanaged"]}, {"causes": ["no place (no recovery)"]}, "twin"),
        ({"causes": ["parameter changed"]}, {"title": f"It failed: {ERROR}."}, "twin"),
        ({"causes": ["parameter changed"]}, {"title": f"It failed: {ERROR}.", "causes": ["file differs"]}, "other"),
    ],
    ids=["two names", "a state as the cause", "the same error", "the same error of another cause"],
)
def test_the_same_fault_comes_first(tmp_path, given, twin, first):
    archive = Archive.made(tmp_path)
    archive.add(make_tables("twin", "MEM404", **twin), "2026-12")
    archive.add(make_tables("other", "ORD109", causes=["effect stands (masked)"]), "2026-12")
    found = find_similar_incidents(archive, make_tables("given", "ORD109", **given), "given", error=ERROR)
    assert found[0].bundle == first
