"""An engineer's notes on a case; docs/reference/notes.md has their format.

parse.py      the text as sections and fields
blocks.py     its Markdown as lines and code, without comments
labels.py     which lines are headings, labels, or labels that are nearly right
phrases.py    what is a command or a sentence, by its words
times.py      the times and zones in notes, and whether they match the logs
entry_keys.py the entry of a timeline that is hidden or reworded
part_edits.py the lines that edit the finished post-mortem
citations.py  whether a cited line has its quotation
grouping.py   which incident a section is about
conclude.py   all of that as the report's key `case_notes`
draft.py      notes to fill in, and the instructions for a language model
dialogue.py   a model's answer as checked notes, with one retry
"""
