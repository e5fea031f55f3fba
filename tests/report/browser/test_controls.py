"""The fields and buttons of the HTML report do what they show."""

import io
import shlex
from base64 import b64decode

import pytest
from PIL import Image

from tests.support.page import LATE_DATABASE, ROWS, render_sample
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

SAVE_IN_PAGE = """window.saved = new Promise((done) => { URL.createObjectURL = (blob) => {
  Object.assign(new FileReader(), { onload: ({ target }) => done(target.result) }).readAsDataURL(blob);
  HTMLAnchorElement.prototype.click = () => {}; }; }); 0"""


def read_value(reader, name):
    return reader.evaluate(f"document.getElementById('{name}').value")


def test_zooming_the_timeline_leaves_the_pane_closed(reader):
    reader.open(render_sample(LATE_DATABASE), size=(800, 900), query="#timeline")
    reader.click("#tools [data-move=in]")
    assert "from=" in reader.evaluate("location.search")
    assert reader.read("#log") == []


@pytest.mark.parametrize(
    ("zone", "typed", "moment"),
    [("UTC", "10:52", "2026-12-26 10:52"), ("UTC-10:52", "23:58:30", "2026-12-25 23:58:30"),
     ("UTC-10:52", "0:01:05", "2026-12-26 00:01:05")],
)  # fmt: skip
def test_a_time_without_a_date_is_within_the_logs(reader, zone, typed, moment):
    reader.open(render_sample(LATE_DATABASE), query=f"?tab=log&zone={zone}")
    reader.click(".log-filters summary")
    reader.fill("#log-at", typed)
    assert (read_value(reader, "log-at"), reader.read("#log-at[aria-invalid=true]")) == (moment, [])


def test_a_menu_shows_a_typed_filter_and_replaces_it(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log&node=app1")
    reader.fill("#log-text", "api node:APP2 level:crit")
    assert (read_value(reader, "log-node"), read_value(reader, "log-level")) == ("app2", "crit")
    reader.fill("#log-level", "")
    reader.fill("#log-node", "app1")
    assert (read_value(reader, "log-text"), {*reader.read("#log-rows .on")}) == ("api", {"app1"})


def test_an_anchor_matches_at_the_beginning_of_the_message(reader, run):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log")
    reader.fill("#log-text", r"/^Transition 7 \(/")
    assert [words[:24] for words in reader.read(f"{ROWS} .words")] == ["Transition 7 (Complete=4"]
    assert reader.read(f"{ROWS} mark") == ["Transition 7 ("]
    options = shlex.split(reader.evaluate("document.getElementById('log-command').textContent"))[3:]
    assert "Transition 7 (Complete=4" in run("lines", SAMPLES / LATE_DATABASE, *options).stdout
    reader.fill("#log-text", r"/^Complete=4/")
    assert reader.read(ROWS) == []


def test_a_chart_is_saved_in_the_light_colours_from_a_dark_page(reader):
    reader.open(render_sample(LATE_DATABASE), dark=True)
    reader.evaluate(SAVE_IN_PAGE)
    reader.click(".chosen .chart-save")
    with Image.open(io.BytesIO(b64decode(reader.evaluate("saved").partition(",")[2]))) as image:
        assert max(image.convert("RGB").getcolors(1 << 20))[1] == (255, 255, 255)


def test_the_cluster_tab_has_the_same_interruptions_as_the_services_tab(reader):
    reader.open(render_sample(LATE_DATABASE))
    read_rows = "[...document.querySelectorAll('{} .outages tbody tr')].map((row) => row.textContent)".format
    of_cluster = reader.evaluate(read_rows("#cluster"))
    assert of_cluster == reader.evaluate(read_rows(".of-service"))
    assert any("Incident i1" in row for row in of_cluster)


def test_each_setting_of_a_decision_cites_its_own_line(reader):
    reader.open(render_sample(LATE_DATABASE))
    places = reader.evaluate("""[...[...document.querySelectorAll('main li')]
      .find((item) => item.textContent.includes('is only 100')).querySelectorAll('[data-place]')]
      .map((link) => link.dataset.place.split('/').at(-1))""")
    assert places == ["pe-input-8.bz2:50", "pe-input-8.bz2:54"]
