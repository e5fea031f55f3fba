"""A secret that a mail program or a terminal moved to the next line is hidden in the raw lines too."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.reports import with_embedded_lines
from tests.support.shown_files import make_show, read_each_line

HEADER = "Mar  3 10:00:0{} alpha pacemaker-fenced[812]: "
MAIL = f"""\
{HEADER.format(1)}notice: Requesting that beta be
rebooted by the device pdu at the request of the controller
{HEADER.format(2)}warning: fence_ipmilan[77] stderr:
[ Executing: /usr/bin/ipmitool -I lanplus -H 192.0.2.9 -U administrator -P
Zq8wintermute chassis power status ]
{HEADER.format(4)}error: Operation 'reboot' targeting
beta by alpha for pacemaker-controld.815@alpha: No such device
"""
RECORDS = (
    f"{HEADER.format(1)}notice: Requesting that beta be rebooted by the device pdu",
    f"{HEADER.format(2)}error: Refused: passwd=Xk4neuromancer7Straylight for the device pdu",
    f"{HEADER.format(4)}error: Operation 'reboot' targeting beta by alpha for crmd.815@alpha: No such device",
    f"{HEADER.format(5)}notice: Requesting that beta be rebooted by the device ipmi",
)
TERMINAL = "".join(f"{one[:80]}\n{one[80:]}\n" for one in RECORDS)


@pytest.mark.slow
@pytest.mark.parametrize(("text", "parts"), [(MAIL, ["wintermute"]), (TERMINAL, ["Xk4neuro", "Straylight"])])
def test_no_part_of_it_is_in_the_page_the_redacted_copy_or_the_shown_file(run, tmp_path, text, parts):
    (tmp_path / "mail.txt").write_text(text)
    report = analyze([tmp_path / "mail.txt"], jobs=1)
    shown = str(report) + with_embedded_lines(render(report, "html"))
    run("redact", tmp_path / "mail.txt", "-o", tmp_path / "copy.tar")
    shown += (tmp_path / "copy.tar").read_text(errors="replace")
    shown += read_each_line(make_show([tmp_path / "mail.txt"]), "mail.txt")
    assert "Requesting that" in shown
    assert [part for part in parts if part in shown] == []
