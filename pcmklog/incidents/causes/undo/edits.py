"""Take an edit of a file back."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy, get_step
from pcmklog.incidents.causes.undo.guard import Undo, is_exact, make_undo
from pcmklog.incidents.failures.reasons import extract_arguments
from pcmklog.model import Finding
from pcmklog.state.history.change import Change
from pcmklog.state.history.repairs import restores
from pcmklog.state.history.witnesses import list_twins
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.commands.substitutions import PLAIN, Substitution, parse_substitution
from pcmklog.state.host.peers.named_values import is_edit_shown
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.store import Store
from pcmklog.words import listing

CONFIGURATION_SUFFIXES = (".conf", ".cnf", ".cfg")


def advise_revert(
    store: Store, finding: Finding, edit: Change, errors: Sequence[str], *, has_reason: bool
) -> Iterator[Remedy]:
    """Yield how to take an edit back on all nodes that have it; without its old text, a known reason says more."""
    nodes = _list_edited_nodes(store, edit)
    text = read_shown_substitution(store, get_command(edit))
    if has_reason and not (text.old and text.new):
        return
    number = _find_line_number(errors, edit.target)
    undo = invert_edit(text, [_read_copy(store, node, edit.target) for node in nodes], number)
    values = {"path": edit.target, "files": edit.target, "old": text.old, "new": text.new, "word": text.new}
    yield make_undo(undo, finding, values | {"place": listing(nodes) or edit.node or "the node"})


def _list_edited_nodes(store: Store, edit: Change) -> list[str]:
    """Return the nodes on which the file has this edit."""
    same = [effect for effect in read_effects(store) if (effect.kind, effect.target) == (edit.kind, edit.target)]
    last = {effect.node: effect for effect in same if not (effect.is_comment or _only_deletes(effect, edit))}
    nodes = [node for node, effect in last.items() if node and effect.activity.subject == edit.activity.subject]
    if edit.activity.kind == "file":
        nodes = sorted({one.node for one in (edit, *list_twins(store, edit)) if one.node})
    return nodes


def _find_line_number(errors: Sequence[str], path: str) -> int | None:
    """Return the first line number that the error messages report for a file."""
    places = (place for place in map(extract_arguments, errors) if place.get("path") == path)
    return next((int(place["line"][:9]) for place in places if "line" in place), None)


def _only_deletes(other: Change, edit: Change) -> bool:
    """Return whether another command deletes a text, and does not thereby revert an edit."""
    return not other.new and other.activity.subject != edit.activity.subject and not restores(other, edit)


def get_command(edit: Change) -> str:
    """Return the command of an edit; one that only the time of its file shows may be in a history without times."""
    return edit.call.text if edit.activity.kind == "file" and edit.call.program else edit.activity.subject


def read_shown_substitution(store: Store, command: str) -> Substitution:
    """Return what a command replaced, unless the report hides one of its values."""
    text = parse_substitution(command)
    return text if (text.old or text.new) and is_edit_shown(store, command) else Substitution()


def invert_edit(text: Substitution, copies: Sequence[Sequence[str]], number: int | None) -> Undo:
    """Return the undo of a substitution, by the lines of the file on each node and the line that an error names.

    Where the new text stands more than once, or the bundle lacks the file, nothing tells what the edit wrote.
    """
    if not (text.old and text.new):
        return Undo("revert-lines" if text.new else "written")
    found = [text.find_new(lines) for lines in copies if lines]
    is_known = bool(found) and len(found) == len(copies)
    words, values = "revert-line" if number else "revert-text", {"number": str(number)}
    if is_known and all(len(numbers) == 1 for numbers in found):
        return Undo(words, "invert-edit", values | {"sed script": text.write_inverse()})
    if number and is_known and found[0].count(number) == 1 and all(lines == copies[0] for lines in copies):
        return Undo(words, "invert-line", values | {"sed script": f"{number}{text.write_inverse()}"})
    return Undo(words, values=values)


def advise_commenting(store: Store, words: Remedy, path: str, line: str, nodes: Sequence[str]) -> Remedy:
    """Return the step that turns an added line into a comment, or else the one in `words`."""
    script = write_comment_script(path, line.strip(), [_read_copy(store, node, path) for node in nodes])
    values = {**words.values, "path": path, "place": listing(nodes), "sed script": script}
    if not is_exact(Undo("", "invert-added-line"), values):
        return words
    return replace(words, step=get_step("invert-added-line"), values=values)


def write_comment_script(path: str, line: str, copies: Sequence[Sequence[str]]) -> str:
    """Return the script of sed; empty unless `#` begins a comment there, and each copy has that whole setting once."""
    is_single = all([*map(str.strip, lines)].count(line) == 1 for lines in copies)
    is_whole = PLAIN.fullmatch(line) and line.count('"') % 2 == 0 and not line.endswith(",")
    if not (is_single and is_whole and path.endswith(CONFIGURATION_SUFFIXES)):
        return ""
    return rf"s|^\s*{Substitution(new=line).pattern}\s*$|# &|"


def _read_copy(store: Store, node: str, path: str) -> list[str]:
    """Return all lines of a node's file as they are; none if the bundle lacks it."""
    lines = read_etc_files(store, node, lambda name: name == path).get(path)
    sources = (row for row in store.sources if lines and row.id == lines[0].proof.source)
    return [text for row in sources for text in store.raw_lines(row.id, 1, row.lines)]
