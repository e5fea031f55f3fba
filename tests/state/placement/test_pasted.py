"""A CIB as people send it gives the answers of the plain file; one that is cut gives a true sentence."""

import html
import quopri
import re
import textwrap

import pytest

from pcmklog.analyze import analyze, check, examine, make_redactor, why
from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.tree import parse_tree
from pcmklog.parsers.config import cib_xml
from pcmklog.parsers.pasted import cib as cib_text
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.render import render_advice
from tests.state.placement.cibs import DOWN, QUORATE, ban, cib, history, node, pairs, primitive
from tests.support.paths import ROOT as PROJECT

PARAMETERS = pairs("web", "passwd=Tr0ub4dor-and-more-0f-it", "instance_attributes")
PARAMETERS += '<meta_attributes id="m"><nvpair id="n" name="note" value="the shop, as it was set up in May"/>\n'
WEB = primitive("web", inside=PARAMETERS + "</meta_attributes>\n")
ROOT = f'{QUORATE} cib-last-written="Mon Sep 21 14:10:00 2026" validate-with="pacemaker-3.9"'
BANNED = cib(WEB, ban("web", "a"), node("a", history("web", "stop")) + node("b", state=DOWN), root=ROOT)
HEALTHY = cib(WEB, "", node("a", history("web", "start")) + node("b"), root=ROOT)
PROMPT = "[root@a ~]# "
COROSYNC = "totem {\n    version: 2\n}\nquorum {\n    provider: corosync_votequorum\n    two_node: 1\n}\n"
LOG = "Sep 21 14:12:01 a corosync[40]:   [QUORUM] Members[1]: 1\n"


def prefix(text, mark):
    return "".join(mark + line for line in text.splitlines(keepends=True))


def fold(text, width):
    return "".join(f"{line[n : n + width]}\n" for line in text.splitlines() for n in range(0, len(line), width))


def wrap(text, width):
    return "".join(f"{part}\n" for line in text.splitlines() for part in textwrap.wrap(line, width))


FORMS = {
    "prompts": lambda xml: f"{PROMPT}cibadmin -Q\n{xml}{PROMPT}\n",
    "prompt behind": lambda xml: xml.rstrip() + PROMPT,
    "letter": lambda xml: f"Hello,\n\nthe <cib> of Q&A is:\n\n```xml\n{xml}```\n\nRegards <ops@example.com>\n",
    "quoted": lambda xml: "You wrote:\n" + prefix(xml, "> "),
    "result": lambda xml: f'<pacemaker-result api-version="2.38">\n{xml}<status code="0"/>\n</pacemaker-result>\n',
    "cdata": lambda xml: f"<pacemaker-result>\n<output><![CDATA[{xml}]]></output>\n</pacemaker-result>\n",
    "mail": lambda xml: prefix(wrap(xml, 60), "> > "),
    "terminal": lambda xml: fold(f"{PROMPT}cibadmin -Q\n{xml}", 47),
    "quoted, then terminal": lambda xml: fold(prefix(xml, "> "), 53),
    "one line": lambda xml: fold(xml.replace("\n", ""), 80),
    "windows": lambda xml: fold(xml, 64).replace("\n", "\r\n"),
    "numbered": lambda xml: "".join(f"{n:4d}  {line}\n" for n, line in enumerate(wrap(xml, 70).splitlines(), 1)),
    "page": lambda xml: f"<html><body><p>It says:</p><pre>{html.escape(xml)}</pre></body></html>\n",
    "quoted-printable": lambda xml: quopri.encodestring(xml.rstrip().encode()).decode(),
    "colours": lambda xml: xml.replace("<", "\x1b[1m<\x1b[0m"),
    "typeset": lambda xml: xml.replace('="', "=\u201c").replace('"', "\u201d"),
    "corosync.conf": lambda xml: f"{PROMPT}cibadmin -Q\n{xml}{PROMPT}cat /etc/corosync/corosync.conf\n{COROSYNC}",
    "log": lambda xml: f"{LOG}{xml}{LOG}",
    "console": lambda xml: xml.replace("<constraints>", f"{LOG}<constraints>"),
    "long comment": lambda xml: xml.replace("<constraints>", "<!--" + "a former rule\n" * 500 + "--><constraints>"),
    "after a cut one": lambda xml: f"{xml[:500]}\n{PROMPT}cibadmin -Q\n{xml}",
}


def parse(text):
    return parse_tree(cib_text.find_cib(lambda size: text.encode()[:size]))


