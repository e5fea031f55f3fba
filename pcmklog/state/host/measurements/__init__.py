"""What a node measured about itself: load, the error of its clock, pauses and link failures."""
