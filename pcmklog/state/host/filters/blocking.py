"""Replay the commands of a firewall, and find those that shut a packet out.

A log has only the rules that were typed while it was kept.  The others are taken not to let the packet pass ahead of
them.  Whether one of those others, or a policy that is not logged, drops it is open.
"""

from bisect import insort_left, insort_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import product
from typing import NamedTuple

from pcmklog.state.host.filters.rules import (
    ACCEPT,
    ADDITIONS,
    CALLED,
    DROP,
    GOTO,
    HOOKS,
    JUMP,
    MAX_DEPTH,
    RETURN,
    WITH_PORTS,
    Edit,
    Packet,
    Rule,
    Table,
)
from pcmklog.state.host.filters.ufw import TABLE as UFW

MAX_RULES = 200  # that may apply to one packet; with more, each further edit is in doubt
KEEP_RULES_ONCE = ("firewalld", "ufw")


class Block(NamedTuple):
    """The statement at the index `begin` may shut the packet out up to the one at `end`.

    It surely does up to `sure_until`.  Either is the number of all statements if none of them ends it.
    """

    begin: int
    sure_until: int
    end: int

    @property
    def is_sure(self) -> bool:
        return self.sure_until > self.begin


def list_blocks(statements: Sequence[Sequence[Edit]], packet: Packet) -> list[Block]:
    """Return the statements after which a further rule or policy drops a packet, or may do so."""
    rules, count = _RuleSet(packet), len(statements)
    blocks: dict[int, Block] = {}
    standing: dict[int, set[_Drop]] = {}
    for index, statement in enumerate(statements):
        if not (edits := [edit for edit in statement if rules.is_touched_by(edit)]):
            continue
        if Edit("load") in edits:  # it may leave the earlier rules, or replace them
            standing.clear()
        rules.assume_hidden(edits)
        before = rules.find_drops()
        repeated = {one for edit in edits for one in rules.list_repeated(edit)}
        for edit in edits:
            rules.apply(edit)
        after = rules.find_drops()
        for earlier, drops in [*standing.items()]:
            block, left = blocks[earlier], [after[drop] for drop in drops if drop in after]
            blocks[earlier] = Block(
                earlier, block.sure_until if any(left) else min(block.sure_until, index), count if left else index
            )
            if not left:
                del standing[earlier]
        new = {drop for drop, is_sure in after.items() if is_sure > before.get(drop, -1) or drop[1] in repeated}
        if new or rules.is_full:
            blocks[index] = Block(index, count if any(after[drop] for drop in new) else index, count)
            standing |= {index: new} if new else {}
    return [*blocks.values()]


@dataclass(eq=False)
class _Entry:
    """A rule in a chain; it `is_sure` if it surely is there and applies."""

    rule: Rule
    is_sure: bool


@dataclass(eq=False)
class _Chain:
    """The rules that may apply to the packet.  `hook` and `policy` are None where no log shows them."""

    hook: str | None
    policy: str | None = None
    entries: list[_Entry] = field(default_factory=list)


_Drop = tuple[_Chain, _Entry | _Chain]
"""The chain that got the packet from the kernel, and the rule or the chain of the policy that drops it."""


def _get_rank(entry: _Entry) -> int:
    return entry.rule.rank


def _make_twin(rule: Rule) -> Rule:
    """Return the copy that represents an inserted rule at the start of its chain, because its place is not known."""
    return rule._replace(remarks=(*rule.remarks, ""))