def write(folder, text, name="cib.txt", encoding="utf-8"):
    (folder / name).write_bytes(text.encode(encoding))
    return [folder / name]


def find_line(text, word):
    return text[: text.index(word)].count("\n") + 1


@pytest.mark.parametrize("form", FORMS)
def test_the_elements_are_those_of_the_plain_file(form):
    found, expected = ([(e.tag, e.attributes) for e in parse(text).walk()] for text in (FORMS[form](BANNED), BANNED))
    assert found == expected


@pytest.mark.parametrize("width", range(41, 100, 7))
@pytest.mark.parametrize("breaks", [fold, wrap])
def test_a_wrapped_element_is_on_the_line_where_it_begins(breaks, width):
    text = breaks(BANNED, width)
    lines, elements = text.split("\n"), list(parse(text).walk())
    assert [each.attributes for each in elements] == [each.attributes for each in parse(BANNED).walk()]
    assert all(f"<{each.tag}" in "".join(lines[each.line - 1 : each.line + 1]) for each in elements)
    assert all("<" in lines[each.line - 1] for each in elements)


@pytest.mark.slow
@pytest.mark.parametrize("form", ["prompts", "quoted", "result", "terminal", "corosync.conf", "log"])
def test_all_commands_name_the_ban_on_its_line(tmp_path, form):
    text = FORMS[form](BANNED)
    file, line = write(tmp_path, text), find_line(text, "<rsc_location")
    step = next(each for each in why(file, "web")["explanations"][0]["chain"] if each["kind"] == "ban")
    assert (step["ids"], step["line"]) == (["cli-ban-web-on-a"], line)
    traps = [trap for each in check(file)["clusters"][0]["checks"] for trap in each["traps"]]
    assert [{"file": "cib.txt", "line": line}] in [trap["evidence"][:1] for trap in traps]
    report = analyze(file, page=False)
    blocked = next(each for each in report["findings"] if each["code"] == "RSC810")
    assert line in [each["line"] for each in blocked["evidence"]]
    assert ("corosync.conf" in {each["file"] for each in report["settings"]}) == (form == "corosync.conf")
    assert report["unread"] == []


def test_a_paste_in_utf_16_is_read(tmp_path):
    file = write(tmp_path, FORMS["prompts"](BANNED).replace("\n", "\r\n"), encoding="utf-16")
    assert why(file, "web")["explanations"][0]["state"] == "blocked"


def test_a_wrapped_password_is_hidden(tmp_path):
    text = fold(BANNED.replace("<constraints>", PARAMETERS.replace("web", "x") + "<constraints>"), 51)
    assert "Tr0ub4dor-and" not in text
    done = examine(write(tmp_path, text))
    shown = "".join(make_redactor(done, secrets=False, redact=None).texts(done.store.raw_lines(1, 1, 1000)))
    assert ('name="passwd"' in shown, "Tr0ub" in shown, "0f-it" in shown) == (True, False, False)


@pytest.mark.slow
@pytest.mark.parametrize("form", ["mail", "terminal"])
def test_a_wrapped_password_is_not_in_the_redacted_copy(run, tmp_path, form):
    (file,) = write(tmp_path, FORMS[form](BANNED))
    assert run("redact", file, "-o", tmp_path / "copy.tar").returncode == 0
    copy = (tmp_path / "copy.tar").read_bytes()
    assert (b"<rsc_location" in copy, b"Tr0ub" in copy, b"0f-it" in copy) == (True, False, False)


def test_the_configuration_alone_is_a_cib_without_status(tmp_path):
    text = BANNED[BANNED.index("<configuration>") : BANNED.index("<status>")]
    file = write(tmp_path, text)
    answer = why(file, "web")
    assert (answer["input"]["has_status"], answer["explanations"][0]["state"]) == (False, "unknown")
    traps = [trap for each in check(file)["clusters"][0]["checks"] for trap in each["traps"]]
    assert [{"file": "cib.txt", "line": find_line(text, "<rsc_location")}] in [trap["evidence"][:1] for trap in traps]


def test_of_two_cibs_the_newer_is_read_and_the_answer_says_so(tmp_path):
    answer = why(write(tmp_path, BANNED.replace('epoch="5"', 'epoch="6"') + PROMPT + "\n" + HEALTHY), "web")
    assert answer["explanations"][0]["state"] == "blocked"
    assert "2 CIBs" in answer["notes"][0]


