"""Keep the passages that restate a hidden or reworded entry of the timeline out of the customer's copy.

A passage is a paragraph, an item of a list, or the reason for an outage.  It is withdrawn as a whole, because its other
sentences would be misleading without the one about the entry.  The impact and the author's own texts always stay.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from pcmklog.report.document.account import Account, list_places
from pcmklog.report.document.model import (
    Block,
    Items,
    ListedLine,
    Listing,
    Paragraph,
    Section,
    Table,
    Text,
    make_list,
    plain,
    spell_plainly,
)
from pcmklog.report.postmortem.restatements import is_edited, trace_entry


class RestatementFinder:
    """Finds the passages that restate a withdrawn entry of their incident, or an edited entry of any incident."""

    def __init__(self, accounts: Sequence[Account]) -> None:
        events = (event for account in accounts for event in account.narrative["timeline"])
        self._edited = [trace_entry(event) for event in events if is_edited(event)]

    def withdraw_passages(self, account: Account, blocks: Sequence[Block]) -> list[Block]:
        """Return the blocks about an incident without such passages.  An engineer gets all of them."""
        if account.writer.reader != "customer" or not (self._edited or account.withdrawn_entries):
            return [*blocks]
        passages = [text for text in _list_passages(account, blocks) if self._is_restatement(account, text)]
        return _omit_texts(blocks, passages.__contains__)

    def _is_restatement(self, account: Account, text: Text) -> bool:
        words, places = spell_plainly(text), list_places(text)
        return account.is_withdrawn(text) or any(entry.is_in_other_incident(words, places) for entry in self._edited)


def _list_passages(account: Account, blocks: Sequence[Block]) -> list[Text]:
    """Return our passages in the summary, the impact and the root cause of an incident."""
    kept = [spell_plainly(text) for text in (account.impact, plain(account.incident.get("attribution", ""))) if text]
    own = [*_list_texts(account.list_noted_blocks())]
    texts = (text for text in _list_texts(blocks) if text and text not in own)
    return [text for text in texts if not any(spell_plainly(text).startswith(words) for words in kept)]


def _list_texts(blocks: Sequence[Block]) -> Iterator[Text]:
    for block in blocks:
        if isinstance(block, Paragraph):
            yield block.text
        elif isinstance(block, Section):
            yield from _list_texts(block.blocks)
        elif isinstance(block, Listing):
            yield from map(_spell_line, block.lines)
        elif isinstance(block, Items):
            yield from (text for item in block.items for text in _list_texts(item))
        elif isinstance(block, Table) and not block.is_obvious:
            yield from (row.cells[block.main_column] for row in block.rows)


def _spell_line(line: ListedLine) -> Text:
    return [line.citation, *plain(f" {line.text}")]


def _omit_texts(blocks: Sequence[Block], is_omitted: Callable[[Text], bool]) -> list[Block]:
    kept: list[Block] = []
    for block in blocks:
        if isinstance(block, Section):
            blocks = _omit_texts(block.blocks, is_omitted)
            kept += [block._replace(blocks=blocks)] if blocks else []
        elif isinstance(block, Listing):
            lines = [line for line in block.lines if not is_omitted(_spell_line(line))]
            kept += [Listing(lines)] if lines else []
        elif isinstance(block, Items) and block.first_number is None:
            kept += make_list(_omit_texts(item, is_omitted) for item in block.items)
        elif isinstance(block, Table) and not block.is_obvious:
            rows = [row._replace(cells=[[] if is_omitted(cell) else cell for cell in row.cells]) for row in block.rows]
            kept.append(block._replace(rows=rows))
        elif not (isinstance(block, Paragraph) and is_omitted(block.text)):
            kept.append(block)
    return kept