class _RuleSet:
    """The chains of a host, as far as they concern one packet."""

    def __init__(self, packet: Packet) -> None:
        self._packet = packet
        self._tables: dict[Table, dict[str, _Chain]] = {}
        self._is_ufw_disabled = False

    @property
    def is_full(self) -> bool:
        return sum(len(chain.entries) + 1 for table in self._tables.values() for chain in table.values()) > MAX_RULES

    def is_touched_by(self, edit: Edit) -> bool:
        """Return whether an edit can matter to the packet."""
        return (edit.table is None or edit.table.family in (0, self._packet.family)) and self._test(
            edit.rule
        ) is not False

    def _test(self, rule: Rule) -> bool | None:
        has_ports = any(match.field in ("sport", "dport") for match in rule.matches)
        answer = rule.test(self._packet)
        return None if answer and has_ports and self._packet.protocol not in WITH_PORTS else answer

    def assume_hidden(self, edits: Iterable[Edit]) -> None:
        """Add what the edits show to have been there, although no log has it: their chains, and what they delete."""
        for edit in edits:
            if edit.table is None or edit.action in ("declare", "remove") or self.is_full:
                continue
            table = self._tables.setdefault(edit.table, {})
            names = [edit.chain] if edit.chain else _list_usual_chains(edit.table) if not table else []
            for name in names:
                table.setdefault(
                    name, _Chain(HOOKS.get(name.lower()), ACCEPT if edit.table.tool in KEEP_RULES_ONCE else None)
                )
            for chain in [table[edit.chain]] if edit.chain else table.values():
                is_unseen = all(entry.rule != edit.rule for entry in chain.entries)
                if edit.action == "delete" and edit.rule.verdict != DROP and is_unseen:
                    insort_left(chain.entries, _Entry(edit.rule, is_sure=True), key=_get_rank)
                elif edit.action == "flush" and chain.policy is None:
                    chain.entries.insert(0, _Entry(Rule(ACCEPT), is_sure=True))

    def list_repeated(self, edit: Edit) -> Iterator[_Entry | _Chain]:
        """Yield the drop that an edit would set once more; so that may have been taken away without a log."""
        chain = self._tables.get(edit.table, {}).get(edit.chain) if edit.table else None
        if chain and edit.table and edit.rule.verdict == DROP:
            is_once = edit.action in ADDITIONS and edit.table.tool in KEEP_RULES_ONCE
            yield from [chain] if edit.action == "policy" else ()
            yield from (entry for entry in chain.entries if is_once and entry.rule == edit.rule)

    def apply(self, edit: Edit) -> None:
        """Make an edit, after `assume_hidden`."""
        if edit.table is None:
            self._forget_rules()
            return
        if edit == Edit("remove", UFW):
            self._is_ufw_disabled = True
        table = self._tables.setdefault(edit.table, {})
        names = [name for name in table if edit.chain in ("", name)]
        if edit.action == "declare" and not self.is_full:
            self._declare(table, edit)
        for name in names if edit.action == "remove" else ():
            del table[name]
        for name in names if edit.action not in ("declare", "remove") else ():
            if not self._meet_rivals(table[name], edit):
                self._edit_chain(table[name], edit)

    def _forget_rules(self) -> None:
        """Forget all rules except those with which ufw allows packets, because ufw loads its saved rules again."""
        saved = self._tables.get(UFW, {})
        for chain in saved.values():
            chain.entries = [entry for entry in chain.entries if entry.rule.verdict == ACCEPT]
        self._tables = {UFW: saved}
        self._is_ufw_disabled = False

    def _meet_rivals(self, chain: _Chain, edit: Edit) -> bool:
        """Return whether the chain has a rival of the edit's rule, and replace the rival if the edit appends."""
        has_rival = False
        for rival, (place, entry) in product(edit.rivals, enumerate(chain.entries)):
            if entry.rule not in (rival, _make_twin(rival)):
                continue
            has_rival = True
            if edit.action == "append" and entry.rule == rival:
                chain.entries[place] = _Entry(edit.rule, is_sure=bool(self._test(edit.rule)))
            elif edit.action == "append":
                chain.entries[place] = _Entry(_make_twin(edit.rule), is_sure=False)
        return has_rival

    @staticmethod
    def _declare(table: dict[str, _Chain], edit: Edit) -> None:
        chain = table.setdefault(edit.chain, _Chain(None))
        if chain.hook is None or edit.hook != CALLED:
            chain.hook, chain.policy = edit.hook, chain.policy or ACCEPT

    def _edit_chain(self, chain: _Chain, edit: Edit) -> None:
        entries, rule, is_sure = chain.entries, edit.rule, bool(self._test(edit.rule))
        same = [entry for entry in entries if entry.rule == rule]
        is_once = edit.table is not None and edit.table.tool in KEEP_RULES_ONCE
        match edit.action:
            case "policy":
                chain.policy = rule.verdict
            case "flush":
                entries.clear()
            case "delete":
                self._delete(chain, same, rule)
            case "doubt":
                for entry in entries:
                    entry.is_sure = False
                entries.insert(0, _Entry(Rule(DROP, rank=min(map(_get_rank, entries), default=0)), is_sure=False))
            case _ if self.is_full or (is_once and same):
                return
            case "append":
                insort_right(entries, _Entry(rule, is_sure), key=_get_rank)
            case "prepend":
                insort_left(entries, _Entry(rule, is_sure), key=_get_rank)
            case "insert":  # it may be the first, and has had its turn by the end
                first = _Entry(_make_twin(rule), is_sure=False)
                entries[:] = [first, *entries, _Entry(rule, is_sure)]

    @staticmethod
    def _delete(chain: _Chain, same: Sequence[_Entry], rule: Rule) -> None:
        twins = [one for one in chain.entries if one.rule == _make_twin(rule)]
        if len(same) > 1 and (twins or not same[0].is_sure):  # which of them is the first is not known
            for entry in same:
                entry.is_sure = False
        else:
            chain.entries[:] = [entry for entry in chain.entries if entry not in (*same[:1], *twins)]
        if rule.remarks[:1] == ("port",):  # from 0.9 on, firewalld cuts a port out of a range
            for entry in chain.entries:
                entry.is_sure &= entry.rule.verdict != ACCEPT or entry.rule.remarks[:1] != ("port",)

    def find_drops(self) -> dict[_Drop, bool]:
        """Return the rules and policies that may drop the packet, each with whether it surely does."""
        drops: dict[_Drop, bool] = {}
        for name, table in self._tables.items():
            if name == UFW and self._is_ufw_disabled:  # ufw only saves its rules
                continue
            for chain in (one for one in table.values() if one.hook in (None, self._packet.direction)):
                walk = _Walk(table)
                returns = walk.follow(chain, is_sure=chain.hook is not None)
                if returns is not False and chain.policy != ACCEPT:
                    walk.drops[chain] = returns is True and chain.policy == DROP and chain.hook is not None
                drops |= {(chain, drop): is_sure for drop, is_sure in walk.drops.items()}
        return drops


