"""All that `pcmklog show` prints of some lines, in each kind of file."""

from pcmklog.analyze import make_redactor
from pcmklog.pipeline import examine
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.output import render_text
from pcmklog.query.show.reader import FileReader
from tests.support.diagnosis import start
from tests.support.logs import bundle

SETTINGS = ("etc/shop/shop.conf", "opt/shop/shop.yml")
TEXTS = (*SETTINGS, "notes.txt")
FILES = (*TEXTS, "var/log/shop/shop.log")
LINES_ALONE = 60


def make_show(paths, redact=None):
    done = examine(paths, jobs=1)
    reader = FileReader(done.store, make_redactor(done, secrets=False, redact=redact), replaces_names=bool(redact))
    return lambda place, diff=False: show_place(reader, {}, place, 0, diff=diff)


def read_each_line(show, name):
    """The file as a whole, and its first lines once more, each asked for alone."""
    whole = [*show(name).lines]
    alone = (cited for found in whole[:LINES_ALONE] for cited in show(f"{name}:{found.number}").lines)
    return "\n".join(found.text for found in (*whole, *alone))


def show_files(folder, lines_by_name, redact=None):
    """What is shown of the files of n2, and of their differences from those of n1."""
    files = {f"{node}/var/log/messages": "".join(start(100, "ok", node=node)) for node in ("n1", "n2")}
    for name, lines in lines_by_name.items():
        files |= {f"n1/{name}": "port 1\n", f"n2/{name}": "".join(f"{text}\n" for text in lines)}
    show = make_show([bundle(folder, files)], redact)
    texts = [read_each_line(show, f"n2/{name}") for name in lines_by_name]
    texts += ["".join(render_text(show(name, diff=True))) for name in lines_by_name if name in TEXTS]
    return "\n".join(texts)


def find_shown_secrets(folder, fill, count, redact=None):
    """The secrets that show, of `count` that `fill` puts into lines; each file has its own, which no other reveals."""
    secrets = {name: [f"Zq{number}f{place}+7wv" for number in range(count)] for place, name in enumerate(FILES)}
    shown = show_files(folder, {name: fill(values) for name, values in secrets.items()}, redact)
    return [secret for values in secrets.values() for secret in values if secret in shown]
