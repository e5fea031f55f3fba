"""`pcmklog show` finds what a report cites, compares the copies of a file, and says why it cannot."""

import gzip
import io
import json
import random
import tarfile

import pytest

from pcmklog import analyze
from pcmklog.ingest.files import read
from pcmklog.model import PcmklogError
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.comparison import list_changes
from pcmklog.query.show.output import render_json, render_text
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.secrets.masking import HIDDEN
from tests.support.diagnosis import line, start
from tests.support.paths import SAMPLES

NODES = ("alpha1", "beta2", "gamma3")
SQUID = (
    "http_port {port}\nworkers 2\nvisible_hostname {node}\nworkers 3\ncache_peer up1 parent 3128 0 login=svc:{word}\n"
)
SECTIONS = "#==[ Command ]====#\n# /bin/true\n\n#==[ Configuration File ]====#\n# /etc/exports\n/srv/a\n/srv/b\n"


def write_log(node):
    jobs = (line(second, f"cron[7]: job {second} ran").replace(" n2 ", f" {node} ") for second in range(1, 31))
    return "".join([*jobs, *start(100, "ok", node=node)])


def pack(files):
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w:gz") as tar:
        for name, data in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    return packed.getvalue()


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    files = {f"{node}/var/log/messages": write_log(node) for node in NODES}
    for node, port, word in zip(NODES, (8080, 3128, 3128), ("nougat", "marzipan", "marzipan"), strict=True):
        files[f"{node}/etc/squid.conf"] = SQUID.format(port=port, node=node if port == 8080 else "beta2", word=word)
        files[f"{node}/etc/corosync/authkey"] = f"{word}\n"
        files[f"{node}/settings.txt"] = f"retries 3\nrelay via {word}\n"
    files |= {
        "alpha1/etc/exports": "/srv/a\n",
        "beta2/etc/exports": "/srv/a\n",
        "alpha1/old.tar.gz": pack({"log/app.log.1.gz": gzip.compress(b"first\nsecond \x1b[2J\nthird\n")}),
        "alpha1/core": b"\x7fELF" + bytes(range(256)),
        "alpha1/etc/server.dat": "-----BEGIN PRIVATE KEY-----\nabc\n",
        "alpha1/etc/db-password.inc": "correct horse\n",
        "alpha1/empty": "",
        "gamma3/nfs.txt": SECTIONS.replace("exports", "sysctl.conf"),
    }
    root = tmp_path_factory.mktemp("show") / "logs"
    for name, data in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(data if isinstance(data, bytes) else data.encode())
    return root


@pytest.fixture(scope="module")
def examined(folder):
    return examine([folder], jobs=1)


def show(done, place, context=1, *, diff=False, secrets=False, redact=None):
    clean = analyze.make_redactor(done, secrets=secrets, redact=redact)
    reader = FileReader(done.store, clean, replaces_names=redact is not None)
    return show_place(reader, done.bundle.links, place, context, diff=diff)


def render(shown):
    return "".join(render_text(shown))


@pytest.mark.parametrize(
    ("place", "numbers", "cited"),
    [
        ("beta2/var/log/messages:7", [6, 7, 8], [7]),
        ("beta2/messages:1", [1, 2], [1]),
        ("`beta2/var/\n    log/messages:7`", [6, 7, 8], [7]),
        ("old.tar.gz\\!log/app.log.1.gz:1", [1, 2], [1]),
        ("beta2/messages:7-8", [6, 7, 8, 9], [7, 8]),
        ("beta2/messages:3, 4 and 9", [2, 3, 4, 5, 8, 9, 10], [3, 4, 9]),
        ("alpha1/old.tar.gz!log/app.log.1.gz:3", [2, 3], [3]),
        ("old.tar.gz/log/app.log.1.gz:3-99", [2, 3], [3]),
        ("app.log.1.gz", [1, 2, 3], []),
        ("nfs.txt!etc/sysctl.conf:7", [6, 7], [7]),
        ("empty", [], []),
    ],
)
def test_a_citation_gives_its_lines_and_those_around_them(examined, place, numbers, cited):
    lines = [*show(examined, place).lines]
    assert [found.number for found in lines] == numbers
    assert [found.number for found in lines if found.is_cited] == cited


def test_the_cited_line_is_marked_and_terminal_codes_stay_text(examined):
    assert "\n> 2  second" in (text := render(show(examined, "app.log.1.gz:2")))
    assert "\x1b" not in text


@pytest.mark.parametrize(
    ("place", "sentence"),
    [
        ("messages:3", "matches several files: alpha1/var/log/messages, beta2/var/log/messages and gamma3/"),
        ("beta2/mesages", "no file beta2/mesages; the nearest names are beta2/var/log/messages, "),
        ("qqq", "no file qqq; `pcmklog show BUNDLE` lists"),
        ("", "no file without a name"),
        ("app.log.1.gz:4", "has no line 4; its lines are 1 to 3"),
        ("app.log.1.gz:0", "has no line 0"),
        ("app.log.1.gz:3-1", "write 1-3"),
        ("app.log.1.gz:x", "`x` is no line"),
        ("empty:1", "it is empty"),
        ("core", "is not text"),
        ("db-password.inc", "only --show-secrets"),
    ],
)
def test_what_cannot_be_shown_gets_a_sentence(examined, place, sentence):
    with pytest.raises(PcmklogError, match=sentence):
        show(examined, place)


