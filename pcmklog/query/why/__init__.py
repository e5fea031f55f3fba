"""`pcmklog why`: why a resource is stopped, not promoted, moved or restarted, and why a node was fenced.

lone.py      answers from a single CIB file, without the pipeline
bundle.py    chooses the CIB of a bundle for a time, and adds what the logs know
present.py   explains the state in one CIB
shown.py     tells the state that `pcs status` or crm_mon showed, where no CIB has it
past.py      explains moves, restarts and fencing
chains.py    turns reasons into the steps of a chain, with who set each and what lifts it
text.py      writes the answer, which is the JSON document, as text
"""
