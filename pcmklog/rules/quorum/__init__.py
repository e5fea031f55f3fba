"""Rules about quorum (QRM)."""
