"""Planned work: which procedures were carried out on the cluster, and where they departed from the manuals.

witnesses/      find the single steps by their effects; `steps.toml` describes the kinds
deviations/     find the step that was left out, came too early, or reached only some nodes
work.py         joins steps to pieces of work, by `procedures.toml`.  Start reading at `list_work`
"""
