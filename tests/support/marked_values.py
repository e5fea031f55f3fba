"""Build a bundle from a table of marked values, and return what pcmklog shows of each line.

A heading such as `== sudo` or `== file etc/shop.conf` says where the lines below it go.  A secret stands in guillemets
and a harmless value in angle brackets.  Empty guillemets get a secret that no other line has.
"""

import re
from string import ascii_lowercase
from typing import NamedTuple
from xml.sax.saxutils import quoteattr

from pcmklog.pipeline import examine
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.state.config.values import hide_value
from pcmklog.state.host.changes.gather import read_host_changes
from tests.support.diagnosis import CIB, line, start
from tests.support.logs import bundle

SECRET, HARMLESS = re.compile("«(.*?)»"), re.compile("⟨(.*?)⟩")
MARKS = re.compile("[«»⟨⟩]")
LOOKS = {"word": "marzipan{}", "mixed": "kestrel14{}", "strong": "Kestrel!2026{}"}
MESSAGES = {
    "sudo": "sudo[7]:  ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/{}",
    "cron": "CROND[8]: (root) CMD ({})",
    "log": "{}",
}
LOG, HISTORY, CONFIGURATION = "n2/var/log/secure", "n2/root/.bash_history", "n2/cib.xml"


class Case(NamedTuple):
    place: str
    text: str
    secrets: list[str]
    harmless: list[str]


def read_cases(table, look):
    """Return the lines of a table; the secrets that it leaves open get one of the LOOKS."""
    endings = (first + second for first in ascii_lowercase for second in ascii_lowercase)
    cases, place = [], ""
    for row in table.read_text(encoding="utf-8").splitlines():
        if row.startswith("== "):
            place = row.removeprefix("== ")
        elif row and place:
            marked = re.sub("«»", lambda _: f"«{LOOKS[look].format(next(endings))}»", row)
            cases.append(Case(place, MARKS.sub("", marked), SECRET.findall(marked), HARMLESS.findall(marked)))
    return cases


def _write_line(case, number):
    """Return the file of a case and its line there."""
    if case.place == "cib":
        name, value = case.text.split(" ", 1)
        pair = f'<nvpair id="r{number}-a-{name}" name="{name}" value={quoteattr(value)}/>'
        attributes = f'<instance_attributes id="r{number}-a">{pair}</instance_attributes>'
        return (
            CONFIGURATION,
            f'<primitive id="r{number}" class="ocf" provider="site" type="app">{attributes}</primitive>\n',
        )
    if case.place == "ansible":
        module, arguments = case.text.split(" ", 1)
        return LOG, line(1500 + number, f"ansible-ansible.builtin.{module}[805]: Invoked with {arguments}")
    if case.place in MESSAGES:
        return LOG, line(1500 + number, MESSAGES[case.place].format(case.text))
    return HISTORY if case.place == "history" else f"n2/{case.place.removeprefix('file ')}", f"{case.text}\n"


def write_bundle(folder, cases):
    """Return the path of the bundle, and the file and line number of each case that is not a note."""
    head, tail = CIB.replace("\n", "").split("<resources>")
    files, places = {CONFIGURATION: [f"{head}<resources>\n"]}, {}
    for number, case in enumerate(cases):
        if case.place != "note":
            name, text = _write_line(case, number)
            files.setdefault(name, []).append(text)
            places[number] = name, len(files[name])
    files[CONFIGURATION].append(f"{tail}\n")
    files |= {"n1/var/log/messages": start(100, "ok", node="n1"), "n2/var/log/messages": start(2000, "error")}
    return bundle(folder, {name: "".join(lines) for name, lines in files.items()}), places


def show_cases(folder, cases):
    """Return for each case the line as `show` prints it, followed by the other forms in which reports have it."""
    path, places = write_bundle(folder, cases)
    store = examine([path], jobs=1).store
    redactor = Redactor(store)
    reader = FileReader(store, redactor)
    files = {name: show_place(reader, {}, name, 0, diff=False).lines for name in {name for name, _ in places.values()}}
    tasks = {change.proof.line: change for change in read_host_changes(store) if change.tool == "ansible"}
    shown = []
    for number, case in enumerate(cases):
        if case.place == "note":
            shown.append([redactor.sentence(case.text)])
            continue
        name, position = places[number]
        forms = [next(found.text for found in files[name] if found.number == position)]
        if case.place == "cib":
            forms.append(hide_value(*case.text.split(" ", 1)))
        elif case.place == "ansible" and position in tasks:
            forms.append(redactor.sentence(f"Ansible {tasks[position].describe_action()}."))
        shown.append(forms)
    return shown


def list_leaks(case, forms):
    """Return the secrets of a case of which any form shows the beginning or the end."""
    return [secret for secret in case.secrets if any(secret[:8] in form or secret[-8:] in form for form in forms)]


def list_losses(case, forms):
    """Return the harmless values that the line of a case lacks."""
    return [value for value in case.harmless if forms[0].count(value) < case.text.count(value)]