CUT = HEALTHY[: HEALTHY.index("<lrm_rsc_op") + 30] + "\n"
RESOURCES = HEALTHY[HEALTHY.index("<resources>") : HEALTHY.index("<constraints>")]
DAMAGED = {
    "cut": (CUT, f"cut in line {find_line(HEALTHY, '<lrm_rsc_op')}"),
    "cut, and corosync.conf": (f"{PROMPT}cibadmin -Q\n{CUT}{PROMPT}cat corosync.conf\n{COROSYNC}", "cut in line"),
    "lines left out": (HEALTHY.replace("<constraints>\n", "<constraints>\n[...]\n"), "cut in line"),
    "no beginning": (HEALTHY.partition("\n")[2], "lacks its beginning"),
    "crossed": (LOG + HEALTHY.replace("</nodes>", ""), "damaged in line"),
    "resources": (RESOURCES, "only a part of a CIB"),
}


@pytest.mark.slow
@pytest.mark.parametrize("form", DAMAGED)
def test_a_cib_that_is_not_whole_never_passes(tmp_path, form):
    text, sentence = DAMAGED[form]
    file = write(tmp_path, text)
    for ask in (check, lambda paths: why(paths, "web")):
        with pytest.raises(PcmklogError, match=f"{sentence}.*cibadmin --query"):
            ask(file)


@pytest.mark.slow
@pytest.mark.parametrize("beside", ["", LOG], ids=["alone", "beside a log"])
def test_the_report_says_first_that_the_cib_was_not_read(tmp_path, beside):
    report = analyze(write(tmp_path, CUT + beside), page=False)
    assert "a CIB could not be read" in report["postmortem"]["result"]
    assert "could not be read" in report["verdict"]["summary"]
    assert "cut in line" in report["unread"][0]["text"]


@pytest.mark.parametrize("before", ["Sep 21 14:12:01 a cib: [40]: info: cib:diff: + ", "Sep 21 14:12:01 a crmd[4]: "])
def test_a_cib_in_the_messages_of_a_log_is_none(before):
    assert cib_text.find_cib(lambda _: prefix(BANNED, before).encode()) is None


