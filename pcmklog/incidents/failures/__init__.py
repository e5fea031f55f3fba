"""What failed, what it said, what it needs, and when it last worked.  The leads and the diagnosis both build on it.

subjects.py    the failure that a finding is about, with its span of time
tied_lines.py  the lines of any program that are tied to it (`line_ties.py`), and their classes (`reasons.py`)
concern.py     whether such a line is about this resource, node and run, and whether it comes when all is well too
ranking.py     which of the remaining lines say most
errors.py      the paths, ports and accounts that those lines name
footprints.py  what a resource or a daemon needs on a node
successes.py   which failure matters most, when the same thing last worked, and on which peers
"""
