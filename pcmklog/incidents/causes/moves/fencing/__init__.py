"""Moves about fencing: who fenced whom, why it failed, and whom it hit."""
