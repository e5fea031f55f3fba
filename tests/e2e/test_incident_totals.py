"""On recorded trials, an incident has one ID and a service has one total, and both agree with the timeline."""

import re
from collections import Counter
from itertools import pairwise

import pytest

from pcmklog.analyze import build_report
from pcmklog.query.sql.store_views import StoreViews
from pcmklog.report import render
from pcmklog.report.narrative.lengths import spell_range
from tests.support import shared
from tests.support.documents import fold
from tests.support.impact_laws import list_impact_disagreements
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow

IDS_OF_RELEASE_0_9 = {
    "four9130": """
        i11=FRK202 i4=ORD109 i12=VER310 i13=ORD104 i10=RSC803 i3=FRK205 i9=SYS953 i8=FRK202 i7=RSC803 i2=CFG701
        i6=RSC802 i1=RSC806 i5=RSC803
    """,
    "guests102": """
        i6=RSC803 i3=RSC801 i5=RSC803 i2=ORD109 i4=RSC803 i1=SYS961
    """,
    "pair622": """
        i13=FRK203 i12=CFG705 i21=RSC803 i11=MEM404 i19=RSC803 i20=RSC802 i10=MEM404 i18=FRK202 i9=FRK203 i8=ORD101
        i17=RSC803 i7=RSC806 i6=FRK205 i5=ORD109 i4=RSC803 i16=RSC810 i3=ORD101 i15=RSC803 i2=CFG705 i14=RSC804
        i1=MEM404
    """,
    "pair9108": """
        i8=MEM404 i15=RSC803 i16=RSC802 i7=ORD103 i14=RSC803 i13=RSC802 i6=MEM404 i12=RSC803 i5=FRK202 i11=RSC803
        i4=CFG709 i10=RSC803 i3=MEM404 i2=CFG701 i9=RSC802 i1=MEM404 i17=ORD104
    """,
    "pair9113": """
        i7=CFG705 i6=FRK209 i18=RSC803 i5=CFG701 i17=RSC803 i16=FRK202 i4=RSC806 i15=RSC802 i14=FRK203 i3=CFG701
        i2=ORD109 i13=RSC802 i12=RSC802 i11=RSC803 i20=ORD104 i19=VER310 i1=ORD109 i10=RSC802 i8=RSC803 i9=RSC804
    """,
    "pair9121": """
        i4=CFG709 i14=RSC802 i13=RSC803 i12=FRK203 i10=RSC803 i11=RSC802 i3=CFG705 i9=RSC803 i15=ORD104 i2=ORD101
        i1=MEM404 i8=RSC803 i7=RSC810 i6=RSC802 i5=RSC804
    """,
    "pair9128": """
        i12=RSC803 i11=RSC802 i10=FRK202 i6=FRK203 i9=RSC803 i5=ORD101 i4=ORD109 i3=RSC801 i13=VER310 i8=RSC803
        i2=CFG701 i7=RSC804 i1=CFG705 i14=ORD104
    """,
    "trio": """
        i21=RSC802 i20=RSC803 i18=RSC803 i19=RSC804 i22=MEM405 i17=RSC803 i16=RSC803 i6=MEM404 i5=ORD101 i15=RSC803
        i14=RSC810 i4=MEM404 i13=FRK203 i12=RSC803 i10=RSC803 i11=RSC802 i9=RSC803 i8=RSC802 i3=ORD109 i2=ORD109
        i1=RSC801 i7=RSC803
    """,
    "trio9102": """
        i10=MEM404 i9=FRK203 i20=ORD104 i18=RSC803 i17=FRK202 i8=RSC806 i7=ORD109 i19=MEM405 i6=ORD108 i16=RSC803
        i5=ORD101 i15=RSC803 i14=RSC803 i13=RSC803 i4=SYS953 i3=CFG705 i2=CFG701 i1=ORD109 i12=RSC810 i11=RSC802
    """,
}
"""The incidents of each trial in order of time, each with the code of its root.  Stored notes use these IDs.

Release 0.9 also reported i18 of pair9108, a wrong order of two daemons that the log refutes.
"""
DURATION = re.compile(r"(\w+) \((?:only [\w-]+, |twice, |about )*(?:(\d+) to |(up to) )?(\d+) seconds?\)")


def examine_trial(name):
    return examine_once(next((SAMPLES / "trials" / name).glob("*-logs.tar.xz")))


@pytest.fixture(scope="module")
def analyses():
    known = {}

    def analyze_trial(name):
        with shared.observe(f"{__name__} {name}"):
            if name not in known:
                done = examine_trial(name).write_tables()
                known[name] = done, build_report(done)
        return known[name]

    yield analyze_trial
    for done, _ in known.values():
        done.store.close()


