"""python -m benchmarks.queries [DATABASE | BUNDLE ...]: lines around a moment; the questions of docs/reference/sql.md.

What is measured is the wall time of each query in a process that has opened a kept database, over moments and lines
spread over the whole bundle; and that of `pcmklog sql` for each question, with the CPU seconds of the process.
For a bundle, the commands that ask further questions of its database are compared with its analysis.
"""

import random
import re
import sys
import tempfile
import time
from collections.abc import Callable
from itertools import islice
from pathlib import Path
from statistics import median

from benchmarks.measure import PYTHON, ROUNDS, bundles, middle, run, show
from pcmklog.analyze import load
from pcmklog.database.saved import is_saved_database
from pcmklog.ingest.time import raw_lines
from pcmklog.store import Store

AROUND = 60.0
SCREEN = 1000
TIMES = 25


def opened(path: Path) -> Store:
    store = Store()
    load([path], store)
    return store


def timed(name: str, path: Path, queries: list[Callable[[Store], int]]) -> None:
    """Each query with nothing at hand from the one before."""
    took, found = [], []
    for query in queries:
        store = opened(path)
        began = time.monotonic()
        found.append(query(store))
        took.append((time.monotonic() - began) * 1000)
    print(
        f"{name:48} median {median(took):6.0f} ms, largest {max(took):6.0f} ms, {median(found):.0f} lines", flush=True
    )


def measure(path: Path) -> None:
    chance = random.Random(2010)
    store = opened(path)
    span = store.one("select min(first_ts) as first, max(last_ts) as last from source where role = 'log'")
    sources = store.rows("select id, lines from source where role = 'log' and lines > 1000")
    moments = [chance.uniform(span.first, span.last) for _ in range(TIMES)]
    places = [(source.id, chance.randint(1, source.lines)) for source in chance.choices(sources, k=TIMES)]

    def screen(moment: float) -> Callable[[Store], int]:
        return lambda store: len(
            list(islice(raw_lines.read_raw_lines(store, moment - AROUND, moment + AROUND), SCREEN))
        )

    def everything(moment: float) -> Callable[[Store], int]:
        return lambda store: sum(1 for _ in raw_lines.read_raw_lines(store, moment - AROUND, moment + AROUND))

    def neighbours(source: int, line: int) -> Callable[[Store], int]:
        return lambda store: len(store.raw_lines(source, line - 10, line + 10))

    timed("+-60 s, all nodes: the first 1000 lines", path, [screen(moment) for moment in moments])
    timed("+-60 s, all nodes: all lines", path, [everything(moment) for moment in moments[:5]])
    timed("a line with ten before and behind it", path, [neighbours(*place) for place in places])


def ask(path: Path) -> None:
    """Each question of the page as a command of its own."""
    page = (Path(__file__).parent.parent / "docs/reference/sql.md").read_text("utf-8")
    for about, question in re.findall(r"\n\n([^\n]+\?)\n\n```sql\n(.*?)```", page, re.DOTALL):
        command = [PYTHON, "-m", "pcmklog", "sql", str(path), question]
        show(about[:48], middle([run(command) for _ in range(ROUNDS)]))


def list_questions(database: Path) -> list[list[str]]:
    """Return commands about the first finding, the quietest node and a resource, without the database."""
    store = opened(database)
    node = store.rows("select node from event where node is not null group by node order by count(*), node")[0].node
    resources = store.rows("select resource as name from service order by name limit 1")
    names = [node, *(row.name for row in resources)]
    around = ["--around", "f1"]
    return [
        ["why"], ["why", names[-1]], ["check"], ["timeline"], ["timeline", *around],
        ["lines", *around, "--within", "5s"], ["lines", *around, "--node", node], *(["whois", name] for name in names),
    ]  # fmt: skip


def compare_with_analysis(bundle: Path, database: Path, folder: str) -> None:
    """Show the time of each further question, and its share of the time of `analyze` in the same round."""
    ours = [PYTHON, "-m", "pcmklog"]
    commands = {"analyze": [*ours, "analyze", str(bundle), "-o", folder]}
    commands |= {" ".join(words): [*ours, words[0], str(database), *words[1:]] for words in list_questions(database)}
    rounds = [{name: run(command) for name, command in commands.items()} for _ in range(ROUNDS)]
    for name in commands:
        share = median(each[name].wall / each["analyze"].wall for each in rounds)
        show(f"{name}; wall x {share:.2f}", middle([each[name] for each in rounds]))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        for number, path in enumerate(bundles(sys.argv[1:], ".tar.gz", ".tar.xz", ".duckdb")):
            database = path
            if not is_saved_database(path):
                database = Path(folder) / str(number)
                run([PYTHON, "-m", "pcmklog", "analyze", str(path), "-q", "-o", folder, "--database", str(database)])
            print(path.name)
            if database != path:
                compare_with_analysis(path, database, folder)
            measure(database)
            ask(database)


if __name__ == "__main__":
    main()
