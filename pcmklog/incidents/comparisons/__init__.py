"""Show the evidence for a failure without knowing the service or the fault, and conclude nothing from it.

`compare.py` makes the comparisons of a report, whose type is in `comparison.py`.  `runs.py` compares the failed run
with a good one, using `last_lines.py`.  `selection.py` adds the first entries of three lists.

`collect.py` makes those lists, which `pcmklog evidence` prints in full.  `focus.py` says what failed and when.
`changed.py`, `differs.py`, `new.py` and `stands.py` each make one list, whose entries are the leads of `lead.py`.
A lead is ranked by the names that it shares with what failed (`changes/needs.py`), by its rarity (`rarity.py`) and by
its nearness to a symptom.  Changes are ranked by `changes/ranking.py` instead.
"""
