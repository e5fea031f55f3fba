"""Rules about fencing (FEN)."""
