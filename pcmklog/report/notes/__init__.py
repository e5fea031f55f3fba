"""Give the author of notes the last word.  `query/notes/` reads and checks the notes, and this package applies them.

`apply.py` changes the JSON report, and is the place to start.  When a document is written, `authored.py` prints the
author's texts, and `restatements.py` keeps out the sentences that restate a hidden or reworded entry of the timeline.
The edits of the finished post-mortem are applied last, by `editing/edits.py`.
"""
