"""Known problems: what a log line can mean, as data.  `docs/contribute/known-problems.md` describes the files.

problems/     one TOML file for each problem, in a folder for each product
table.py      loads those, and the user's
wording.py    finds the wording of a symptom in a line
speakers.py   which agent a line of output is from
matching.py   which problems fit some lines, and which of them a second piece of evidence confirms
setup.py      what a bundle shows of the releases, agents and settings that a problem needs
lines.py      the lines of a bundle that are searched
words.py      the sentences and steps for a problem
"""