@pytest.mark.parametrize("place", ["alpha1/authkey", "server.dat:2"])
def test_a_key_is_not_shown_even_if_secrets_are_asked_for(examined, place):
    with pytest.raises(PcmklogError, match="never shown"):
        show(examined, place, secrets=True)


def test_the_list_has_node_kind_and_lines(examined):
    files = {file.path: file for file in show(examined, None).files}
    assert files["beta2/etc/squid.conf"][1:4] == ("beta2", "text", 5)
    assert files["beta2/etc/corosync/authkey"].kind == "key or password file"


@pytest.mark.parametrize("place", ["squid.conf", "/etc/squid.conf", "alpha1/etc/squid.conf:1"])
def test_equal_copies_are_grouped_and_a_differing_secret_is_only_named(examined, place):
    found = show(examined, place, 0, diff=True)
    assert [version.nodes for version in found.versions] == [("beta2", "gamma3"), ("alpha1",)]
    assert [(hunk[1].new_number, hunk[1].remark) for hunk in found.versions[1].hunks] == [
        (1, ""),
        (3, "own"),
        (5, "hidden"),
    ]
    assert "-http_port 3128\n+http_port 8080\n" in render(found)
    assert "nougat" in render(show(examined, place, diff=True, secrets=True))


@pytest.mark.parametrize("place", ["squid.conf", "authkey", "settings.txt"])
def test_no_comparison_has_the_secret_that_differs(examined, place):
    found = show(examined, place, diff=True)
    text = render(found) + "".join(render_json(found))
    assert "2 versions: beta2 and gamma3; alpha1" in text
    assert not [word for word in ("nougat", "marzipan") if word in text]


def test_a_comparison_names_the_nodes_without_the_file_and_refuses_logs(examined):
    text = render(show(examined, "exports", diff=True))
    assert "the same on alpha1 and beta2" in text
    assert "no copy from gamma3" in text
    with pytest.raises(PcmklogError, match="is a log"):
        show(examined, "messages", diff=True)


def test_a_redacted_citation_is_found_and_no_answer_has_a_name(examined):
    places = (None, "node2/messages:3", "beta2/squid.conf")
    texts = [render(show(examined, place, redact=StandIns())) for place in places]
    texts.append(render(show(examined, "exports", diff=True, redact=StandIns())))
    with pytest.raises(PcmklogError) as error:
        show(examined, "messages", redact=StandIns())
    assert "visible_hostname node2" in texts[2]
    assert not [node for node in NODES if node in "".join([*texts, str(error.value)])]


def test_a_text_beyond_the_limit_says_where_it_ends(tmp_path, monkeypatch):
    monkeypatch.setattr(read, "MAX_TEXT_BYTES", 10)
    (tmp_path / "messages").write_text(write_log("alpha1"))
    (tmp_path / "notes.txt").write_text("a line\n" * 9)
    with pytest.raises(PcmklogError, match="was not stored"):
        show(examine([tmp_path], jobs=1), "notes.txt:3")


def test_the_changes_turn_one_text_into_the_other():
    chance = random.Random(1)
    for _ in range(300):
        old, new = (chance.choices("abcdefghijkl", k=chance.randrange(15)) for _ in range(2))
        patched = [*old]
        for change in reversed([*list_changes(old, new)]):
            patched[change.old.start : change.old.stop] = new[change.new.start : change.new.stop]
        assert patched == new


@pytest.mark.slow
def test_the_evidence_of_a_report_is_found_in_its_saved_database(tmp_path):
    report = analyze.analyze([SAMPLES / "bundles/corosync3-partition.tar.bz2"], database=tmp_path / "case.db")
    for proof in (finding["evidence"][0] for finding in report["findings"][:4]):
        found = analyze.show([tmp_path / "case.db"], f"{proof['file']}:{proof['line']}", context=0)
        assert [cited.text for cited in found.lines] == [proof["text"]]


@pytest.mark.slow
def test_the_command_takes_the_last_word_for_a_file_even_if_this_machine_has_it(run, folder):
    done = run("show", folder, f"{folder}/beta2/etc/squid.conf:5", "-C", "0", "--format", "json")
    text = f"cache_peer up1 parent 3128 0 login={HIDDEN}"
    assert json.loads(done.stdout)["lines"] == [{"number": 5, "text": text, "is_cited": True}]
    done = run("show", folder, "--diff")
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)


def test_equal_copies_are_shown_once(examined):
    shown = show(examined, "exports")
    assert [found.text for found in shown.lines] == ["/srv/a"]
    assert "alpha1 and beta2" in shown.notes[-2]
    assert "gamma3" in shown.notes[-1]


def test_copies_that_differ_are_grouped_by_node(examined):
    with pytest.raises(PcmklogError, match=r"beta2 and gamma3; alpha1.*--diff"):
        show(examined, "squid.conf")


def test_a_remark_does_not_reveal_that_a_secret_contains_the_name_of_its_node(tmp_path):
    for node in ("alpha1", "beta2"):
        (tmp_path / node / "etc").mkdir(parents=True)
        (tmp_path / node / "messages").write_text(write_log(node))
        (tmp_path / node / "etc" / "app.conf").write_text(f"password = Zork{node}xx99\n")
    (hunk,) = show(examine([tmp_path], jobs=1), "etc/app.conf", diff=True).versions[1].hunks
    assert hunk[-1].remark == "hidden"
