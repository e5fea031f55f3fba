"""Read the rows and bars of the chart of an incident."""

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report


def spell(prose):
    return "".join(part if isinstance(part, str) else part["text"] for part in prose)


def get_chart(sample):
    return sample_report(SAMPLES / sample)["postmortem"]["incidents"][0]["chart"]


def list_titles(chart):
    return [[spell(row["title"]) for row in lane["rows"]] for lane in chart["lanes"]]


def find_row(chart, lane, title=None):
    rows = next(one["rows"] for one in chart["lanes"] if spell(one["rows"][0]["title"]) == lane)
    return next(row for row in rows if spell(row["title"]) == (title or lane))


def list_bars(row, *kinds):
    """Return the kind, the minutes and seconds of both ends, and the longest label of the bars of a row."""
    bars = (bar for bar in row["bars"] if not kinds or bar["kind"] in kinds)
    return [(bar["kind"], bar["began"][14:19], bar["ended"][14:19], spell(bar["labels"][0])) for bar in bars]