@pytest.mark.slow
@pytest.mark.parametrize("name", ["cib.xml", "a/cib.xml", "a/pengine/pe-input-3"])
def test_one_limit_holds_for_every_cib_and_is_named(tmp_path, monkeypatch, name):
    monkeypatch.setattr(cib_text, "MAX_CIB_BYTES", 2 << 20)
    monkeypatch.setattr(cib_text, "SEARCHED_BYTES", 1 << 20)
    (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
    file = write(tmp_path, HEALTHY.replace("<status>", "<status>" + f'<x y="{"z" * 1000}"/>\n' * 2200), name)
    for ask in (check, lambda paths: why(paths, "web")):
        with pytest.raises(PcmklogError, match="larger than 2 MiB, the limit for a CIB"):
            ask(file if name == "cib.xml" else [tmp_path])


@pytest.mark.slow
def test_what_follows_a_long_cib_is_read(tmp_path):
    text = BANNED.replace("<status>", "<status>" + f'<x y="{"z" * 1000}"/>\n' * 9000)
    report = analyze(write(tmp_path, f"{PROMPT}cibadmin -Q\n{text}{COROSYNC}{LOG}"), page=False)
    assert "RSC810" in [each["code"] for each in report["findings"]]
    assert (report["sources"][0]["role"], "corosync.conf" in str(report["settings"])) == ("log", True)


STATUS = """[root@a ~]# pcs status
Cluster name: shop
Cluster Summary:
  * Current DC: a (version 2.1.6) - partition with quorum
  * Last updated: Mon Sep 21 14:13:20 2026

Node List:
  * Online: [ a ]
  * OFFLINE: [ b ]

Full List of Resources:
  * Resource Group: shop:
    * ip\t(ocf:heartbeat:IPaddr2):\t Started a
    * web\t(ocf:heartbeat:apache):\t Stopped
"""
STATUS_XML = """<pacemaker-result api-version="2.30" request="crm_mon --output-as=xml">
<nodes>
<node name="a" id="1" online="true" type="member"/>
<node name="b" id="2" online="false" type="member"/>
</nodes>
<resources>
<resource id="web" resource_agent="ocf:heartbeat:apache" role="Stopped" active="false" nodes_running_on="0"/>
</resources>
</pacemaker-result>
"""


@pytest.mark.slow
@pytest.mark.parametrize("text", [STATUS, STATUS_XML], ids=["pcs status", "crm_mon xml"])
def test_status_output_gives_the_state_and_asks_for_the_cib(tmp_path, text):
    file = write(tmp_path, text, "status.txt")
    answer = why(file, "web")
    ((state, summary),) = [(each["state"], each["summary"]) for each in answer["explanations"]]
    assert (state, f"status.txt:{find_line(text, 'web')}" in summary) == ("stopped", True)
    assert "`cibadmin --query" in answer["notes"][0]
    assert [(each["name"], each["state"]) for each in why(file)["explanations"]] == [
        ("b", "offline"),
        ("web", "stopped"),
    ]
    with pytest.raises(PcmklogError, match=r"nearest: web.*group or clone.*cibadmin --query"):
        why(file, "web-group")


def test_a_large_history_is_not_listed_probe_by_probe():
    probes = [history(f"r{n}", "monitor=7") for n in range(cib_xml.MAX_PROBES + 5)]
    text = cib(WEB, "", node("a", *probes, history("web", "monitor/10000=7")))
    found = {each.path: each.value for each in cib_xml.settings(text.encode()).settings}
    assert found["status.omitted_probes"] == "5"
    assert found[f"lrm_rsc_op[{len(probes)}].resource"] == "web"


def read_listing(name):
    return (PROJECT / "sample_logs/listings/web" / f"{name}.txt").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("shell", ["crmsh", "pcs"])
def test_a_listing_beside_status_and_log_gives_the_answers_of_its_cib(tmp_path, shell):
    beside = re.sub(r"\bb\b", "birch", re.sub(r"\ba\b", "alder", LOG + STATUS + PROMPT))
    text = beside + "\n" + read_listing({"crmsh": "crmsh-5.0.0", "pcs": "pcs-0.12.0"}[shell])
    file, line = write(tmp_path, text), find_line(text, "cli-ban-web-on-cedar")
    answer = why(file, "ip")
    chains = (each["explanations"][0]["chain"] for each in (answer, why(file, "httpd")))
    roots = {step["kind"]: step for chain in chains for step in chain}
    assert (roots["ban"]["line"], roots["target-role"]["ids"], "pingd" in str(answer["explanations"])) == (
        line,
        [],
        False,
    )
    assert "according to" in answer["explanations"][-1]["summary"]
    assert {each["state"] for each in answer["nodes"]} == {"unknown"}
    traps = [trap for each in check(file)["clusters"][0]["checks"] for trap in each["traps"]]
    assert [{"file": "cib.txt", "line": line}] in [trap["evidence"][:1] for trap in traps]
    assert examine(file).store.settings("cib.xml", "listing.shell")[0].value == shell


@pytest.mark.slow
def test_a_listing_is_read_only_where_the_bundle_has_no_cib(tmp_path):
    for name in ("analysis.txt", "events.txt"):  # as crm_report has them
        write(tmp_path, "", name)
    write(tmp_path, read_listing("crmsh-5.0.0"), "cib.txt")
    assert why([tmp_path], "httpd")["input"]["file"] == "cib.txt"
    write(tmp_path, BANNED, "cib.xml")
    done = examine([tmp_path])
    assert len({row.source for row in done.store.settings("cib.xml")}) == 1


def test_the_password_of_a_listing_is_hidden_and_a_line_that_is_not_understood_is_named(tmp_path):
    text = (
        read_listing("crmsh-5.0.0")
        .replace('"******"', "Tr0ub4dor-3")
        .replace("group base", "grope Tr0ub4dor-3\ngroup base")
    )
    report = analyze(write(tmp_path, text))
    assert "Tr0ub4dor" not in str(report)
    assert any(f"left out: {find_line(text, 'grope')}." in each["text"] for each in report["unread"])


def test_a_part_of_a_listing_never_passes(tmp_path):
    with pytest.raises(PcmklogError, match=r"only a part of the configuration.*crm configure show"):
        check(write(tmp_path, "primitive ip IPaddr2 \\\n\tparams ip=192.0.2.10\n"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "command"), [("crmsh-5.0.0", "crm configure property"), ("pcs-0.12.0", "pcs property set")]
)
def test_advice_is_for_the_shell_that_printed_the_listing(tmp_path, name, command):
    environment = detect_environment(examine(write(tmp_path, read_listing(name))).store)
    assert f"`{command} " in render_advice("1. Set it:\n   @set-property", environment)
