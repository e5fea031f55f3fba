"""The files that the page holds besides its dated log lines, masked as `pcmklog show` prints them."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby, islice

from pcmklog.model import Section
from pcmklog.query.show.files import StoredFile, list_files
from pcmklog.query.show.reader import FileReader, is_log
from pcmklog.report.data.lines.applications import hide_application_lines
from pcmklog.report.data.lines.selection import MAX_LINE_BYTES, Place
from pcmklog.report.data.paths import split_path
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.state.host.logs.service_logs import find_undated_logs
from pcmklog.store import Store
from pcmklog.words import listing

MAX_BYTES = 3_000_000  # of the whole files together
MAX_DIFF_LINES = 400
CONTEXT, FILE_CONTEXT = 5, 20  # lines around a citation: in a log, and in another file
MAX_WITH_CONTEXT = 300  # citations


def make_document(group: str, name: str, lines: Sequence[str], **more: object) -> Section:
    """Return a row of the key `documents`; `numbers` are those of its `lines`."""
    empty = {"numbers": [*range(1, len(lines) + 1)], "node": None, "note": "", "at": None, "source": None}
    return {"group": group, "name": name, "lines": [line[:MAX_LINE_BYTES] for line in lines], **empty, **more}


class FileCollector:
    """Reads the cluster's configuration files, logs without times, and the cited parts of other files.

    `evidence` are the only lines of applications that may be shown; None allows all.
    """

    def __init__(self, store: Store, clean: Redactor | None, evidence: Collection[Place] | None) -> None:
        self._store, self._clean, self._evidence = store, clean, evidence
        self._reader = FileReader(store, clean, replaces_names=bool(clean and clean.replaces_names))

    def collect(self, cited: Mapping[Place, str | None], in_story: Sequence[Place]) -> Iterator[Section]:
        """Yield the documents; `cited` has the lines that the page lacks so far, with their texts where known."""
        configs = [row.path for row in self._store.sources if row.role == "config"]
        undated = [row.path for row in find_undated_logs(self._store)] if self._evidence is None else []
        by_file: dict[str, dict[int, str | None]] = defaultdict(dict)
        for (path, line), text in cited.items():
            by_file[path][line] = text
        files = {
            one.path: one for one in list_files(self._store, {}, self._reader.clean, {*configs, *undated, *by_file})
        }
        whole = self._choose_whole([files[path] for path in (*configs, *undated) if path in files])
        yield from self._compare_nodes([file for file in whole.values() if file.source.role == "config"])
        yield from self._read_whole(whole.values())
        with_context = {*in_story[:MAX_WITH_CONTEXT]}
        for path, file in files.items():
            if path not in whole and (path in by_file or file.shown.lines):
                lines = by_file[path]
                yield self._read_cited(file, lines, [line for line in lines if (path, line) in with_context])
                self._store.forget_text()

    def _choose_whole(self, files: Sequence[StoredFile]) -> dict[str, StoredFile]:
        room, chosen = MAX_BYTES, {}
        for file in sorted(files, key=lambda file: (file.source.role != "config", file.shown.bytes)):
            if file.shown.lines and file.shown.bytes <= room and not self._reader.explain_refusal(file):
                room -= file.shown.bytes
                chosen[file.path] = file
        return dict(sorted(chosen.items()))

    def _read_whole(self, files: Collection[StoredFile]) -> Iterator[Section]:
        first: dict[object, Section] = {}
        for file in files:
            key = file.source.digest or file.path, split_path(file.path)[-1]
            same = first.get(key)
            lines = same["lines"] if same else [*self._reader.read_lines(file, 1, file.shown.lines)]
            document = make_document(
                "configuration" if file.source.role == "config" else "undated",
                file.shown.path,
                lines,
                numbers=[*range(file.shown.first_line, file.shown.first_line + len(lines))],
                node=file.shown.node,
                note=" ".join(self._reader.list_notes(file)),
                same_as=same["name"] if same else None,
            )
            first.setdefault(key, document)
            yield document

    def _compare_nodes(self, files: Sequence[StoredFile]) -> Iterator[Section]:
        by_name: dict[tuple[str, str], dict[str, StoredFile]] = defaultdict(dict)
        for file in files:
            if file.node:
                by_name[file.source.format, split_path(file.shown.path)[-1]].setdefault(file.node, file)
        for (_, name), copies in by_name.items():
            if len({file.source.digest or file.path for file in copies.values()}) > 1:
                yield from self._write_differences(name, [*copies.values()])

    def _write_differences(self, name: str, copies: Sequence[StoredFile]) -> Iterator[Section]:
        from pcmklog.query.show.comparison import compare_copies  # noqa: PLC0415 - mostly the nodes agree

        found = compare_copies(self._reader, copies, 2)
        usual, *others = found.versions
        for other in others:
            lines = []
            for hunk in other.hunks:
                lines.append(f"@@ line {hunk[0].old_number or hunk[0].new_number}")
                lines += (f"{line.sign} {line.text}" for line in hunk)
            notes = [*found.notes]
            if len(lines) > MAX_DIFF_LINES:
                notes.append("Only the first differences are here; `pcmklog show --diff` has all.")
            title = f"{name}: {listing(usual.nodes)} (-) against {listing(other.nodes)} (+)"
            yield make_document("difference", title, [*islice(lines, MAX_DIFF_LINES)], note=" ".join(notes))

    def _read_cited(self, file: StoredFile, cited: Mapping[int, str | None], with_context: Sequence[int]) -> Section:
        refusal, lines = self._reader.explain_refusal(file), {}
        if not refusal:
            reach = CONTEXT if is_log(file) else FILE_CONTEXT
            if self._evidence is not None:
                reach = 0
            wanted = {line for line, text in cited.items() if text is None}
            wanted.update(*(range(line - reach, line + reach + 1) for line in with_context))
            lines = dict(self._read_numbers(file, sorted(wanted)))
        for number, text in cited.items():
            if text is not None:  # as the story quotes it
                quoted = {"file": file.path, "text": self._hide_applications(file, number, [text])[0]}
                lines[number] = (self._clean(quoted) if self._clean else quoted)["text"]
        numbers, note = sorted(lines), " ".join([refusal, *self._reader.list_notes(file)]).strip()
        return make_document(
            "cited log" if file.source.role == "log" else "part",
            file.shown.path,
            [lines[number] for number in numbers],
            numbers=numbers,
            node=file.shown.node,
            note=note if len(numbers) == file.shown.lines else f"The page has only a part of this file. {note}",
        )

    def _read_numbers(self, file: StoredFile, numbers: Sequence[int]) -> Iterator[tuple[int, str]]:
        above = file.shown.first_line - 1
        stored = (number for number in numbers if 0 < number - above <= file.shown.lines)
        for _, pairs in groupby(enumerate(stored), lambda pair: pair[1] - pair[0]):
            run = [number for _, number in pairs]
            first, last = run[0] - above, run[-1] - above
            if is_log(file):
                texts = self._hide_applications(file, run[0], self._store.quote_lines(file.source.id, first, last))
                yield from zip(run, self._reader.clean(texts), strict=False)
            else:
                yield from zip(run, self._reader.read_lines(file, first, last), strict=False)

    def _hide_applications(self, file: StoredFile, first: int, texts: list[str]) -> list[str]:
        if self._evidence is None:
            return texts
        excerpt = {"file": file.path, "first_line": first, "lines": texts}
        return hide_application_lines(self._store, excerpt, self._evidence)