def list_rows(report):
    """Return the cells of the table with which the post-mortem opens."""
    summary = render(report, "postmortem").replace("`", "").partition("## Summary")[2].partition("\n## ")[0]
    return [[cell.strip() for cell in row.split("|")[1:5]] for row in summary.splitlines() if row.startswith("|")][2:]


@pytest.mark.parametrize("name", IDS_OF_RELEASE_0_9)
def test_an_id_reaches_the_same_incident_as_in_release_0_9(name):
    done = examine_trial(name)
    by_id = {finding.id: finding for finding in done.findings}
    roots = sorted(
        (by_id[incident.root].at or 0.0, incident.id, by_id[incident.root].code) for incident in done.incidents
    )
    assert {f"{key}={code}" for _, key, code in roots} == {*IDS_OF_RELEASE_0_9[name].split()}
    began = {key: at for at, key, _ in roots}
    times = [began[item.partition("=")[0]] for item in IDS_OF_RELEASE_0_9[name].split()]
    assert all(later > earlier - 1 for earlier, later in pairwise(times))
    assert "f1" in next(incident.findings for incident in done.incidents if incident.id == "i1")


@pytest.mark.parametrize("name", ["trio", "pair9108", "guests102", "four9130"])
def test_durations_and_fencings_agree_with_the_entries(analyses, name):
    assert list_impact_disagreements(*analyses(name)) == []


@pytest.mark.parametrize("name", ["trio", "pair9108"])
def test_each_total_is_the_sum_of_its_rows_in_every_output(analyses, name):
    done, report = analyses(name)
    least, most = Counter(), Counter()
    for label, _, downtime, _ in list_rows(report):
        occasion = label if label in ("planned", "other") else "unplanned"
        for service, low, is_open, high in DURATION.findall(downtime):
            least[service, occasion] += 0 if is_open else int(low or high)
            most[service, occasion] += int(high)
    sums = {key: (least[key], most[key]) for key in most}
    assert {occasion for _, occasion in sums} >= {"planned", "unplanned"}
    assert len({service for service, _ in sums}) == 2  # the two groups, and none of their members

    StoreViews(done.store)
    query = "select service, occasion, sum(min_seconds), sum(max_seconds) from service_outages group by all"
    assert {row[:2]: row[2:] for row in done.store.connection.execute(query).fetchall()} == sums
    in_json = {row["service"]: row for row in report["postmortem"]["span"]["downtime"]}
    text, page = fold(render(report, "postmortem")), render(report, "html")
    for (service, occasion), bounds in sums.items():
        total = in_json[service][occasion]
        assert (total["downtime_min_s"], total["downtime_max_s"]) == bounds
        assert re.search(rf"{service} was down [^,]+, for {spell_range(*bounds)}", text)
        assert f", {spell_range(*bounds)}</td>" in page


def test_sql_gives_the_incident_and_the_service_of_a_resource(analyses):
    done, _ = analyses("pair9108")
    StoreViews(done.store)
    query = (
        "select service, incident from outages where resource = 'cache-kv' and began::timestamp::time between ? and ?"
    )
    assert done.store.connection.execute(query, ["13:22:30", "13:22:35"]).fetchall() == [("cache", "i11")]
    assert done.store.connection.execute(query, ["13:30:20", "13:30:30"]).fetchall() == [("cache", None)]


def test_the_greatest_impact_leads_and_keeps_its_id(analyses):
    _, report = analyses("pair9108")
    assert report["incidents"][0]["id"] == "i3"
    summary = fold(render(report, "text"))
    together = "cache was down for 73 seconds and resource group shop for 72 seconds, between 13:28:23 and 13:29:36"
    assert together in summary
    assert [row[0] for row in list_rows(report)][:4] == ["i8", "i16", "i15", "planned"]


def test_two_nodes_that_fence_each_other_are_two_fencings(analyses):
    _, report = analyses("pair9108")
    text = fold(render(report, "postmortem"))
    assert "Node kyiv was fenced twice. Node lima was fenced 4 times." in text
    race = text.partition("## Incident i6:")[2].partition("## Incident")[0]
    assert [fenced for label, _, _, fenced in list_rows(report) if label == "i6"] == ["lima, kyiv"]
    assert {*re.findall(r"went down without a shutdown while (\w+) was fencing it", race)} == {"kyiv", "lima"}
    assert "did not fence" not in race
    assert "Both nodes applied the same 7-second fencing delay" in race
    assert "--set-parameter pcmk_delay_base --parameter-value kyiv:15s" in text
    assert not re.search(r"set(-parameter)? pcmk_delay_max|pcmk_delay_max=15", text)
