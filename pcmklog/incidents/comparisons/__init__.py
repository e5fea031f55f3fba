"""Choose the evidence for an incident or a span of time, in four lists that know no service and no fault.

`focus.py` says what failed and when.  `changed.py`, `differs.py`, `new.py` and `stands.py` each make one list, whose
entries are the leads of `lead.py`.  A lead is ranked by its ties to what failed (`changes/needs.py`), by its
rarity (`rarity.py`) and by its nearness to a symptom.  Changes are ranked by `changes/ranking.py` instead.
`collect.py` has the whole, and `wording.py` puts it into words.
"""
