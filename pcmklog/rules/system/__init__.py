"""Rules about the operating system (SYS)."""
