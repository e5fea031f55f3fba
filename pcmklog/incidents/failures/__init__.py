"""What failed, and what it said: the lines that are tied to it, their classes, and the things that they name."""
