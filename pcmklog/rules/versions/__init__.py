"""Rules about versions and stacks (VER)."""
