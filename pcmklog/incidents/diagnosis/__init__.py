"""Why an incident happened: from its harm, "why?" is asked until something is reached that can be changed.

diagnose.py     the first questions about an incident, and what is said where no cause is found
result.py       what a diagnosis holds
chain.py        the loop that hands each question to its moves
questions.py    the questions, and the links that answer them
moves/          one module for each way to an answer
known_problems.py  the known problems that fit the lines of an incident
remedies/       what undoes the end of a chain
footprints.py   what a resource or a daemon needs on a node; `suspects.py` judges the effects of commands on that
configuration.py  where a service is configured, and how an edit is taken back
ranking.py      the lines of any program that are tied to a failure (`subjects.py`, `ties.py`, `reasons.py`)
"""
