"""The real server process, driven by the SDK's client."""

import asyncio
import os
import re

import pytest

from pcmklog import __version__
from pcmklog.cli.serve.tools import NAMES
from pcmklog.cli.serve.worker import PAGE
from pcmklog.privacy.standins import lock_map
from tests.support.diagnosis import CIB
from tests.support.logs import bundle, text
from tests.support.server import talk

pytestmark = pytest.mark.slow
HIDDEN_VALUE = "Winter25xyzzy"
LOG = [
    (50, "alpha1 NetworkManager[7]: device (bond0): released bond slave ens1"),
    (51, f"alpha1 backup[8]: connecting with password={HIDDEN_VALUE}"),
    (65, "alpha1 pacemaker-controld[65]: notice: Result of start operation for shopweb on alpha1: error"),
    *((100 + number, f"alpha1 shop[9]: order {number} is paid") for number in range(400)),
]
CALLS = {name: (name, {}) for name in NAMES} | {
    "explain": ("explain", {"text": "ORD101"}),
    "check_notes": ("check_notes", {"text": 'Evidence: messages:1 "released"\nEvidence: messages:3 "released"'}),
    "search": ("lines", {"contains": "RELEASED"}),
    "masked": ("lines", {"contains": HIDDEN_VALUE[:6]}),
    "true name": ("lines", {"contains": "alpha"}),
    "second page": ("lines", {"page": 2}),
    "outside": ("show", {"place": "/etc/passwd"}),
    "right guess": ("evidence", {"name": HIDDEN_VALUE}),
    "wrong guess": ("evidence", {"name": "Wrong"}),
    "unknown argument": ("lines", {"pattern": "released"}),
    "no node": ("lines", {"node": "beta"}),
}


@pytest.fixture(scope="module")
def answers(tmp_path_factory):
    folder = tmp_path_factory.mktemp("serve")

    async def ask(client):
        results = {key: await client.call_tool(*call) for key, call in CALLS.items()}
        place = results["search"].content[0].text.split()[0]
        results["stand-in"] = await client.call_tool("show", {"place": place})
        results["cited"] = await client.call_tool("check_notes", {"text": f'Evidence: {place} "released"'})
        assert "alpha1" in (folder / "map").read_text()
        assert not (folder / ".map.lock").exists()
        return {key: "error: " * result.is_error + result.content[0].text for key, result in results.items()}

    logs = bundle(folder / "logs", {"alpha1/messages": text(LOG), "alpha1/cib.xml": CIB})
    return talk(ask, logs, "--redact", "--map", folder / "map")


def test_every_tool_answers_without_secrets_and_names(answers):
    assert [answers[name] for name in NAMES if answers[name].startswith("error: ")] == []
    assert "RSC802" in answers["summary"]
    assert not re.search(f"{HIDDEN_VALUE}|alpha1|shopweb", str(answers))


def test_a_question_can_use_the_stand_ins(answers):
    assert "released bond slave" in answers["stand-in"]
    assert answers["cited"] == "1 of 1 citations are verified.\n"


def test_searches_see_the_masked_text_and_errors_confirm_no_secret(answers):
    assert answers["masked"] == answers["true name"]
    assert answers["masked"].startswith("Nothing found. The search does not cover passwords")
    assert answers["right guess"] == answers["wrong guess"]


def test_what_is_not_in_the_bundle_gets_a_sentence(answers):
    assert "The bundle has no file" in answers["outside"]
    assert "There is no such node" in answers["no node"]


def test_pages_are_bounded_and_lose_nothing(answers):
    first = answers["lines"].removesuffix("\n[Continued on page 2.]")
    assert PAGE - 200 < len(first) <= PAGE
    assert first.endswith("is paid\n")
    assert len((first + answers["second page"]).splitlines()) == len(LOG)


def test_a_wrong_citation_is_told_where_its_quotation_stands(answers):
    assert re.match(r"1 of 2 .*\nLine 2: .* It stands in \S+/messages:1\.", answers["check_notes"])


def test_the_handshake_does_not_wait_for_the_analysis(tmp_path):
    os.mkfifo(tmp_path / "never written")
    listed = talk(lambda client: client.list_tools(), tmp_path / "never written")
    assert [tool.name for tool in listed.tools] == [*NAMES]


def test_an_unknown_argument_is_refused_by_its_name(answers):
    assert re.match(r"error: .*`pattern`.* contains, node, since, until and page", answers["unknown argument"])


def test_the_server_states_its_version_and_that_its_tools_only_read(tmp_path):
    async def ask(client):
        return client.server_info.version, (await client.list_tools()).tools

    version, tools = talk(ask, tmp_path)
    assert version == __version__
    assert {(tool.annotations.read_only_hint, tool.annotations.open_world_hint) for tool in tools} == {(True, False)}
    assert {tool.input_schema["additionalProperties"] for tool in tools} == {False}


@pytest.mark.parametrize(("flags", "words"), [([], "acme.log is empty"), (["--redact"], "may have true names")])
def test_each_call_is_told_why_the_bundle_cannot_be_read(tmp_path, flags, words):
    async def ask(client):
        return [await client.call_tool("summary") for _ in range(2)]

    for result in talk(ask, bundle(tmp_path, {"acme.log": ""}) / "acme.log", *flags):
        assert result.is_error
        assert words in result.content[0].text
        assert not flags or "acme" not in result.content[0].text


def test_a_cancelled_call_ends_and_the_next_gets_its_own_answer(tmp_path):
    async def ask(client):
        await client.call_tool("show")
        with lock_map(tmp_path / "map"):  # holds the call back
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(client.call_tool("lines", {"contains": "sent to"}), 0.3)
            await client.call_tool("lines", {"page": 0})  # the server has read the cancellation when it refuses this
        return (await client.call_tool("explain", {"text": "ORD101"})).content[0].text

    logs = bundle(tmp_path / "logs", {"alpha1/messages": text([*LOG, (900, "alpha1 shop[9]: sent to 10.9.8.7")])})
    assert talk(ask, logs, "--redact", "--map", tmp_path / "map").startswith("ORD101")
    assert "10.9.8.7" not in (tmp_path / "map").read_text()


@pytest.mark.parametrize("arguments", [["-"], ["missing.tar"], [".", "--show-secrets"]])
def test_a_wrong_request_gets_one_sentence(run, arguments):
    result = run("serve", *arguments)
    assert (result.returncode, result.stdout, result.stderr.count("\n")) == (2, "", 1)
