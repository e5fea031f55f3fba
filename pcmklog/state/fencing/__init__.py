"""What fencers were asked to do, and what came of it."""
