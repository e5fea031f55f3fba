"""What was changed, by whom, and for how long it was in force, whatever logged it."""