def _list_usual_chains(table: Table) -> list[str]:
    return ["input"] if table.tool == "nft" else ["INPUT", "OUTPUT"]


class _Walk:
    """Follows a packet through the chains of a table.  It goes on behind a drop, which a second one would repeat."""

    def __init__(self, table: dict[str, _Chain]) -> None:
        self._table = table
        self._known: dict[tuple[_Chain, bool], bool | None] = {}
        self.drops: dict[_Entry | _Chain, bool] = {}

    def follow(self, chain: _Chain, *, is_sure: bool, depth: int = 0) -> bool | None:
        """Return whether the packet comes back from a chain without being accepted; None if that is open."""
        may_accept = may_return = False
        for entry in chain.entries:
            verdict, is_reached = entry.rule.verdict, is_sure and entry.is_sure and not (may_accept or may_return)
            if verdict == DROP:
                self.drops[entry] = is_reached or self.drops.get(entry, False)
                continue
            returns = self._call(entry, is_reached, depth) if verdict in (JUMP, GOTO) else verdict == RETURN
            may_accept |= returns is not True
            may_return |= verdict != JUMP and returns is not False
            if entry.is_sure and (verdict != JUMP or returns is False):
                return None if may_accept and may_return else may_return
        return None if may_accept else True

    def _call(self, entry: _Entry, is_sure: bool, depth: int) -> bool | None:  # noqa: FBT001
        chain = self._table.get(entry.rule.target)
        if chain is None or chain.hook != CALLED or depth > MAX_DEPTH:
            self.drops.setdefault(entry, False)  # its rules are not all known
            return None
        if (chain, is_sure) not in self._known:
            self._known[chain, is_sure] = None
            self._known[chain, is_sure] = self.follow(chain, is_sure=is_sure, depth=depth + 1)
        return self._known[chain, is_sure]
