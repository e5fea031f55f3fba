"""Show what the working tree prints differently from a commit: `python -m tools.compare_outputs COMMIT [DIR...]`.

`inputs` finds the bundles, `trees` runs `record` on them in each tree, and `differences` compares the records.
"""
