"""The customer's post-mortem as units (`units.py`), and the edits of these units (`edits.py`)."""
