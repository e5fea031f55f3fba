"""A report has the same content whichever other formats are written with it."""

import re

import pytest

from pcmklog.cli.commands.analyze import ReportFormat
from tests.support.paths import ROOT
from tests.support.selection import list_optional

IMAGE_LINK = re.compile(rb"^!\[Chart: .+\n\n", re.MULTILINE)  # the post-mortem links to a picture only if there is one


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [
        "ordering/late-database.tar.xz --incident i1 --redact",
        *list_optional("bundles/corosync3-healthy.tar.gz"),
    ],
)
def test_each_format_alone_is_the_same_as_among_all(run, tmp_path, words):
    sample, *options = words.split()

    def write(folder, formats):
        chosen = (f"--format={fmt}" for fmt in formats)
        run("analyze", ROOT / "sample_logs" / sample, *options, *chosen, "--output", folder)
        return {path.name: IMAGE_LINK.sub(b"", path.read_bytes()) for path in folder.glob("[!.]*")}

    together = write(tmp_path / "all", ReportFormat)
    alone = {name: content for fmt in ReportFormat for name, content in write(tmp_path / fmt, [fmt]).items()}
    assert len(alone) == len(together) == len(ReportFormat)
    assert [name for name in together if alone[name] != together[name]] == []
