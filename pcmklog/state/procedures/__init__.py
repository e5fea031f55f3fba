"""Planned work: which procedures were carried out on the cluster, and where they departed from the manuals.

witnesses/      find the single steps by their effects; `steps.toml` describes the kinds
recognition.py  joins steps to pieces of work, by `procedures.toml`
deviations/     find the step that was left out, came too early, or reached only some nodes
work.py         puts these together: start reading at `list_work`
"""
