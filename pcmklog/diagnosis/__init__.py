"""Say why an incident happened and how to mend it, from the lines around it.

statement.py   a sentence with its role, its basis and its line
subjects.py    what failed: its time range, and the names that tie a line to it
ranking.py     which lines stand out; vocabulary.toml has what any program's trouble looks like
reasons.py     the class of a cause (no space, permission ...), from reasons.toml
ruled_out.py   what was looked for and is not there
triggers.py    what set it off, along the chain that Pacemaker logs
aggravations.py  what made the outage longer or wider
fix.py         the next step, from the cause and the last known state
diagnose.py    all of these for an incident
    table.py       the same as a table
"""
